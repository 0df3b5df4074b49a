// Machines as the installer leaves them, which can be updated from the console, and signed releases of the program under test.
import { execFileSync } from "node:child_process";
import { linkSync, mkdirSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import { Machine } from "./machines.mjs";

export const FIRST_VERSION = "0.1.0";

export class Releases {
  constructor(folder, program) {
    Object.assign(this, { folder, program: `${folder}/holdfast`, key: `${folder}/key` });
    mkdirSync(folder);
    // With its debug information the program is larger than a bundle may be.
    execFileSync("strip", ["-o", this.program, program]);
    const made = execFileSync(this.program, ["update", "keygen", "--json", "--name", "release", "--out", this.key]);
    this.publicKey = JSON.parse(made).key;
  }

  /** Writes a release's files into a new folder. */
  lay(version, folder) {
    mkdirSync(`${folder}/bin`, { recursive: true });
    linkSync(this.program, `${folder}/bin/holdfast`);
    writeFileSync(`${folder}/VERSION`, `version=${version}\nbuild=0123456789ab\nreleased=2026-12-20\n`);
    writeFileSync(`${folder}/update-keys`, this.publicKey);
  }

  /** Makes a signed bundle, and returns its path. */
  pack(version) {
    const name = `holdfast-${version}`;
    const bundle = `${this.folder}/${name}.tar.gz`;
    this.lay(version, `${this.folder}/${name}`);
    execFileSync("tar", ["-c", "-I", "gzip -1", "-f", bundle, "-C", this.folder, name]);
    execFileSync(this.program, ["update", "sign", bundle, "--key", this.key]);
    return bundle;
  }
}

/** Stops the server, which the service manager then starts again. */
const restartScript = (folder) => `#!/bin/sh
pid=$(cat ${folder}/data/run/lock); kill -TERM $pid
while kill -0 $pid 2>/dev/null; do sleep 0.05; done
`;

/** Keeps the server running, and starts root's helper when the server asks for it. */
const SERVICE_MANAGER = `
while :; do ./holdfast serve; sleep 0.2; done &
while sleep 0.5; do [ -e var/lib/holdfast/update/wanted.json ] && ./holdfast update switch; done`;

export class Installation extends Machine {
  constructor({ releases, folder, ...ports }) {
    super({ folder, program: `${folder}/opt/holdfast/current/bin/holdfast`, ...ports });
    releases.lay(FIRST_VERSION, `${folder}/opt/holdfast/${FIRST_VERSION}`);
    symlinkSync(FIRST_VERSION, `${folder}/opt/holdfast/current`);
    for (const path of ["etc/holdfast", "var/lib/holdfast"]) mkdirSync(`${folder}/${path}`, { recursive: true });
    writeFileSync(`${folder}/etc/holdfast/update-keys`, releases.publicKey);
    writeFileSync(`${folder}/etc/holdfast/update.conf`, `restart=${folder}/restart\ndata=${folder}/data\nwindow_seconds=60\n`);
    writeFileSync(`${folder}/restart`, restartScript(folder), { mode: 0o755 });
    this.configure();
  }

  version = () => readlinkSync(`${this.folder}/opt/holdfast/current`);

  async serve() {
    this.run(SERVICE_MANAGER);
    await this.listening();
  }
}
