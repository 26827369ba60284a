/** Caches the last result of a computation. */
export class Memo<Result> {
  #last: { inputs: unknown[]; result: Result } | undefined;

  /** Returns the cached result, or computes a new one if any input differs (by `!==`) from the last call's. */
  of(inputs: unknown[], compute: () => Result): Result {
    if (!this.#last || !areIdentical(inputs, this.#last.inputs)) this.#last = { inputs, result: compute() };
    return this.#last.result;
  }
}

function areIdentical(left: unknown[], right: unknown[]): boolean {
  return left.length === right.length && left.every((value, index) => value === right[index]);
}
