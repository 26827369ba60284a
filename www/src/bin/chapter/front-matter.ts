// Reads the front matter of a Markdown file, which is the YAML or TOML at its top.

import { parse as parseToml } from "smol-toml";
import { parseDocument } from "yaml";

/** Text between two `---` or two `+++`, which is empty or begins with a key. It captures the marker and the text. */
const FRONT_MATTER = /^\s*(---|\+\+\+)[ \t]*\n((?:(?:#.*| *)\n)*["']?[\p{L}\w.-]+["']? *[:=][^]*?\n|)\1[ \t]*(?=\n|$)/u;
/** A code fence, a tag or an include. */
const BLOCK = String.raw`(?:${"```"}|~~~|<|\{\{[ \t]*#include)`;
const BLOCK_AT_MARGIN = new RegExp(`^${BLOCK}`, "m");
const BLOCK_IN_ANY_COLUMN = new RegExp(String.raw`^(?:[ \t>*+-]|\d+[.)] )*${BLOCK}`, "m");

export interface FrontMatter {
  /** How many lines it has, with its two markers. */
  lineCount: number;
  title: string | undefined;
  isValid: boolean;
}

type Data = Omit<FrontMatter, "lineCount">;

const asTitle = (value: unknown): string | undefined => (typeof value === "string" && value ? value : undefined);

function readYaml(text: string): Data {
  // In this schema, a title such as `3.10` stays a string.
  const document = parseDocument(text, { schema: "failsafe" });
  return { title: asTitle(document.get("title")), isValid: document.errors.length === 0 };
}

function readToml(text: string): Data {
  try {
    return { title: asTitle(parseToml(text)["title"]), isValid: true };
  } catch {
    return { title: undefined, isValid: false };
  }
}

/**
 * Returns "unclosed" if the front matter seems to lack its end marker. It would then reach to the next horizontal rule,
 * and hide the code blocks above that. So a code block inside it is taken as the sign of a missing end.
 */
export function readFrontMatter(markdown: string): FrontMatter | "unclosed" | undefined {
  const [whole, marker, text = ""] = FRONT_MATTER.exec(markdown) ?? [];
  if (whole === undefined) return undefined;

  const data = marker === "+++" ? readToml(text) : readYaml(text);

  // If the data is valid, an indented block may be part of a value, such as a description.
  const block = data.isValid ? BLOCK_AT_MARGIN : BLOCK_IN_ANY_COLUMN;
  if (block.test(text)) return "unclosed";

  return { ...data, lineCount: whole.split("\n").length };
}
