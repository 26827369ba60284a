// Tracks build steps for the terminal and for the page that `npm start` serves while it builds.

const REMINDER_MS = 15_000;

interface Step {
  name: string;
  startedAt: number;
  finishedAt?: number;
}

/** What a build sends to the process that has forked it. */
export interface Progress {
  steps: Step[];
  /** The lessons and the playground can be served. */
  hasPage: boolean;
}

const progress: Progress = { steps: [], hasPage: false };

/** Resolves once the progress has been sent, since the work that follows may not yield for a long time. */
function sendProgress(): Promise<void> {
  return new Promise((resolve) => (process.send ? process.send(progress, () => resolve()) : resolve()));
}

export function reportPage(): Promise<void> {
  progress.hasPage = true;
  return sendProgress();
}

function describe({ name, startedAt, finishedAt }: Step): string {
  const seconds = Math.round(((finishedAt ?? Date.now()) - startedAt) / 1000);
  return `${name}: ${finishedAt ? "done in" : "running for"} ${seconds} s`;
}

/** Runs `work` and prints its start, its end, and a reminder while it runs. */
export async function step<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  const current: Step = { name, startedAt: Date.now() };
  progress.steps.push(current);
  console.log(`── ${name}`);
  await sendProgress();

  const print = (): void => console.log(`── ${describe(current)}`);
  const reminder = setInterval(print, REMINDER_MS);
  const result = await work().finally(() => clearInterval(reminder));

  current.finishedAt = Date.now();
  print();
  await sendProgress();
  return result;
}

/** A page that lists the steps and reloads until the site replaces it. */
export const progressPage = (steps: Step[]): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="refresh" content="2">
<title>Building steplog</title>
<body style="font: 1rem/1.6 system-ui; max-width: 40rem; margin: 4rem auto; padding: 0 1rem">
<h1>Building steplog</h1>
<p>The first build takes a few minutes. The page opens when it is ready.</p>
<p lang="zh">首次构建需要几分钟，完成后页面会自动打开。</p>
<ul>${steps.map((entry) => `<li>${describe(entry)}</li>`).join("")}</ul>
</html>`;
