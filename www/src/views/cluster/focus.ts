// Keyboard access to the records of the cluster view, which is a single tab stop. Down enters it; the arrow keys then
// move between records, and Enter opens one.

type Focusable = HTMLElement | SVGElement;

export function moveFocus(event: KeyboardEvent): void {
  const { currentTarget: view, target, key } = event;
  if (!(view instanceof HTMLElement) || !(target instanceof Element)) return;
  const records = [...view.querySelectorAll<Focusable>(".record")];
  const at = records.findIndex((record) => record === target);
  const rowOf = (record: Element): Element | null => record.closest(".strip, .chips");
  const inOtherRow = (record: Element): boolean => rowOf(record) !== rowOf(target);
  if (at >= 0 && (key === "Enter" || key === " ")) {
    target.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  } else if (key === "ArrowDown") {
    records
      .slice(at + 1)
      .find(inOtherRow)
      ?.focus();
  } else if (at >= 0 && key === "ArrowUp") {
    (records.slice(0, at).findLast(inOtherRow) ?? view).focus();
  } else if (at >= 0 && (key === "ArrowLeft" || key === "ArrowRight")) {
    records[at + (key === "ArrowLeft" ? -1 : 1)]?.focus();
  } else {
    return;
  }
  event.preventDefault();
  event.stopPropagation();
}
