// Keyboard access to the records of the cluster view, which is a single tab stop. Down enters it; the arrow keys then
// move between records, and Enter opens one.

type Focusable = HTMLElement | SVGElement;

export function moveFocus(event: KeyboardEvent): void {
  const { currentTarget: view, target, key } = event;
  if (!(view instanceof HTMLElement) || !(target instanceof Element)) return;

  const records = [...view.querySelectorAll<Focusable>(".record")];
  const index = records.findIndex((record) => record === target);
  const isOnRecord = index >= 0;
  const rowOf = (record: Element): Element | null => record.closest(".strip, .chips");
  const inOtherRow = (record: Element): boolean => rowOf(record) !== rowOf(target);

  if (isOnRecord && (key === "Enter" || key === " ")) {
    target.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  } else if (key === "ArrowDown") {
    // If the view itself has the focus, `index` is -1, and the search begins at the first record.
    const below = records.slice(index + 1).find(inOtherRow);
    below?.focus();
  } else if (isOnRecord && key === "ArrowUp") {
    const above = records.slice(0, index).findLast(inOtherRow) ?? view;
    above.focus();
  } else if (isOnRecord && key === "ArrowLeft") {
    records[index - 1]?.focus();
  } else if (isOnRecord && key === "ArrowRight") {
    records[index + 1]?.focus();
  } else {
    return;
  }

  event.preventDefault();
  event.stopPropagation();
}
