// Collects the licences of the Rust crates that the wasm modules link. Vite does the same for the npm packages.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

import { root } from "./root.mjs";

export const rustLicenses = join(root, "www/pkg/licenses.md");

interface Crate {
  name: string;
  version: string;
  license: string | null;
  authors: string[];
  /** Null for a crate of this workspace. */
  source: string | null;
  manifest_path: string;
}

const STANDARD_LIBRARY = `## The Rust standard library (MIT OR Apache-2.0)

Copyright The Rust Project Contributors. Used under the Apache License, Version 2.0.
`;

async function cargo(command: string): Promise<string> {
  return (await promisify(execFile)("cargo", command.split(" "), { cwd: root, maxBuffer: 64 << 20 })).stdout;
}

export async function writeRustLicenses(target: string): Promise<void> {
  const features = "-p steplog -p steplog-codecs -F steplog-codecs/web";
  const tree = await cargo(`tree ${features} --target ${target} --edges normal,no-proc-macro --prefix none`);
  const linked = new Set(tree.split(/\r?\n/).map((line) => line.split(" ", 2).join(" ")));
  const metadata = await cargo(`metadata --format-version 1 --all-features --filter-platform ${target}`);
  const crates = (JSON.parse(metadata) as { packages: Crate[] }).packages.filter(
    ({ name, version, source }) => source && linked.has(`${name} v${version}`),
  );
  /** The first crate with each text. Most have the same Apache licence. */
  const seen = new Map<string, string>();
  const sections = crates.map(({ name, version, license, authors, manifest_path }) => {
    const directory = dirname(manifest_path);
    const texts = readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isFile() && /^(licen[cs]e|copying|notice)/i.test(entry.name))
      .map(({ name: file }) => {
        const text = readFileSync(join(directory, file), "utf8").trim();
        const first = seen.get(text);
        if (!first) seen.set(text, `${file} of ${name}`);
        return first ? `${file}: the same as ${first}, above.` : `${file}:\n\n${text}`;
      });
    const credit = authors.length > 0 ? [`Authors: ${authors.join(", ")}`] : [];
    return `## ${name} - ${version} (${license})\n\n${[...credit, ...texts].join("\n\n")}\n`;
  });
  writeFileSync(rustLicenses, ["\n# Rust crates in the wasm modules\n", STANDARD_LIBRARY, ...sections].join("\n"));
}

/** The package has its licence only in the first comment of its source, where Vite does not look. */
export function omggifLicense(): string {
  const source = readFileSync(join(root, "node_modules/omggif/omggif.js"), "utf8");
  return `\n## The licence of omggif\n\n${/^.*?IN THE SOFTWARE\./s.exec(source)?.[0].replace(/^\/\/ ?/gm, "")}\n`;
}
