// What the book does for its labs.

export function manageLabs(): void {
  // A misconception's lab is created when the reader opens it.
  for (const details of document.querySelectorAll<HTMLElement>("details[data-experiment]"))
    details.addEventListener("toggle", () => {
      if (details.querySelector("step-lab")) return;
      const { experiment = "", mode } = details.dataset;
      const lab = document.createElement("step-lab");
      lab.setAttribute("experiment", experiment);
      if (mode) lab.setAttribute("mode", mode);
      details.append(lab);
    });

  // A lesson can continue in the playground, which needs more room.
  for (const type of ["step-ready", "step-change"] as const)
    document.addEventListener(type, ({ target, detail }) => {
      if (target instanceof Element) target.classList.toggle("playground", detail.mode === "playground");
    });
}
