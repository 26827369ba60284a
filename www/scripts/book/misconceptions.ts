// The book's page of misconceptions, from book/misconceptions.toml and the recordings of Apache Kafka. A missing lab or
// recorded value fails the build.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";

import { escape } from "../../src/basics/escape-html.js";
import type { Language } from "../../src/messages/language.js";
import { type Experiments, findExperiment } from "../experiments.js";
import { root } from "../root.mjs";
import { bilingual, inContext, parseToml } from "../toml-file.js";
import { recorded } from "./recordings.js";

const FILE = "book/misconceptions.toml";

const misconception = z.strictObject({
  id: z.string(),
  myth: bilingual,
  truth: bilingual,
  /** A text with a `{name}` for each of `values`. */
  evidence: bilingual,
  /** Sources in the recordings, by name. */
  values: z.record(z.string(), z.string()),
  lab: z.string(),
  /** Commands for the reader to run. The lab then opens as a playground. */
  console: z.string().optional(),
});
type Misconception = z.infer<typeof misconception>;

const file = z.strictObject({
  section: z.array(z.strictObject({ title: bilingual, misconception: z.array(misconception) })),
});

const LABELS = {
  en: {
    myth: "Myth: ",
    evidence: "Measured on Kafka 4.3.0: ",
    lab: "Open the lab: ",
    instruction: "Paste these commands, one at a time, into the console of the lab below:",
  },
  zh: {
    myth: "误解：",
    evidence: "Kafka 4.3.0 实测：",
    lab: "打开实验：",
    instruction: "把这些命令逐条粘贴到下方实验的控制台里运行：",
  },
};

export const readSections = (): z.infer<typeof file>["section"] =>
  parseToml(readFileSync(join(root, FILE), "utf8"), file).section;

export function misconceptions(experiments: Experiments, language: Language): string {
  const blocks = inContext(FILE, () =>
    readSections().flatMap(({ title, misconception }) => [
      `## ${title[language]}`,
      ...misconception.map((entry) => inContext(entry.id, () => markdown(entry, experiments, language))),
    ]),
  );
  return `\n${blocks.join("\n\n")}\n`;
}

/** A block of commands that the reader enters into the lab's console. */
const withoutRun = (commands: string): string =>
  `<div data-step-commands="off">\n\n\`\`\`sh\n${commands}\`\`\`\n\n</div>`;

export function markdown(entry: Misconception, experiments: Experiments, language: Language): string {
  const { id, myth, truth, lab, console: commands } = entry;
  const labels = LABELS[language];
  const title = escape(findExperiment(experiments, lab).title[language]);
  const mode = commands ? ' data-mode="playground"' : "";

  return [
    `### ${labels.myth}${myth[language]} {#${id}}`,
    truth[language],
    `<div class="evidence">\n\n${labels.evidence}${evidence(entry, language)}\n\n</div>`,
    `<details data-experiment="${lab}"${mode}>\n<summary>${labels.lab}${title}</summary>`,
    commands ? `${labels.instruction}\n\n${withoutRun(commands)}` : `[\`${lab}\`](experiments/${lab}.md)`,
    "</details>",
  ].join("\n\n");
}

/** The evidence with its recorded values in bold. */
function evidence({ evidence, values }: Misconception, language: Language): string {
  let text = evidence[language];
  for (const [name, source] of Object.entries(values)) {
    const value = recorded(source);
    if (!text.includes(`{${name}}`)) throw new Error(`the evidence in ${language} lacks {${name}}`);
    if (!value) throw new Error(`${source} is empty`);

    const shown = language === "zh" ? value.replaceAll(", ", "、") : value;
    text = text.replaceAll(`{${name}}`, () => `<b>${escape(shown)}</b>`);
  }

  if (text.includes("{")) throw new Error(`the evidence in ${language} has a placeholder that is not in \`values\``);
  return text;
}
