// The errors for a file of the wrong kind, which name the command that takes it. The native binary has the same ones.

import { type InputKind, checkFileKind, fileAdvice } from "../../pkg/steplog.js";
import { loadEngine } from "../engine/node.js";
import { UsageError, asUsage } from "./command.js";

/** Throws if the path's extension is that of another kind of file. An unknown extension passes. */
export function requireKind(path: string, expected: InputKind): void {
  loadEngine();
  asUsage(() => checkFileKind(path, expected));
}

/** The error for a file in place of a command. Undefined if no command takes a file with that extension. */
export function unexpectedFile(path: string): UsageError | undefined {
  loadEngine();
  if (fileAdvice(path, "en") === undefined) return undefined;
  return new UsageError((say, language) => say.unexpectedFile(path, fileAdvice(path, language) ?? ""));
}
