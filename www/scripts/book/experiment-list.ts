// The book's list of experiments, and a page for each.
import type { CompiledExperiment } from "../../pkg/steplog.js";
import type { Language } from "../../src/messages/language.js";
import { type Experiments, findExperiment } from "../experiments.js";
import { escape } from "./html.js";

const OPTIONS = { run: "", real: " --real", bootstrap: " --bootstrap HOST:PORT" };

interface Page {
  title: string;
  path: string;
  text: string;
}

/** The groups of lessons, numbered in learning order as on the landing page, then all other experiments. */
export function experimentList(experiments: Experiments, language: Language): { text: string; pages: Page[] } {
  const lessons = experiments.groups.flatMap(({ lessons }) => lessons);
  const others = [...experiments.compiled.keys()].filter((name) => !lessons.includes(name));
  const sections = [...experiments.groups, { title: { en: "More experiments", zh: "更多实验" }, lessons: others }];
  const pages = [...lessons, ...others].map((name) => page(findExperiment(experiments, name), language));
  const item = (name: string): string => {
    const marker = lessons.includes(name) ? `${lessons.indexOf(name) + 1}.` : "-";
    const title = escape(findExperiment(experiments, name).title[language]);
    return `${marker} [${title}](experiments/${name}.md) · \`${name}\`\n`;
  };
  const text = sections.map(({ title, lessons }) => `\n## ${title[language]}\n\n${lessons.map(item).join("")}`);
  return { text: text.join(""), pages };
}

function page({ name, title, about, runModes, leftOut }: CompiledExperiment, language: Language): Page {
  const [other, label] = language === "zh" ? ["en", "English"] : ["zh", "中文"];
  const translation = `<a href="../../${other}/experiments/${name}.html" lang="${other}" hreflang="${other}">${label}</a>`;
  const commands = Object.entries(OPTIONS).filter(([mode]) => runModes.includes(mode));
  const blocks = [
    `<p class="languages">${translation}</p>`,
    `# ${escape(title[language])}`,
    // prerender.ts adds the picture, and the text for readers without script.
    runModes.includes("page") ? `<step-lab experiment="${name}">\n</step-lab>` : about[language].trim(),
    ["```text", ...commands.map(([, option]) => `steplog run ${name}${option}`), "```"].join("\n"),
    ...leftOut.map(([mode, reason]) => `\`${mode}\`: ${reason[language]}`),
  ];
  return { title: title[language], path: `experiments/${name}.md`, text: `${blocks.join("\n\n")}\n` };
}
