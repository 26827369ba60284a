import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * The program and arguments to spawn without a shell. On Windows npm and npx are batch files, which Node does not
 * spawn. @returns {[string, string[]]}
 */
export function spawnable(program, args) {
  if (program === "node") return [process.execPath, args];
  if (process.platform !== "win32" || !["npm", "npx"].includes(program)) return [program, args];

  const directories = [
    dirname(process.env.npm_execpath ?? ""),
    join(dirname(process.execPath), "node_modules/npm/bin"),
  ];
  const script = directories.map((directory) => join(directory, `${program}-cli.js`)).find(existsSync);
  if (!script) throw new Error(`cannot find ${program}-cli.js. Start this script with npm.`);
  return [process.execPath, [script, ...args]];
}
