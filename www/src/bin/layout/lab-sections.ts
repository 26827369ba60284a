// Groups each lesson of a chapter with the text that discusses it, so that a wide screen can show them side by side.
import { type DefaultTreeAdapterTypes as Html, parseFragment, serializeOuter } from "parse5";

import { attributeOf, textContent } from "../chapter/html-text.js";

/** Consecutive top-level nodes of the chapter. */
type Nodes = Html.ChildNode[];

interface Group {
  before: Nodes;
  /** The lesson, and the link below it. */
  lab: Nodes;
  after: Nodes;
}

/** Wraps each lesson with its section, and with the following sections for as long as they quote or drive it. */
export function groupLabs(chapter: string): string {
  const parts: (Group | Nodes)[] = [];
  for (const section of sectionsIn(parseFragment(chapter).childNodes)) {
    if (section.some(lessonIn)) {
      parts.push(...groupsOf(section));
      continue;
    }

    parts.push(section);
    const lastGroup = parts.findLast(isGroup);
    if (lastGroup && refersTo(section, lastGroup.lab)) {
      const following = parts.splice(parts.indexOf(lastGroup) + 1) as Nodes[];
      lastGroup.after.push(...following.flat());
    }
  }
  return parts.map((part) => (isGroup(part) ? groupHtml(part) : htmlOf(part))).join("");
}

const isGroup = (part: Group | Nodes): part is Group => "lab" in part;

const elementsIn = (node: Html.ChildNode): Html.Element[] =>
  "tagName" in node ? [node, ...node.childNodes.flatMap(elementsIn)] : [];

/** The lesson that a node consists of. Playgrounds are excluded, because they need the whole width. */
function lessonIn(node: Html.ChildNode): Html.Element | undefined {
  const lab = elementsIn(node).find(({ tagName }) => tagName === "step-lab");
  if (!lab || attributeOf(lab, "mode") === "playground" || attributeOf(lab, "hidden") !== undefined) return undefined;

  // Markdown wraps an element on a line of its own in a paragraph, so a lab stands alone if that has no other text.
  const standsAlone = textContent(node).trim() === textContent(lab).trim();
  return standsAlone ? lab : undefined;
}

/** Divides the nodes before each heading of the first two levels. */
function sectionsIn(nodes: Nodes): Nodes[] {
  const sections: Nodes[] = [[]];
  for (const node of nodes) {
    if (/^h[12]$/.test(node.nodeName)) sections.push([]);
    sections.at(-1)?.push(node);
  }
  return sections;
}

/** Divides a section into one group for each of its lessons. */
function groupsOf(section: Nodes): Group[] {
  const groups: Group[] = [];
  let text: Nodes = [];
  for (const node of section) {
    const group = groups.at(-1);
    if (lessonIn(node)) {
      const before = group ? text.splice(nextIntroductionStart(text)) : text;
      text = [];
      groups.push({ before, lab: [node], after: text });
    } else if (group && isLessonLink(node) && text.every(isBlank)) {
      group.lab.push(node);
    } else {
      text.push(node);
    }
  }
  return groups;
}

const isBlank = (node: Html.ChildNode): boolean => !("tagName" in node) && textContent(node).trim() === "";

const isLessonLink = (node: Html.ChildNode): boolean =>
  "tagName" in node && attributeOf(node, "class") === "lesson-link";

/** The last paragraph of the text between two labs introduces the second lab, unless it is all of that text. */
function nextIntroductionStart(text: Nodes): number {
  const [last, ...earlier] = text.filter((node) => !isBlank(node)).reverse();
  return last?.nodeName === "p" && earlier.length > 0 ? text.indexOf(last) : text.length;
}

function refersTo(section: Nodes, lab: Nodes): boolean {
  const names = lab.flatMap((node) => lessonIn(node) ?? []).flatMap(namesOf);
  return section.flatMap(elementsIn).some((element) => {
    const quoted = element.tagName === "step-fact" ? attributeOf(element, "experiment") : undefined;
    const name = attributeOf(element, "for") ?? quoted;
    return name !== undefined && names.includes(name);
  });
}

const namesOf = (lab: Html.Element): string[] => ["id", "experiment"].flatMap((name) => attributeOf(lab, name) ?? []);

const htmlOf = (nodes: Nodes): string => nodes.map((node) => serializeOuter(node)).join("");

const groupHtml = ({ before, lab, after }: Group): string =>
  `<div class="with-lab"><div class="text">${htmlOf(before)}</div><div class="beside">${htmlOf(lab)}</div><div class="text">${htmlOf(after)}</div></div>`;
