// Writes what somebody who gets the folder reads first: what each file is for, its size and its checksum, in English and Chinese, as
// README.html and README.txt; and SHA256SUMS. Whoever adds a file runs it again. usage: node packaging/dist/page.mjs FOLDER
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SDK_PURPOSES } from "../../sdk/packaging/purposes.mjs";

/** @typedef {{ name: string, size: string, sum: string, en: string, zh: string }} File */

const [folder = ""] = process.argv.slice(2);
const OWN = ["README.html", "README.txt", "SHA256SUMS"];

/** The first that fits counts. @type {[RegExp, string, string][]} */
const PURPOSES = [
  [
    /linux-x86_64\.tar\.gz$/,
    "For x86-64 Linux 3.10 or later, and for updates: the program, its installer, the service, the manuals. Start here.",
    "适用于 x86-64 Linux 3.10 及更高版本，也用于更新：程序、安装脚本、系统服务和手册。推荐从这里开始。",
  ],
  [
    /linux-aarch64\.tar\.gz$/,
    "Preview for 64-bit ARM Linux (Kunpeng, Phytium), and for its updates. Tested only under emulation, not on hardware.",
    "预览版，适用于 64 位 ARM Linux（鲲鹏、飞腾），也用于更新。只在模拟器中测试过，尚未在真实硬件上运行。",
  ],
  [
    /appliance\.tar\.gz$/,
    "Update for machines that were installed from the ISO: the program, and a newer system around it.",
    "用于更新通过安装光盘安装的机器：包含程序和较新的系统。",
  ],
  [/\.deb$/, "Package for Debian, Ubuntu and systems like them.", "适用于 Debian、Ubuntu 及同类系统的软件包。"],
  [
    /\.rpm$/,
    "Package for RHEL, openEuler, Kylin and systems like them.",
    "适用于 RHEL、openEuler、麒麟及同类系统的软件包。",
  ],
  [
    /^RPM-GPG-KEY-/,
    "The public key that the rpm is signed with. Import it first: rpm --import FILE",
    "用于验证 rpm 签名的公钥。请先导入：rpm --import 文件名",
  ],
  [
    /sources\.iso$/,
    "The source code of the free software on the installation disc. Keep it with the disc.",
    "安装光盘中自由软件的源代码，请与安装光盘一起保存。",
  ],
  [
    /\.iso$/,
    "Installation disc for a machine without an operating system. It erases the disk you choose.",
    "安装光盘，用于没有操作系统的机器。所选磁盘上的内容会被清除。",
  ],
  [
    /source\.tar\.gz$/,
    "The source code of Holdfast. Building it needs Rust, Node.js and their package registries.",
    "磐信的源代码。编译时需要 Rust、Node.js 以及它们的软件源。",
  ],
  [
    /\.cdx\.json$/,
    "Software bill of materials (SBOM, CycloneDX) for security scanners: all parts of the program.",
    "软件物料清单（SBOM，CycloneDX 格式），供安全扫描工具使用：列出程序的全部组成部分。",
  ],
  ...SDK_PURPOSES,
  [/licences\.txt$/, "The licences of all parts that others wrote.", "程序所含第三方组件的许可证全文。"],
];

/** @param {string} name @returns {File} */
function described(name) {
  const path = join(folder, name);
  const [sum = ""] = execFileSync("sha256sum", [path], { encoding: "utf8" }).split(" ");
  const [, en = "", zh = ""] = PURPOSES.find(([pattern]) => pattern.test(name)) ?? [];
  if (en === "") throw new Error(`packaging/dist/page.mjs does not say what ${name} is for: add it to PURPOSES`);
  const { size } = statSync(path);
  return { name, size: size < 1e5 ? `${Math.ceil(size / 1e3)} kB` : `${(size / 1e6).toFixed(1)} MB`, sum, en, zh };
}

