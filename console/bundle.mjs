// Bundles the application, and prints the body of built_files() (actors/console/built.hpp).
import { readFileSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const types = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".txt": "text/plain; charset=utf-8",
  ".svg": "image/svg+xml",
  ".woff2": "font/woff2",
};

const { outputFiles, metafile } = await build({
  entryPoints: { main: "src/main.tsx", style: "src/style/all.css" },
  entryNames: "[name]-[hash]",
  outdir: "assets",
  loader: { ".woff2": "file", ".svg": "file" },
  target: ["chrome116", "firefox124", "safari17.4"],
  format: "esm",
  bundle: true,
  splitting: true,
  minify: true,
  metafile: true,
  write: false,
});

const files = outputFiles.map((file) => ({ name: `assets/${basename(file.path)}`, bytes: file.contents }));
const address = (_, entry) => `/console/${files.find((file) => file.name.startsWith(`assets/${entry}-`)).name}`;
const page = readFileSync("src/index.html", "utf8").replace(/\{(main|style|icon)\}/g, address);
files.push({ name: "index.html", bytes: Buffer.from(page) });

const packages = new Set(
  Object.keys(metafile.inputs).flatMap((path) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []),
);
const licences = [...packages].sort().map((path) => `${path}\n\n${readFileSync(join(path, "LICENSE"))}`);
files.push({ name: "assets/licences.txt", bytes: Buffer.from(licences.join("\n\n")) });

function row({ name, bytes }) {
  const kept = name.startsWith("assets/") ? gzipSync(bytes, { level: 9 }) : bytes;
  return `{"${name}", "${types[extname(name)]}", {"${kept.toString("hex").replace(/../g, "\\x$&")}", ${kept.length}}},`;
}

console.log(`static constexpr file all[] = {\n${files.map(row).join("\n")}\n};\nreturn all;`);
