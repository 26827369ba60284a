// The book's list of experiments, and a page for each.
import type { CompiledExperiment } from "../../pkg/steplog.js";
import { escape } from "../../src/basics/escape-html.js";
import { catalogMessages } from "../../src/messages/catalog.js";
import { exercisesOf, learningOrder } from "../../src/catalog/curriculum.js";
import type { Language } from "../../src/messages/language.js";
import { type Experiments, findExperiment } from "../experiments.js";

/** The option of `steplog run` that selects each run mode. */
const OPTIONS = { run: "", real: " --real", bootstrap: " --bootstrap HOST:PORT" };

/** A reworded heading keeps its published anchor. */
const ANCHORS: Record<string, string> = { 交付语义: " {#投递语义}" };

interface Page {
  url: string;
  markdown: string;
}

export const listedExercises = (experiments: Experiments): string[] =>
  exercisesOf(experiments, [...experiments.compiled.values()]).map(({ name }) => name);

/** The names of the lessons in learning order, of the exercises, and then of all other experiments. */
export function listedExperiments(experiments: Experiments): string[] {
  return [...new Set([...learningOrder(experiments), ...listedExercises(experiments), ...experiments.compiled.keys()])];
}

/**
 * Writes the list as Markdown, with a page for each experiment. The route and the groups of lessons come first,
 * numbered as on the landing page. The exercises and all other experiments follow.
 */
export function experimentList(experiments: Experiments, language: Language): { text: string; pages: Page[] } {
  const { route, groups } = experiments;
  const lessons = learningOrder(experiments);
  const exercises = listedExercises(experiments);
  const others = listedExperiments(experiments).filter((name) => !lessons.includes(name) && !exercises.includes(name));

  const sections = [
    { title: { en: catalogMessages.en.route, zh: catalogMessages.zh.route }, lessons: route },
    ...groups.map((group) => ({ ...group, lessons: group.lessons.filter((name) => !route.includes(name)) })),
    { title: { en: catalogMessages.en.exercises, zh: catalogMessages.zh.exercises }, lessons: exercises },
    { title: { en: "More experiments", zh: "更多实验" }, lessons: others },
  ];

  const item = (name: string): string => {
    const marker = lessons.includes(name) ? `${lessons.indexOf(name) + 1}.` : "-";
    const title = escape(findExperiment(experiments, name).title[language]);
    const lessonAttribute = others.includes(name) ? "" : ` data-lesson="${name}"`;
    return `${marker} <a href="experiments/${name}.html"${lessonAttribute}>${title}</a> · \`${name}\`\n`;
  };
  const text = sections.map((section) => {
    const title = section.title[language];
    return `\n## ${title}${ANCHORS[title] ?? ""}\n\n${section.lessons.map(item).join("")}`;
  });

  const pages = listedExperiments(experiments).map((name) => page(findExperiment(experiments, name), language));
  return { text: text.join(""), pages };
}

function page({ name, title, about, runModes, leftOut, isExercise }: CompiledExperiment, language: Language): Page {
  const runs = Object.entries(OPTIONS).filter(([mode]) => runModes.includes(mode));
  const commands = isExercise
    ? [`steplog grade ${name} --starter > Solution.java`, `steplog grade ${name} Solution.java`]
    : runs.map(([, option]) => `steplog run ${name}${option}`);

  const blocks = [
    `# ${escape(title[language])}`,
    // prerender.ts adds the picture, and the text for readers without script.
    runModes.includes("page")
      ? `<step-lab ${isExercise ? 'mode="playground" ' : ""}experiment="${name}">\n</step-lab>`
      : about[language].trim(),
    ["```text", ...commands, "```"].join("\n"),
    ...leftOut.map(([mode, reason]) => `\`${mode}\`: ${reason[language]}`),
  ];
  return { url: `experiments/${name}.html`, markdown: `${blocks.join("\n\n")}\n` };
}
