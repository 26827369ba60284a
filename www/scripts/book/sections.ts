// Splits a page of the book at its headings, and finds the section that explains each experiment.
import type { CompiledExperiment } from "../../pkg/steplog.js";
import type { BookSection } from "../../src/site/book-files.js";
import { plainText } from "./html.js";

export interface Section extends BookSection {
  /** The level of its heading, from 1 to 3. */
  level: number;
  /** The HTML between its heading and the next one. */
  html: string;
}

/** A heading as markdown/headings.ts writes it. The headings in a lab's picture have no link. */
const HEADING = /<h([1-3]) id="([^"]+)">((?:(?!<\/h\1>).)*?)<a class="anchor"[^>]*><\/a><\/h\1>/gs;

/** Splits `html`, which is the text of the page at the URL `page` or that whole page, at its headings. */
export function sectionsOf(page: string, html: string): Section[] {
  const headings = [...html.matchAll(HEADING)];
  const end = html.includes("</main>") ? html.indexOf("</main>") : undefined;
  const chapter = plainText(headings[0]?.[3] ?? "");

  return headings.map((match, number) => {
    const [heading, level, id, title = ""] = match;
    return {
      url: number === 0 ? page : `${page}#${id}`,
      chapter,
      title: plainText(title),
      level: Number(level),
      html: html.slice(match.index + heading.length, headings[number + 1]?.index ?? end),
    };
  });
}

/**
 * For each experiment, the first of `sections` that embeds it. Failing that, the first that embeds its full-size run or
 * its lesson, or else the first that links to it.
 */
export function explainingSections(
  experiments: CompiledExperiment[],
  sections: Section[],
): Record<string, BookSection> {
  const embedding = (name: string | undefined): Section | undefined =>
    sections.find(({ html }) => embeddedExperiments(html).some((embedded) => embedded === name));

  const explaining: Record<string, BookSection> = {};
  for (const { name, fullSize, twinOf } of experiments) {
    const related = fullSize ?? twinOf ?? experiments.find((lesson) => lesson.fullSize === name)?.name;
    const link = `href="experiments/${name}.html"`;
    const section = embedding(name) ?? embedding(related) ?? sections.find(({ html }) => html.includes(link));
    if (section) explaining[name] = { url: section.url, chapter: section.chapter, title: section.title };
  }
  return explaining;
}

const embeddedExperiments = (html: string): string[] => html.match(/(?<=<step-lab [^>]*experiment=")[^"]+/g) ?? [];
