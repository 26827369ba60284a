// Lets the link to the other language open the section that the reader is in. The anchors of the two pages differ, but
// their headings correspond, so the link names a heading by its number.

const NUMBERED_HEADING = /^#heading=(\d+)$/;
/** A section is being read once its heading is above this share of the window's height. */
const READING_LINE = 0.4;

const headings = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>("main :is(h2, h3)[id]")];

/** Scrolls to the heading that the URL names by its number. */
function openLinkedSection(): void {
  const [, number] = NUMBERED_HEADING.exec(location.hash) ?? [];
  const linked = number === undefined ? undefined : headings()[Number(number)];
  if (linked) location.replace(`#${linked.id}`);
}

function linkToSection(link: HTMLAnchorElement): void {
  const isRead = (heading: HTMLElement): boolean => heading.getBoundingClientRect().top < READING_LINE * innerHeight;
  const index = scrollY > 0 ? headings().findLastIndex(isRead) : -1;
  link.hash = index < 0 ? "" : `heading=${index}`;
}

openLinkedSection();

// A link can also be opened from its context menu, or with the middle button.
const link = document.querySelector<HTMLAnchorElement>("header a[hreflang]");
for (const type of ["pointerdown", "click"]) link?.addEventListener(type, () => linkToSection(link));

export {};