/** Where a file stands in the list: the order of PURPOSES. @param {string} name */
const rank = (name) => PURPOSES.findIndex(([pattern]) => pattern.test(name));
const names = readdirSync(folder).filter((name) => !OWN.includes(name));
const files = names.sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1)).map(described);
const bundle = names.find((name) => name.endsWith("linux-x86_64.tar.gz"));
if (!bundle) throw new Error(`there is no holdfast-VERSION-linux-x86_64.tar.gz in ${folder}`);
const about = execFileSync("tar", ["-xzOf", join(folder, bundle), "--wildcards", "*/VERSION"], { encoding: "utf8" });
const [version, build, released] = ["version", "build", "released"].map(
  (key) => about.match(new RegExp(`^${key}=(.*)$`, "m"))?.[1] ?? "",
);
// How the signature at the end of a bundle begins.
const signed = readFileSync(join(folder, bundle)).subarray(-8192).includes("DAQBZWQyNTUxOXBo");
const top = bundle.replace("-linux-x86_64.tar.gz", "");

const texts = [
  {
    lang: "en",
    title: `Holdfast ${version}`,
    about: `Private team chat that keeps running, without internet. Build ${build}, released ${released}.`,
    steps: "Install it on a Linux server, in the folder with these files:",
    check: "Are the files complete? This says OK for each:",
    signed: signed
      ? `${bundle} is signed: servers that know the key install it as an update.`
      : `${bundle} is not signed: use it for new installations. Servers do not take it as an update.`,
    head: ["File", "What it is for", "Size", "SHA-256"],
    /** @param {File} file */
    purpose: (file) => file.en,
  },
  {
    lang: "zh-CN",
    title: `磐信（Holdfast）${version}`,
    about: `无需互联网、持续运行的团队聊天系统。构建号 ${build}，发布日期 ${released}。`,
    steps: "在 Linux 服务器上安装：进入这些文件所在的文件夹，然后执行：",
    check: "检查文件是否完整，每个文件都应显示 OK：",
    signed: signed
      ? `${bundle} 已签名：信任该密钥的服务器可以用它来更新。`
      : `${bundle} 未签名：仅用于全新安装，服务器不会接受它作为更新。`,
    head: ["文件", "用途", "大小", "SHA-256"],
    /** @param {File} file */
    purpose: (file) => file.zh,
  },
];
const install = `tar -xzf ${bundle}\nsudo sh ${top}/install.sh`;
const check = "sha256sum -c SHA256SUMS";

const plain = texts.map(({ title, about: line, steps, check: how, signed: state, purpose }) => {
  const list = files.map((file) => `${file.name}  (${file.size})\n  ${purpose(file)}\n  SHA-256 ${file.sum}`);
  return [title, line, `${steps}\n\n  ${install.replace("\n", "\n  ")}`, ...list, state, `${how}\n\n  ${check}`].join(
    "\n\n",
  );
});

/** @param {string} text */
const safe = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
const parts = texts.map(({ lang, title, about: line, steps, check: how, signed: state, head, purpose }) => {
  const rows = files.map(
    (file) =>
      `<tr><td><a href="${encodeURI(file.name)}">${safe(file.name)}</a></td><td>${safe(purpose(file))}</td>` +
      `<td>${file.size}</td><td><code>${file.sum}</code></td></tr>`,
  );
  return `<section lang="${lang}">
<h1>${safe(title)}</h1>
<p>${safe(line)}</p>
<p>${safe(steps)}</p>
<pre>${safe(install)}</pre>
<table>
<tr>${head.map((cell) => `<th>${cell}</th>`).join("")}</tr>
${rows.join("\n")}
</table>
<p>${safe(state)}</p>
<p>${safe(how)}</p>
<pre>${check}</pre>
</section>`;
});
const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Holdfast ${version} · 磐信</title>
<style>
:root { color-scheme: light dark }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 72rem; margin: 2rem auto; padding: 0 1rem }
section + section { border-top: 1px solid #8888; margin-top: 3rem }
table { border-collapse: collapse; width: 100% }
th, td { text-align: left; vertical-align: top; padding: .5rem .75rem .5rem 0; border-bottom: 1px solid #8884 }
td:nth-child(3) { white-space: nowrap }
code, pre, td:first-child { overflow-wrap: anywhere }
code { font-size: .8em }
pre { background: #8882; padding: .75rem; border-radius: .4rem; white-space: pre-wrap }
</style>
${parts.join("\n")}
</html>
`;

writeFileSync(join(folder, "README.txt"), `${plain.join("\n\n\n")}\n`);
writeFileSync(join(folder, "README.html"), page);
writeFileSync(join(folder, "SHA256SUMS"), files.map(({ sum, name }) => `${sum}  ${name}\n`).join(""));
