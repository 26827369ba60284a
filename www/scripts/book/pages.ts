// Turns the rendered texts into the book's pages, with the links between chapters and lessons.
import { escape } from "../../src/basics/escape-html.js";
import type { Link, Part } from "../../src/bin/layout/contents.js";
import { groupLabs } from "../../src/bin/layout/lab-sections.js";
import { labelProseTables } from "../../src/bin/layout/prose-tables.js";
import { sectionsOf, subsectionsOf } from "../../src/bin/layout/sections.js";
import { catalogMessages } from "../../src/messages/catalog.js";
import type { Language } from "../../src/messages/language.js";
import type { BookSection } from "../../src/site/book-files.js";
import { learningOrder } from "../../src/catalog/curriculum.js";
import { experimentUrl } from "../../src/catalog/location.js";
import { type Experiments, findExperiment } from "../experiments.js";
import { narration } from "../narration.js";
import { listedExercises, listedExperiments } from "./experiment-list.js";
import { explainingSections } from "./explaining-sections.js";
import { withInstallLinks } from "./install-links.js";
import type { SitePage } from "./site-page.js";

const EXPERIMENT_LIST = "experiments.html";

/** Matches a lab that is not hidden, and captures the name of its experiment. */
const VISIBLE_LAB = /<step-lab (?!hidden)[^>]*experiment="([^"]+)".*?<\/step-lab>/gs;

interface Sources {
  experiments: Experiments;
  language: Language;
  parts: Part[];
  /** The HTML of each text, by its URL. */
  texts: Map<string, string>;
}

type Text = Omit<SitePage, "previous" | "next">;

/** The pages in reading order, and the section that explains each experiment. */
export function arrange(sources: Sources): { pages: SitePage[]; sections: Record<string, BookSection> } {
  const { experiments, language, parts, texts: rendered } = sources;
  const read = (url: string): string => rendered.get(url) ?? "";

  // The appendices embed and link experiments only as examples.
  const explaining = (parts[0]?.pages ?? []).flatMap(({ url }) => sectionsOf(url, read(url)));
  const sections = explainingSections([...experiments.compiled.values()], explaining);

  const chapters = parts.flatMap(({ pages }) => pages).map((link) => chapter(link, read(link.url), sources));
  const experimentPages = listedExperiments(experiments).map((name) =>
    experimentPage(name, read(`experiments/${name}.html`), sections[name], sources),
  );
  const texts = [...chapters, ...experimentPages].map((text) => ({
    ...text,
    html: withInstallLinks(text.html, text.url, language),
  }));

  const pages = texts.map((text, at) => ({ ...text, previous: texts[at - 1], next: texts[at + 1] }));
  return { pages, sections };
}

function chapter(link: Link, text: string, sources: Sources): Text {
  const formatted = labelProseTables(text, sources.language);
  const html = formatted.replace(VISIBLE_LAB, (lab, name: string) => {
    const isPlayground = lab.includes('mode="playground"');
    return lab + (isPlayground ? onPaper(name, sources) : lessonLink(name, "../../", sources));
  });

  const children = subsectionsOf(link.url, text);
  const isAppendix = !sources.parts[0]?.pages.includes(link);
  return { ...link, html: isAppendix ? html : groupLabs(html), expanded: link.url, children };
}

function experimentPage(name: string, text: string, section: BookSection | undefined, sources: Sources): Text {
  const { experiments, language } = sources;
  const linkTo = (name: string): Link => ({
    url: `experiments/${name}.html`,
    title: findExperiment(experiments, name).title[language],
  });
  const place = section && [...new Set([section.chapter, section.title])].join(" › ");
  const exercises = listedExercises(experiments);

  const links = [
    exercises.includes(name) ? onPaper(name, sources) : "",
    place ? captioned(catalogMessages[language].readInBook, `../${section.url}`, place) : "",
    lessonLink(name, "../../../", sources),
  ];
  const html = text.replace("<pre>", () => `${links.join("")}<pre>`);

  const groups = [...experiments.groups.map(({ lessons }) => lessons), exercises];
  const siblings = groups.find((names) => names.includes(name)) ?? [name];
  return { ...linkTo(name), html, expanded: EXPERIMENT_LIST, children: siblings.map(linkTo) };
}

/** What a page has in place of a playground, in print or without script: its title, its summary and its task. */
function onPaper(name: string, { experiments, language }: Sources): string {
  const { title, about } = findExperiment(experiments, name);
  const text = [about[language], ...narration(experiments.sources.get(name) ?? "")[language]].join(" ");
  return `\n<p class="on-paper"><b>${escape(title[language])}</b><br>${escape(text)}</p>\n`;
}

/** A link to the landing page, for a lesson or a lesson's full-size run. */
function lessonLink(experiment: string, site: string, { experiments, language }: Sources): string {
  const lessons = learningOrder(experiments).map((name) => findExperiment(experiments, name));
  const lesson =
    lessons.find(({ name }) => name === experiment) ?? lessons.find(({ fullSize }) => fullSize === experiment);
  if (!lesson) return "";
  const text = catalogMessages[language];
  const caption =
    lesson.name === experiment ? text.position(lessons.indexOf(lesson) + 1, lessons.length) : text.lessonOfRun;
  return captioned(caption, site + experimentUrl(lesson.name, language), lesson.title[language], lesson.name);
}

/**
 * A paragraph with a caption and a link. With `lesson`, the book's script marks the link once that lesson is finished.
 */
function captioned(caption: string, url: string, title: string, lesson?: string): string {
  const data = lesson ? ` data-lesson="${lesson}"` : "";
  return `\n<p class="lesson-link">${caption} · <a href="${escape(url)}"${data}>${escape(title)}</a></p>\n`;
}
