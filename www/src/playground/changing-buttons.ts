// Handles the focus and the clicks in a row of buttons that replace each other, such as Run and Stop.

import { FocusKeeper } from "../dom/focus-keeper.js";

export class ChangingButtons extends FocusKeeper {
  #clicked: EventTarget | null = null;

  /** Returns a click listener that ignores the second half of a double click on a button that has just appeared. */
  onClick(act: () => unknown): (event: MouseEvent) => void {
    return ({ detail, currentTarget }) => {
      const isSecondClick = detail === 2;
      if (isSecondClick && currentTarget !== this.#clicked) return;
      this.#clicked = currentTarget;
      act();
    };
  }
}
