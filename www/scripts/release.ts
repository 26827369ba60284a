// `npm run release -- tarball | binary`: builds files for a release, tries them, and writes them to target/assets.
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Zippable, zipSync } from "fflate";

import { EXECUTABLE } from "../src/bin/native.js";
import { messageOf } from "../src/messages/error-message.js";
import { output, run, targetDirectory } from "./command.js";
import { crateLicenses, licenseFiles } from "./licenses.js";
import { packNative } from "./native-package.js";
import { root } from "./root.mjs";
import { rust } from "./toolchain.mjs";

const USAGE =
  "Usage: npm run release -- (tarball | binary [--binary PATH] [--glibc VERSION]) [--tag TAG] [--out DIRECTORY]";
/** A ZIP entry with Unix's mode of an executable file. */
const EXECUTABLE_ENTRY = { os: 3, attrs: 0o100755 << 16 };

const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { version: string };

async function tryCommand(program: string, ...args: string[]): Promise<void> {
  const found = await output(program, [...args, "--version"]);
  if (found.split(" ")[1] !== version)
    throw new Error(`${program} is ${found}, but package.json has ${version}. Give Cargo.toml the same version.`);
  await output(program, [...args, "run", "hello"]);
}

/** Rejects if the binary needs a later glibc than `oldest`. */
async function checkGlibc(binary: string, oldest: string): Promise<void> {
  if (!/^\d+\.\d+$/.test(oldest)) throw new Error(`--glibc ${oldest}: expected a version such as 2.34`);
  const { compare } = new Intl.Collator("en", { numeric: true });
  const versions = (await output("readelf", ["--version-info", binary])).match(/(?<=Name: GLIBC_)[\d.]+/g);
  const needed = versions?.sort(compare).at(-1);
  if (!needed) throw new Error(`${binary} names no version of glibc. Leave out --glibc.`);
  if (compare(needed, oldest) > 0)
    throw new Error(`${binary} needs glibc ${needed}, but must run on ${oldest}. Build it on an older system.`);
}

async function tarball(scratch: string): Promise<string> {
  await run("npm", ["pack", "--loglevel=warn", "--pack-destination", scratch]);
  const file = join(scratch, `steplog-${version}.tgz`);
  await run("npm", ["install", "--offline", "--prefix", scratch, file]);
  await tryCommand("node", join(scratch, "node_modules/steplog/dist/bin.js"));
  return file;
}

async function binaryArchives(
  scratch: string,
  given: string | undefined,
  glibc: string | undefined,
): Promise<string[]> {
  rust();
  if (!given) await run("cargo", ["build", "--release", "--locked"]);
  const binary = resolve(given ?? join(targetDirectory, "release", EXECUTABLE));
  await tryCommand(binary);
  if (glibc !== undefined) await checkGlibc(binary, glibc);

  const target = await output("rustc", ["--print", "host-tuple"]);
  const files: Zippable = { [EXECUTABLE]: [readFileSync(binary), EXECUTABLE_ENTRY] };
  const licenses = licenseFiles(await crateLicenses(target, ["--package=steplog"]));
  for (const [name, text] of licenses) files[name] = Buffer.from(text);

  const file = join(scratch, `steplog-${version}-${target}.zip`);
  writeFileSync(file, zipSync(files));
  return [file, await packNative(scratch, binary, version, licenses)];
}

async function release(scratch: string): Promise<void> {
  const { values, positionals } = parseArgs({
    options: {
      binary: { type: "string" },
      glibc: { type: "string" },
      tag: { type: "string" },
      out: { type: "string" },
    },
    allowPositionals: true,
  });

  const { binary, glibc, tag = `v${version}`, out = join(targetDirectory, "assets") } = values;
  const asset = positionals.join(" ");
  const isValid = asset === "binary" || (asset === "tarball" && !binary && !glibc);
  if (!isValid) throw new Error(USAGE);
  if (tag !== `v${version}`)
    throw new Error(`The tag is ${tag}, but package.json has ${version}. Change the version, or tag v${version}.`);

  const files = asset === "tarball" ? [await tarball(scratch)] : await binaryArchives(scratch, binary, glibc);
  mkdirSync(out, { recursive: true });
  for (const file of files) {
    copyFileSync(file, join(out, basename(file)));
    console.log(join(out, basename(file)));
  }
}

const scratch = mkdtempSync(join(tmpdir(), "steplog-release-"));
try {
  await release(scratch);
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true });
}
