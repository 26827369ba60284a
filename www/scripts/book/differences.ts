// The book's page on where steplog differs from Apache Kafka, from the list that the broker's tests enforce.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

import { escape } from "../../src/basics/escape-html.js";
import type { Language } from "../../src/messages/language.js";
import { root } from "../root.mjs";
import { inContext } from "../toml-file.js";

const FILE = "tests/fixtures/broker/differences.json";

const difference = z.object({ case: z.string(), reason: z.string() });
const file = z.object({ deliberate: z.object({ behaviour: z.array(difference.extend({ zh: difference })) }) });

export function differences(language: Language): string {
  const { deliberate } = inContext(FILE, () => file.parse(JSON.parse(readFileSync(join(root, FILE), "utf8"))));

  const paragraphs = deliberate.behaviour.map((entry) => {
    const title = language === "zh" ? entry.zh.case : entry.case.replace(/^[a-z]/, (initial) => initial.toUpperCase());
    const reason = language === "zh" ? entry.zh.reason : entry.reason;
    return `<p><strong>${escape(title)}</strong><br>${escape(reason)}</p>\n`;
  });
  return paragraphs.join("");
}
