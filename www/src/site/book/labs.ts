// Defers the work for the book's labs. A lab gets its prerendered picture when it nears the viewport, and a lab in a
// collapsed "misconception" section is created when the reader opens that section.

/** How near a lab must come to get its picture. That happens before the lab itself starts to load. */
const PICTURE_MARGIN = "400px";

/** Parses the prerendered picture that scripts/prerender.ts has written into a `<noscript>`. */
export function pictureIn(noscript: Element): DocumentFragment | undefined {
  const fallback = document.createElement("template");
  fallback.innerHTML = noscript.textContent;
  return fallback.content.querySelector("template")?.content;
}

/** Adds each lab's picture when it comes near. Only a page's first lab has its picture from the start. */
export function showNearbyPictures(): void {
  const nearby = new IntersectionObserver(
    (entries) => {
      for (const { target } of entries.filter(({ isIntersecting }) => isIntersecting)) {
        const noscript = target.querySelector("noscript");
        const picture = noscript && pictureIn(noscript);
        if (picture) target.attachShadow({ mode: "closed" }).append(picture);
        noscript?.remove();
        nearby.unobserve(target);
      }
    },
    { rootMargin: PICTURE_MARGIN },
  );
  for (const picture of document.querySelectorAll("step-lab > .picture")) nearby.observe(picture);
}

/** A misconception's lab is created when the reader opens it, which may be before this script runs. */
export function addLabsWhenOpened(): void {
  for (const details of document.querySelectorAll<HTMLDetailsElement>("details[data-experiment]")) {
    const addLab = (): void => {
      if (!details.open || details.querySelector("step-lab")) return;
      const { experiment = "", mode } = details.dataset;
      const lab = document.createElement("step-lab");
      lab.setAttribute("experiment", experiment);
      if (mode) lab.setAttribute("mode", mode);
      details.append(lab);
    };
    details.addEventListener("toggle", addLab);
    addLab();
  }
}

/** A lesson can continue in the playground, which needs more room. */
export function widenPlaygrounds(): void {
  for (const type of ["step-ready", "step-change"] as const)
    document.addEventListener(type, ({ target, detail }) => {
      if (target instanceof Element) target.classList.toggle("playground", detail.mode === "playground");
    });
}
