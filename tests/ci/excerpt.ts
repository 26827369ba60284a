// The part of a failed check's output that is repeated at the end of a run, because a CI log may keep only its end.
const LINES = 80;
/** The first line of a failure's report, from node --test, Playwright and cargo test. */
const FAILURE = /^ *not ok \d+ |^ {2}1\) |^---- .* stdout ----$/;

/** Begins at the first failure, which many passing tests may follow. Of any other output, it is the end. */
export function excerpt(output: string): string {
  const lines = output.split("\n");
  const failure = lines.findIndex((line) => FAILURE.test(line));
  return (failure < 0 ? lines.slice(-LINES) : lines.slice(failure, failure + LINES)).join("\n");
}
