// Installs and runs the manual's examples as they are printed.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { read } from "../../sdk/packaging/project.mjs";
import { downloadPackages, shell } from "./adapter.mjs";
import { scratchPath } from "./node.mjs";

export const blocksOf = (page) =>
  [...read(`docs/${page}.md`).matchAll(/^```\w*\n(.*?)^```/gms)].map(([, code]) => code);

/** Writes each example to the file that its first line names, and returns the directory. */
export async function installExamples(node, install, examples) {
  const cwd = await downloadPackages(node);
  writeFileSync(`${cwd}/ca.pem`, node.ca);
  for (const code of examples) writeFileSync(`${cwd}/${code.split(/\s/)[1]}`, code);
  // The commands forbid the network themselves, and npm's cache is empty.
  await shell(install, cwd, { npm_config_cache: scratchPath(), npm_config_update_notifier: "false" });
  return cwd;
}

/** Returns a function that kills the script's processes. The end of the test does so, too. */
export function startScript(t, script, cwd, env) {
  const options = { cwd, env: { ...process.env, ...env }, detached: true, stdio: ["ignore", "pipe", "inherit"] };
  const child = spawn("sh", ["-ec", script], options);
  child.stdout.resume();
  const ended = once(child, "close");
  const kill = () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGKILL");
    return ended;
  };
  t.after(kill);
  return kill;
}
