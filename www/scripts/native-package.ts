// Packs the native binary as an npm package for this platform. src/bin/native.ts finds it there.
import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { EXECUTABLE, NATIVE_PACKAGE } from "../src/bin/native.js";
import { output } from "./command.js";

/** Writes the tarball to `directory`, and resolves to its path. `licenses` has each licence file's name and text. */
export async function packNative(
  directory: string,
  binary: string,
  version: string,
  licenses: [string, string][],
): Promise<string> {
  const contents = join(directory, NATIVE_PACKAGE);
  const manifest = {
    name: NATIVE_PACKAGE,
    version,
    description: "The native steplog binary, for the command of the steplog package",
    license: "Apache-2.0",
    os: [process.platform],
    cpu: [process.arch],
    // Otherwise Yarn would leave the binary in an archive, from which it cannot run.
    preferUnplugged: true,
  };

  mkdirSync(contents);
  writeFileSync(join(contents, "package.json"), JSON.stringify(manifest, undefined, 2));
  for (const [name, text] of licenses) writeFileSync(join(contents, name), text);
  copyFileSync(binary, join(contents, EXECUTABLE));
  chmodSync(join(contents, EXECUTABLE), 0o755);

  await output("npm", ["pack", contents, "--loglevel=warn", "--pack-destination", directory]);
  return join(directory, `${NATIVE_PACKAGE}-${version}.tgz`);
}
