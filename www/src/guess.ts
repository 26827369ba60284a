// Whether a reader guessed a fact. In: what was typed, the fact's value as the engine shows it, and what the experiment's file
// expects. Out: right or not.

import type { FactValue } from "./engine.js";

/** One number, or a list whose neighbours the engine shows as a range: `[1-3, 7]`. */
const SHOWN_NUMBERS = /^\[?-?\d[-\d, ]*\]?$/;
const NUMBER_OR_RANGE = /(-?\d+)(?:-(-?\d+))?/g;

/** `396 … 397`, `≥ 1`: so the engine shows what may differ from run to run. */
const VARIES = /^(?:(-?\d+) … (-?\d+)|≥ (-?\d+)|≤ (-?\d+))$/;
const GROUPED = /^-?\d{1,3}([ ,]\d{3})+$/;

/**
 * A list may be typed in any order: an in-sync set has none. One number is right for replicas that all have it, and for what varies
 * if it lies between all that was seen.
 */
export function isRight(guess: string, value: FactValue, expected: string | null = null): boolean {
  // Full-width digits, commas and brackets come from a Chinese keyboard.
  const typed = guess.normalize("NFKC").replaceAll("−", "-").trim();
  const shown = String(value);
  if (word(typed) === word(shown)) return true;
  if (!SHOWN_NUMBERS.test(shown)) return false;
  if (typeof value === "number") {
    const number = Number(GROUPED.test(typed) ? typed.replace(/[ ,]/g, "") : typed);
    const [least, most] = seen(value, expected);
    return typed !== "" && number >= least && number <= most;
  }
  const numbers = typed.match(/[^\s,、[\]]+/g)?.map(Number) ?? [];
  const wanted = [...shown.matchAll(NUMBER_OR_RANGE)].flatMap(([, from, to = from]) => range(Number(from), Number(to)));
  return numbers.length === 1 ? wanted.every((number) => number === numbers[0]) : sorted(numbers) === sorted(wanted);
}

/** The least and the most: of the recorded runs and this one. Where a range has no end, twice or half of what came out here is one. */
function seen(value: number, expected: string | null): [number, number] {
  const [varies, min, max, least, most] = VARIES.exec(expected ?? "") ?? [];
  if (varies === undefined) return [value, value];
  return [Math.min(value, Number(min ?? least ?? value / 2)), Math.max(value, Number(max ?? most ?? value * 2))];
}

/** An exception by its name, however it is written: `TimeoutException: …`, `timeout`, `NOT_ENOUGH_REPLICAS`. */
function word(text: string): string {
  const [name = ""] = text.split(":");
  return name
    .toLowerCase()
    .replace(/[\s_[\]]/g, "")
    .replace(/exception$/, "");
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}

function sorted(numbers: number[]): string {
  return [...numbers].sort((a, b) => a - b).join();
}
