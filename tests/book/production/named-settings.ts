// Finds the settings that the book names, so that a new recommendation cannot go untested.
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../../www/scripts/root.mjs";

const { defaults } = JSON.parse(readFileSync(join(root, "tests/oracle/facts/chapters.json"), "utf8")) as {
  defaults: Record<"producer" | "consumer" | "topic" | "broker", Record<string, string | null>>;
};

export const isKafkaDefault = (key: string, value: string): boolean =>
  Object.values(defaults).some((section) => section[key] === value);

const isClientKey = (key: string): boolean =>
  key in defaults.producer || key in defaults.consumer || key.startsWith("share.");

const codeSpans = (text: string): string[] => Array.from(text.matchAll(/`([^`]+)`/g), ([, span = ""]) => span);

/** A key, or `key=value`, for each client setting in the text. */
function inText(markdown: string): string[] {
  return codeSpans(markdown).flatMap((span) => {
    if (/^\w+Assignor$/.test(span)) return [`partition.assignment.strategy=${span}`];
    const [key = ""] = span.split("=");
    return isClientKey(key) ? [span] : [];
  });
}

/** Words in code font, and numbers without a unit. "With `classic`" is a condition, and not a value. */
const VALUE = /(?<!With )`([a-z][a-z\d_-]*)`|(?<![\w.])(\d+)(?!\d|\.\d| MiB| minutes)/g;

/** The keys in each row of the section Settings, and `key=value` for each value in its column "What to use". */
function inTable(markdown: string): string[] {
  const section = /^## Settings$.*?(?=^## |(?![^]))/ms.exec(markdown)?.[0] ?? "";
  const table = /^\|.* What to use \|\n(\|.*\n)+/m.exec(section)?.[0] ?? "";
  return table.split("\n").flatMap((row) => {
    const [setting = "", , advice = ""] = row.split("|").slice(-4);
    // A topic's key is followed by the broker's name for it.
    const keys = codeSpans(setting.replace(/<br>.*/, ""));
    const values = Array.from(advice.matchAll(VALUE), ([, word, number]) => word ?? number);
    return [...keys, ...keys.flatMap((key) => values.map((value) => `${key}=${value}`))];
  });
}

export function settingsIn(markdown: string): string[] {
  const text = markdown.replaceAll(/^```.*?^```$/gms, "");
  return [...inText(text), ...inTable(text)];
}

export function settingsInBook(): Set<string> {
  const directory = join(root, "book/en/src");
  return new Set(readdirSync(directory).flatMap((page) => settingsIn(readFileSync(join(directory, page), "utf8"))));
}
