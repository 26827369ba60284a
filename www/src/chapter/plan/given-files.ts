// A command may need a file, such as `--reassignment-json-file plan.json`, whose content the chapter only prints.
// This finds that content. A code block rarely names its file, so JSON is recognized by the fields that the tool needs.

import type { Fence } from "../blocks.js";

export interface JsonEntry {
  topic: string;
  partition?: unknown;
  replicas?: unknown;
  offset?: unknown;
}

const TRAILING_COMMA = /,(?=\s*[\]}])/g;

/** Whether an entry has the shape that a tool expects, by the option that names the file. */
const SHAPES = new Map<string, (entry: JsonEntry) => boolean>([
  ["topics-to-move-json-file", (entry) => !("partition" in entry)],
  ["reassignment-json-file", (entry) => "replicas" in entry],
  ["offset-json-file", (entry) => "offset" in entry],
  ["path-to-json-file", (entry) => "partition" in entry && !("replicas" in entry || "offset" in entry)],
]);

export const takesJson = (option: string): boolean => SHAPES.has(option);

/**
 * The topics or partitions that a tool's file lists. Empty for any other text.
 * Trailing commas are ignored here, so that the tool gets such a file and reports the mistake.
 */
export function entriesOf(text: string): JsonEntry[] {
  try {
    const json = text.replace(TRAILING_COMMA, "");
    const { topics, partitions } = JSON.parse(json) as Record<string, JsonEntry[] | undefined>;
    return (topics ?? partitions ?? []).filter(({ topic }) => typeof topic === "string");
  } catch {
    return [];
  }
}

/** The outermost `{…}` in a text. The last comes first, because `--generate` prints its proposal last. */
function objectsIn(text: string): string[] {
  const objects = [];
  let depth = 0;
  let start = 0;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    if (brace === "{") {
      if (depth === 0) start = index;
      depth++;
    } else if (depth > 0) {
      depth--;
      if (depth === 0) objects.push(text.slice(start, index + 1));
    }
  }
  return objects.reverse();
}

/**
 * Finds the JSON for a command's option, and puts it on one line.
 * It is the nearest before the command, or else one right after it.
 */
export function givenJson(fences: Fence[], block: Fence, command: string, option: string): string | undefined {
  const texts = fences.map(({ text }) => text);
  const index = fences.indexOf(block);
  const commandStart = Math.max(0, block.text.indexOf(command));
  const nearestFirst = [
    block.text.slice(0, commandStart),
    ...texts.slice(0, index).reverse(),
    block.text.slice(commandStart),
    texts[index + 1] ?? "",
  ];

  const hasShape = (entry: JsonEntry): boolean => SHAPES.get(option)?.(entry) ?? false;
  const found = nearestFirst.flatMap(objectsIn).find((object) => entriesOf(object).some(hasShape));
  return found?.replace(/\s*\n\s*/g, "");
}

const fileNameAtEnd = (text: string): string | undefined => /[\w.-]+$/.exec(text.trim())?.[0];

/** Whether a text has settings, and its first line is a comment with the file's name. */
function isPropertiesFile(text: string, path: string): boolean {
  const [heading = "", ...lines] = text.trim().split("\n");
  const namesFile = heading.startsWith("#") && fileNameAtEnd(heading) === fileNameAtEnd(path);
  return namesFile && lines.some((line) => /^[a-z.]+ ?=/.test(line));
}

/** Finds the content of a properties file in the nearest code block before `block` that prints it. */
export function givenProperties(fences: Fence[], block: Fence, path: string): string | undefined {
  const earlier = fences.slice(0, Math.max(0, fences.indexOf(block)));
  return earlier.findLast(({ text }) => isPropertiesFile(text, path))?.text.trim();
}
