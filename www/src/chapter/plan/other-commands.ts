// Tells a command that calls no Kafka tool from the output, records and prose that authors put into the same kind of
// code block. The less a block promises commands, the more a line must look like one.

import { withoutShellPrompt } from "../../run/prompt.js";
import { looksLikeCommand, type PastedLine } from "../../run/transcript.js";

/** A line such as `java -jar shop.jar` or `python3 shop.py`. */
const CALL_WITH_OPTION_OR_SCRIPT =
  /^\s*(\$ )?((docker|kubectl|sudo) .*)?[\w$./{}-]+ +--?[a-z]|^(\$ )?[a-z]\w* [\w./-]+\.(py|[mc]?js|sh)\s*$/m;
/** A line such as `npm start`. The second list needs a verb that the tool has, since `go home` is a record. */
const CALL_OF_BUILD_TOOL =
  /^\s*(\$ )?((npm|npx|yarn|pnpm|deno|mvnw?|gradlew?|sbt|make|just|dotnet|uv) +[\w:.@/-]+|(ant|bun|bundle|cargo|go|poetry) +(exec|run|start|test)( +[\w:.@/-]+)?)\s*(\s-.*)?$/m;
/** A line such as `./run` or `kt topic --create`. In a listing, `return self.key` would match too. */
const CALL_WITH_OPTION_OR_FILE =
  /^\s*(\.\/|(\w+=\S* +)*[a-z][\w./-]*( +\S+){0,3} +(--?[a-zA-Z]|\S*\w\.[a-z]{2,3}(\s|$)))/;
/** A line such as `shop seed`. */
const PLAIN_CALL = /^\s*[a-z][\w-]* +[\w"'$]/;

/** Whether a text starts a program, wherever it stands: in any language, in a sentence, or among a tool's records. */
export const startsProgram = (text: string): boolean =>
  CALL_WITH_OPTION_OR_SCRIPT.test(text) || CALL_OF_BUILD_TOOL.test(text);

/** Whether a line of a shell block is a command. `isInScript` says that output and prose are unlikely at its place. */
export function isOtherCommand(first: PastedLine, isInScript: boolean): boolean {
  const line = withoutShellPrompt(first.line);
  if (looksLikeCommand(first) || CALL_OF_BUILD_TOOL.test(line) || CALL_WITH_OPTION_OR_FILE.test(line)) return true;
  return isInScript && PLAIN_CALL.test(line);
}
