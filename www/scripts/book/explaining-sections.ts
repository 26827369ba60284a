// Finds the section of the book that explains each experiment.
import type { CompiledExperiment } from "../../pkg/steplog.js";
import type { Section } from "../../src/bin/layout/sections.js";
import type { BookSection } from "../../src/site/book-files.js";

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
