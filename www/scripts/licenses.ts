// The licence files of the site and of a binary: ours, and those of the crates. Vite collects those of the npm
// packages.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { LICENSE_FILES } from "../src/report/single-file.js";
import { output } from "./command.js";
import { root } from "./root.mjs";

const rustLicenses = join(root, "www/pkg/licenses.md");

/** The packages that only the npm command uses. Vite does not see them, so it does not collect their licences. */
const BIN_PACKAGES = [
  "diff",
  "entities",
  "get-east-asian-width",
  "github-slugger",
  "linkify-it",
  "markdown-it",
  "markdown-it-cjk-friendly",
  "markdown-it-container",
  "markdown-it-footnote",
  "mdurl",
  "parse5",
  "punycode.js",
  "smol-toml",
  "uc.micro",
  "yaml",
];

interface Crate {
  name: string;
  version: string;
  license: string | null;
  authors: string[];
  /** Where the crate comes from, or null for a crate of this workspace. */
  source: string | null;
  manifest_path: string;
}

const STANDARD_LIBRARY = `## The Rust standard library (MIT OR Apache-2.0)

Copyright The Rust Project Contributors. Used under the Apache License, Version 2.0.
`;

/** The name and the text of each licence file. */
export function licenseFiles(thirdParty: string): [string, string][] {
  return [
    [LICENSE_FILES.license, readFileSync(join(root, "LICENSE"), "utf8")],
    [LICENSE_FILES.notice, readFileSync(join(root, "NOTICE"), "utf8")],
    [LICENSE_FILES.thirdParty, thirdParty],
  ];
}

/** Completes the licences of a site that Vite has bundled. */
export function writeLicenses(site: string): void {
  const packages =
    readFileSync(join(site, LICENSE_FILES.thirdParty), "utf8") +
    omggifLicense() +
    BIN_PACKAGES.map(packageLicense).join("");
  for (const [name, text] of licenseFiles(packages + readFileSync(rustLicenses, "utf8")))
    writeFileSync(join(site, name), text);
}

export async function writeRustLicenses(target: string): Promise<void> {
  const selection = ["--package=steplog", "--package=steplog-codecs", "--features=steplog-codecs/web"];
  writeFileSync(rustLicenses, await crateLicenses(target, selection));
}

/**
 * The licences of the crates that a build links, as Markdown. `selection` is Cargo's options for packages and features.
 */
export async function crateLicenses(target: string, selection: string[]): Promise<string> {
  const firstWithText = new Map<string, string>();
  const sections = (await linkedCrates(target, selection)).map((crate) => crateSection(crate, firstWithText));
  return ["\n# Rust crates\n", STANDARD_LIBRARY, ...sections].join("\n");
}

/** The crates from outside this workspace that a build links. */
async function linkedCrates(target: string, selection: string[]): Promise<Crate[]> {
  const format = ["--edges=normal,no-proc-macro", "--prefix=none"];
  const tree = await output("cargo", ["tree", ...selection, `--target=${target}`, ...format]);
  // Each line begins with a name and a version, as in `serde v1.0.0`.
  const linked = new Set(tree.split(/\r?\n/).map((line) => line.split(" ", 2).join(" ")));

  const metadata = await output("cargo", [
    "metadata",
    "--format-version=1",
    "--all-features",
    `--filter-platform=${target}`,
  ]);
  const { packages } = JSON.parse(metadata) as { packages: Crate[] };
  return packages.filter(({ name, version, source }) => source && linked.has(`${name} v${version}`));
}

/**
 * Most crates have the same Apache licence, so each text is printed only once. `firstWithText` maps each text that has
 * been printed to the file that had it.
 */
function crateSection(crate: Crate, firstWithText: Map<string, string>): string {
  const { name, version, license, authors } = crate;
  const paragraphs = authors.length > 0 ? [`Authors: ${authors.join(", ")}`] : [];

  const directory = dirname(crate.manifest_path);
  const files = readdirSync(directory, { withFileTypes: true }).filter(
    (entry) => entry.isFile() && /^(licen[cs]e|copying|notice)/i.test(entry.name),
  );
  for (const { name: file } of files) {
    const text = readFileSync(join(directory, file), "utf8").trim();
    const first = firstWithText.get(text);
    if (first) {
      paragraphs.push(`${file}: the same as ${first}, above.`);
    } else {
      firstWithText.set(text, `${file} of ${name}`);
      paragraphs.push(`${file}:\n\n${text}`);
    }
  }

  return `## ${name} - ${version} (${license})\n\n${paragraphs.join("\n\n")}\n`;
}

/** The package has its licence only in the first comment of its source, where Vite does not look. */
function omggifLicense(): string {
  const source = readFileSync(join(root, "node_modules/omggif/omggif.js"), "utf8");
  const comment = /^.*?IN THE SOFTWARE\./s.exec(source)?.[0];
  return `\n## The licence of omggif\n\n${comment?.replace(/^\/\/ ?/gm, "")}\n`;
}

function packageLicense(name: string): string {
  const directory = join(root, "node_modules", name);
  const read = (file: string): string => readFileSync(join(directory, file), "utf8");
  const { version, license } = JSON.parse(read("package.json")) as { version: string; license: string };
  const licenseFile = readdirSync(directory).find((file) => /^license/i.test(file)) ?? "LICENSE";
  return `\n## ${name} - ${version} (${license})\n\n${read(licenseFile)}`;
}
