// Describes a position in a Java program.

import type { CompileError, Location, Source } from "../../pkg/steplog.js";
import type { JavaMessages } from "./java.js";

/** Names a line of the listing, of its hidden set-up, or of another file. The listing is `files[0]`. */
export function positionText({ source, line }: Location | CompileError, files: Source[], text: JavaMessages): string {
  const { name = "", text: listing = "", setup } = files[source] ?? {};
  if (source > 0) return text.inFile(name, line);

  // The lines of a set-up are numbered after those of its listing.
  const lineInSetup = line - listing.split("\n").length;
  return setup && lineInSetup > 0 ? text.inSetup(lineInSetup) : text.line(line);
}
