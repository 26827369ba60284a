// `steplog export`: writes a lesson as pictures, an animation or Markdown, or writes its storyboard.

import { randomUUID } from "node:crypto";
import { lstatSync, readFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { json } from "node:stream/consumers";

import type { LessonInfo } from "../../pkg/steplog.js";
import type { Format } from "../basics/export-formats.js";
import { isPlayground } from "../catalog/location.js";
import type { Job, JobResult } from "../export/job.js";
import { comparable } from "../lab/comparable.js";
import type { StoryboardIndex } from "../lab/storyboards.js";
import { packagedSite } from "../report/packaged-site.js";
import { whileOpen } from "./chrome.js";
import { type Command, UsageError, integer, oneOf } from "./command.js";
import { type Experiment, openExperiment } from "./experiment.js";
import { parse } from "./options.js";
import { writeOutput } from "./output.js";
import { serve } from "./site-server.js";
import { storyboardFile } from "./storyboard-file.js";

/** The extension of each format. Of the formats with the same one, the first is the default. */
const EXTENSIONS: Record<Format | "storyboard", string> = {
  gif: ".gif",
  png: ".png",
  strip: ".png",
  svg: ".svg",
  markdown: ".md",
  storyboard: ".storyboard",
};
const FORMAT_NAMES = Object.keys(EXTENSIONS) as (keyof typeof EXTENSIONS)[];
/** How much of a playground, which has no end, is exported. */
const PLAYGROUND_US = 10_000_000;
const TIMEOUT_MINUTES = 10;

export const exportCommand: Command = {
  notes: `All formats except storyboard need Chrome, Chromium or Edge. CHROME_BIN selects one.`,

  async execute(args) {
    const { given, values, positionals } = parse("export", args);
    const [name] = positionals;
    if (name === undefined) throw new UsageError("expected an experiment's name or file, e.g. `steplog export hello`");
    const format = formatOf(values.format, values.output);
    const theme = oneOf("--theme", values.theme, ["light", "dark"]);
    if (values.step !== undefined && format !== "png" && format !== "svg")
      throw new UsageError(`--step is for png and svg: ${format} has all steps`);
    if (values.link !== undefined && !/^https?:$/.test(URL.parse(values.link)?.protocol ?? ""))
      throw new UsageError(`--link ${values.link}: expected a URL, such as https://example.org/kafka/acks.html`);

    const experiment = openExperiment(name, values);
    const lesson = experiment.session.lesson();
    // A title that is written in only one language is also the "English" title.
    const isChinese = /\p{sc=Han}/u.test(lesson.title.en);
    const language = oneOf("--lang", given.lang ?? (isChinese ? "zh" : values.lang), ["en", "zh"]);
    const output = values.output ?? `${lesson.name}${format === "strip" ? "-steps" : ""}${EXTENSIONS[format]}`;
    // A file is replaced only if the user has chosen the name with --output.
    const mayReplace = values.output !== undefined;
    if (!mayReplace) refuseExisting([output], output);

    if (format === "storyboard") {
      await writeOutput(output, storyboardOf(experiment, lesson), language);
      return 0;
    }

    // `link` has the state of the lab to export, and `page` is the address of the live lab that `--link` gives.
    const link = linkOf(lesson, experiment, values.step);
    const page = values.link;
    const job = { format, name: basename(output, extname(output)), language, theme, toml: experiment.toml, link, page };

    // The first file is the output itself, and any others go beside it.
    const files = (await inBrowser(job)).map(({ name, base64 }, index) => ({
      path: index === 0 ? output : join(dirname(output), basename(name)),
      content: Buffer.from(base64, "base64"),
    }));
    // Only the browser knows how many images there are. All are checked first, so that a refusal writes nothing.
    const paths = files.map(({ path }) => path);
    if (!mayReplace) refuseExisting(paths, output);
    for (const { path, content } of files) await writeOutput(path, content, language);
    if (format === "markdown" && !page) console.error("It has no link to the live lab. --link URL adds one.");
    return 0;
  },
};

/** Throws if one of the paths exists. The error suggests `-o` with `output`. */
function refuseExisting(paths: string[], output: string): void {
  // Unlike `existsSync`, this also finds a link to a missing file, which a write would follow.
  const existing = paths.find((path) => lstatSync(path, { throwIfNoEntry: false }));
  if (existing) throw new UsageError(`${existing} already exists. To replace it, add -o ${output}`);
}

/**
 * The format that `--format` names, or else the one that fits the extension of `--output`.
 * The extension must fit in either case, so that swapped arguments cannot overwrite the experiment.
 */
function formatOf(given: string | undefined, output: string | undefined): keyof typeof EXTENSIONS {
  const candidates = given === undefined ? FORMAT_NAMES : [oneOf("--format", given, FORMAT_NAMES)];
  const format = candidates.find((name) => output === undefined || EXTENSIONS[name] === extname(output).toLowerCase());
  if (format) return format;
  const extensions = new Set(candidates.map((name) => EXTENSIONS[name]));
  throw new UsageError(`--output ${output}: the name must end in ${[...extensions].join(", ")}`);
}

function storyboardOf({ compiled, toml }: Experiment, { name, stepCount }: LessonInfo): Buffer {
  if (toml === undefined)
    throw new UsageError(`${name} is built in, so the site has its storyboard. Give a file of your own.`);
  if (stepCount === 0) throw new UsageError(`${name} has no [[step]], so it has no storyboard`);
  const { version } = JSON.parse(readFileSync(join(packagedSite, "storyboards/index.json"), "utf8")) as StoryboardIndex;
  return storyboardFile(compiled, { version, file: comparable(toml) });
}

/** The parameters of a share link. docs/reference/elements.md has the format. */
function linkOf({ name, seed, knobs, stepCount }: LessonInfo, { toml }: Experiment, step: string | undefined): string {
  const link = new URLSearchParams({ lab: name, v: "3", seed });
  if (knobs.length > 0) link.set("knobs", knobs.map((knob) => `${knob.name}=${knob.value}`).join(","));
  if (step !== undefined && step !== "last") {
    if (stepCount === 0) throw new UsageError(`--step ${step}: ${name} has no steps`);
    link.set("step", String(integer("--step", step, 1, stepCount)));
  }

  // `end` is always the last parameter. It tells the page that the link has not been cut short.
  if (toml === undefined && isPlayground(name)) return `${link.toString()}&mode=playground&at=${PLAYGROUND_US}&end=1`;
  return `${link.toString()}&end=1`;
}

/** Has a headless browser do the export. Its page gets the job from a local server, and posts the files back. */
async function inBrowser(job: Job): Promise<{ name: string; base64: string }[]> {
  const token = randomUUID();
  let report: (result: JobResult) => void;
  const reported = new Promise<JobResult>((resolve) => (report = resolve));
  setTimeout(() => report({ error: `it took more than ${TIMEOUT_MINUTES} minutes` }), TIMEOUT_MINUTES * 60_000).unref();

  const server = await serve(packagedSite, 0, (path, request) => {
    if (path !== `jobs/${token}`) return undefined;
    if (request.method !== "POST") return { status: 200, body: JSON.stringify(job), type: "application/json" };
    return json(request).then((result) => {
      report(result as JobResult);
      return { status: 200, body: "" };
    });
  });

  try {
    const result = await whileOpen(`${server.url}export.html#${token}`, reported);
    if ("error" in result) throw new Error(`the export failed: ${result.error}`);
    return result.files;
  } finally {
    server.close();
  }
}
