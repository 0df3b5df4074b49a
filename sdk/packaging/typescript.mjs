// The ES module for pages, and the npm tarball.
import { join, relative } from "node:path";
import { tarGzip } from "./archives.mjs";
import { LICENSE, ROOT, read, requireTool, SUMMARY, VERSION } from "./project.mjs";

const PROJECT = join(ROOT, "sdk/typescript");
const SOURCE = join(PROJECT, "src");

async function bundle(entry, target, minify, format = "es") {
  const { build } = await import(requireTool.resolve("vite"));
  const [{ output }] = await build({
    configFile: false,
    root: PROJECT,
    logLevel: "warn",
    build: {
      write: false,
      target,
      minify,
      lib: { entry: join(SOURCE, entry), formats: [format] },
      rollupOptions: { cwd: PROJECT, external: /^node:/, output: { minify } },
    },
  });
  return `/*! Holdfast SDK ${VERSION}, Apache-2.0 */\n${output[0].code}`;
}

function declarations() {
  const ts = requireTool("typescript");
  const config = ts.parseJsonConfigFileContent(JSON.parse(read("sdk/typescript/tsconfig.json")), ts.sys, PROJECT);
  const options = { ...config.options, declaration: true, emitDeclarationOnly: true, noCheck: true };
  const files = {};
  const { emitSkipped } = ts.createProgram(config.fileNames, options).emit(undefined, (path, text) => {
    for (const folder of ["types", "types-cjs"]) files[`${folder}/${relative(SOURCE, path)}`] = text;
  });
  if (emitSkipped) throw new Error("The SDK's types cannot be generated: run make lint-sdk");
  return files;
}

export async function packTypeScript() {
  const browser = await bundle("index.ts", "es2020", true);
  const manifest = {
    name: "holdfast-sdk",
    version: VERSION,
    description: SUMMARY,
    license: "Apache-2.0",
    type: "module",
    sideEffects: false,
    engines: { node: ">=20.10" },
    main: "./node.cjs",
    browser: "./browser.js",
    types: "./types/node/index.d.ts",
    exports: {
      node: {
        require: { types: "./types-cjs/node/index.d.ts", default: "./node.cjs" },
        default: { types: "./types/node/index.d.ts", default: "./node.js" },
      },
      browser: { types: "./types/index.d.ts", default: "./browser.js" },
      // TypeScript's `bundler` resolution sets neither condition, whatever the code runs on.
      default: { types: "./types/node/index.d.ts", default: "./browser.js" },
    },
  };
  const files = {
    "package.json": `${JSON.stringify(manifest, null, 2)}\n`,
    "browser.js": browser,
    "node.js": await bundle("node/index.ts", "node20", false),
    "node.cjs": await bundle("node/index.ts", "node20", false, "cjs"),
    "types-cjs/package.json": '{ "type": "commonjs" }\n',
    LICENSE,
    ...declarations(),
  };
  return { "holdfast.js": browser, [`holdfast-sdk-${VERSION}.tgz`]: tarGzip("package", files) };
}
