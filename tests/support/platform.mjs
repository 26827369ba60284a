// Detects the operating system, finds programs, and exits when a suite is not supported.
import { accessSync, constants, statSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { delimiter, join } from "node:path";

export const isWindows = process.platform === "win32";
export const isLinux = process.platform === "linux";
export const isRoot = process.getuid?.() === 0;

/** The file name of a program that Cargo has built. */
export const executable = (path) => (isWindows ? `${path}.exe` : path);

export function isProgram(path) {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * The path of the first of `names` that is on PATH.
 * @returns {string | undefined}
 */
export function findOnPath(...names) {
  const directories = (process.env.PATH ?? "").split(delimiter).filter(Boolean);
  return names.flatMap((name) => directories.map((directory) => join(directory, executable(name)))).find(isProgram);
}

/**
 * Exits with code 3, which steplog also uses for what a platform cannot do.
 * @returns {never}
 */
export function exitUnsupported(message) {
  console.error(message);
  process.exit(3);
}

/** `uses` completes "… needs Linux or macOS: it uses …". */
export function requireUnix(what, uses) {
  if (isWindows) exitUnsupported(`${what} needs Linux or macOS: it uses ${uses}. Run it in WSL.`);
}

/** `uses` completes "… needs Linux: it uses …". */
export function requireLinux(what, uses) {
  if (!isLinux)
    exitUnsupported(`${what} needs Linux: it uses ${uses}. Run it in WSL, a container or a virtual machine.`);
}

/** The addresses that `localhost` may have on this machine. */
export const loopbackHosts = Object.values(networkInterfaces())
  .flatMap((addresses) => addresses.map(({ address }) => address))
  .filter((address) => ["127.0.0.1", "::1"].includes(address));
