// Runs Windows programs under Wine, in a prefix of their own below target/.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { targetDirectory } from "../../www/scripts/command.js";
import { Program } from "../clients/harness/program.js";

const prefix = join(targetDirectory, "wine");
const env = {
  WINEPREFIX: prefix,
  WINEDEBUG: "-all",
  // Without .NET and HTML support Wine downloads nothing, and without the menu builder it writes only to the prefix.
  WINEDLLOVERRIDES: "mscoree,mshtml,winemenubuilder.exe=",
  DISPLAY: "",
};

/** The host's path of `C:\` and these names. */
export const onDriveC = (...names: string[]): string => join(prefix, "drive_c", ...names);

export const wine = (...command: string[]): Program => new Program(["wine", ...command], env);

/** Creates the prefix if it is missing, and keeps Wine's server running until this process exits. */
export function startWine(): void {
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { env: { ...process.env, ...env }, stdio: "ignore" });
  mkdirSync(prefix, { recursive: true });
  // The server of an earlier run may still be exiting.
  run("wineserver", "--wait");
  run("wineserver", "--persistent");
  process.on("exit", () => run("wineserver", "--kill"));
  run("wine", "wineboot");

  // Rust's standard library imports ProcessPrng, which Wine 8 lacks. RtlGenRandom has the same parameters.
  const library = onDriveC("windows/system32/bcryptprimitives.dll");
  if (existsSync(library)) return;
  const definition = onDriveC("bcryptprimitives.def");
  writeFileSync(definition, "LIBRARY bcryptprimitives\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n");
  run("x86_64-w64-mingw32-gcc", "-shared", "-nostdlib", "-Wl,-e,0", "-o", library, definition);
}
