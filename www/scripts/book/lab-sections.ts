// Groups each lesson of a chapter with the text that discusses it, so that a wide screen can show them side by side.

/** Matches a lesson and the link below it. Playgrounds are excluded, because they need the whole width. */
const LESSON = /(<step-lab experiment="[^"]+">.*?<\/step-lab>(?:\s*<p class="lesson-link">.*?<\/p>)?)/s;
const LAST_PARAGRAPH = /<p>(?:(?!<p>).)*<\/p>\s*$/s;

interface Group {
  before: string;
  lab: string;
  after: string;
}

/** Wraps each lab with its section, and with the following sections for as long as they quote or drive that lab. */
export function groupLabs(chapter: string): string {
  const parts: (Group | string)[] = [];
  for (const section of chapter.split(/(?=<h2 )/)) {
    const previous = parts.at(-1);
    if (LESSON.test(section)) parts.push(...groupsOf(section));
    else if (typeof previous === "object" && refersTo(section, previous.lab)) previous.after += section;
    else parts.push(section);
  }
  return parts.map((part) => (typeof part === "string" ? part : groupHtml(part))).join("");
}

/** Divides a section into one group for each of its labs. */
function groupsOf(section: string): Group[] {
  // `LESSON` captures the lab, so `rest` alternates between a lab and the text after it.
  const [introduction = "", ...rest] = section.split(LESSON);

  const groups: Group[] = [];
  let before = introduction;
  for (let at = 0; at < rest.length; at += 2) {
    const [lab = "", text = ""] = rest.slice(at);
    const isLastLab = at + 2 >= rest.length;
    const end = isLastLab ? text.length : nextIntroductionStart(text);
    groups.push({ before, lab, after: text.slice(0, end) });
    before = text.slice(end);
  }
  return groups;
}

/** The last paragraph of the text between two labs introduces the second lab, unless it is all of that text. */
function nextIntroductionStart(text: string): number {
  const start = LAST_PARAGRAPH.exec(text)?.index ?? 0;
  return start > 0 ? start : text.length;
}

function refersTo(section: string, lab: string): boolean {
  const name = /experiment="([^"]+)"/.exec(lab)?.[1];
  return section.includes(`<step-fact experiment="${name}"`) || section.includes(`<step-link for="${name}"`);
}

const groupHtml = ({ before, lab, after }: Group): string =>
  `<div class="with-lab"><div class="text">${before}</div><div class="beside">${lab}</div><div class="text">${after}</div></div>`;
