// Finds a block again after its author has changed it, so that a reader's saved edit is not lost.

/** A highlighter that runs in the browser may change the white space. */
export const normalized = (text: string): string => text.trim().replace(/\s+/g, " ");

/** The length of the longest common subsequence of two lists of words, by dynamic programming. */
function wordsInCommon(one: string[], other: string[]): number {
  // `lengths[n]` is the result for the words of `one` so far, and the first `n` words of `other`.
  let lengths = new Array<number>(other.length + 1).fill(0);

  for (const word of one) {
    const next = [0];
    for (const [index, otherWord] of other.entries()) {
      if (word === otherWord) next.push((lengths[index] ?? 0) + 1);
      else next.push(Math.max(lengths[index + 1] ?? 0, next[index] ?? 0));
    }
    lengths = next;
  }
  return lengths[other.length] ?? 0;
}

/**
 * The text that keeps the most words of `earlier` in their order, or the shortest of several such texts.
 * Undefined if there are no texts. All texts must be normalized.
 */
export function revisionOf(earlier: string, texts: string[]): string | undefined {
  const words = earlier.split(" ");
  const candidates = texts.map((text) => ({ text, kept: wordsInCommon(words, text.split(" ")) }));

  const [best] = candidates.sort((a, b) => b.kept - a.kept || a.text.length - b.text.length);
  return best?.text;
}
