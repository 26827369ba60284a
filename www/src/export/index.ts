// Exports a run as files, for pages without scripts. The share menu and `steplog export` both use this.

import { zipSync } from "fflate/browser";

import type { Format } from "../basics/export-formats.js";
import { THEME_PROPERTIES } from "../dom/theme.js";
import { Player } from "../lab/player.js";
import type { Run } from "../lab/run.js";
import type { Subject } from "../lab/shared-run.js";
import { exportMessages } from "../messages/export.js";
import type { Language } from "../messages/language.js";
import { record } from "./animation.js";
import { StepFigure, type Captioning } from "./figure.js";
import { toGif } from "./gif.js";
import { toMarkdown } from "./markdown.js";
import { newCanvas, rasterize, toSvg, type Picture } from "./picture.js";
import { captionAt, choicesOf, openRun, stepsOf, type Step } from "./subject.js";

/** The image pixels for each CSS pixel. Chinese text needs two. */
const SCALE = 2;
/** The largest canvas that Safari allows. */
const CANVAS_PIXELS_MAX = 16_000_000;
/** The part of a GIF's progress that recording counts for. Encoding counts for the rest. */
const RECORDING_SHARE = 0.3;

export interface Options {
  format: Format;
  /** The name of the files, without an extension. */
  name: string;
  language: Language;
  /** The element whose colours and fonts the pictures get. */
  theme: Element;
  progressed?: (fraction: number) => void;
}

/** Exports a run in one format. Only Markdown has several files: the text, and then its images. */
export async function exportFiles(subject: Subject, options: Options): Promise<File[]> {
  const run = await openRun(subject, options.language);
  const figure = newFigure(run, options);
  figure.player.topics = subject.topics ?? [];
  try {
    return await write(figure, run, subject, options);
  } finally {
    figure.remove();
    run.close();
  }
}

/** Puts several files into one archive, because a browser saves only one file for a click. */
export async function zipped(name: string, files: File[]): Promise<File> {
  const entries = await Promise.all(
    files.map(async (file) => [file.name, new Uint8Array(await file.arrayBuffer())] as const),
  );
  const archive = zipSync(Object.fromEntries(entries), { level: 0 }) as Uint8Array<ArrayBuffer>;
  return new File([archive], `${name}.zip`, { type: "application/zip" });
}

function newFigure(run: Run, { language, theme }: Options): StepFigure {
  const onChange = (): void => undefined;
  const player: Player = new Player(run, onChange, () => player.view);
  const figure = Object.assign(new StepFigure(), { player, language, inert: true });
  const style = getComputedStyle(theme);
  for (const property of THEME_PROPERTIES) figure.style.setProperty(property, style.getPropertyValue(property));
  return document.body.appendChild(figure);
}

/** What the function for each format needs. The figure is an element off the screen, which draws the run's position. */
interface Job extends Required<Options> {
  figure: StepFigure;
  run: Run;
  subject: Subject;
  steps: Step[];
}

async function write(figure: StepFigure, run: Run, subject: Subject, options: Options): Promise<File[]> {
  const { format, name, language, progressed = (): void => undefined } = options;
  const job = { ...options, progressed, figure, run, subject, steps: stepsOf(run, language) };

  switch (format) {
    case "png":
      return [await png(`${name}.png`, [await linkedPicture(job)])];
    case "svg":
      return [new File([toSvg(await linkedPicture(job))], `${name}.svg`, { type: "image/svg+xml" })];
    case "strip":
      return [await stripFile(job)];
    case "gif":
      return [await gifFile(job)];
    case "markdown":
      return markdownFiles(job);
  }
}

/** Captures the position and the view that the subject's share link names. */
async function linkedPicture({ figure, run, subject: { link }, steps, language }: Job): Promise<Picture> {
  await run.go(link.destination ?? "last");
  figure.player.chosenView = link.view;

  // Between two steps, the caption describes the latest event instead.
  const narratedStep = run.state.step === undefined ? undefined : steps[run.state.step];
  const step = narratedStep ?? { text: captionAt(run, language) };
  await figure.show({ hasTitle: true, ...(step.text && { step }) });
  return figure.picture();
}

/** Captures one picture for each step. */
async function stepPictures(
  { figure, run, steps, progressed }: Job,
  captioning: (step: Step, index: number) => Captioning,
): Promise<Picture[]> {
  const pictures: Picture[] = [];
  for (const [index, step] of steps.entries()) {
    await run.go(step.destination);
    await figure.show(captioning(step, index));
    pictures.push(figure.picture());
    progressed(pictures.length / steps.length);
  }
  return pictures;
}

/** One image with all steps, one below the other. */
async function stripFile(job: Job): Promise<File> {
  const pictures = await stepPictures(job, (step, index) => ({
    hasTitle: index === 0,
    step,
    number: `${index + 1}/${job.steps.length}`,
  }));
  return png(`${job.name}-steps.png`, pictures);
}

async function gifFile({ figure, steps, name, language, progressed }: Job): Promise<File> {
  const takes = await record(figure, steps, (fraction) => progressed(RECORDING_SHARE * fraction));
  const gif = await toGif(takes, (fraction) => progressed(RECORDING_SHARE + (1 - RECORDING_SHARE) * fraction));
  if (!gif) throw new Error(exportMessages[language].gifTooLarge);
  return new File([gif], `${name}.gif`, { type: "image/gif" });
}

/** The text, and then an image for each step. The captions are in the text, so the images have none. */
async function markdownFiles(job: Job): Promise<File[]> {
  const { run, subject, steps, name, language } = job;
  const imageName = (index: number): string => `${name}-step-${index + 1}.png`;
  const pictures = await stepPictures(job, () => ({ hasTitle: false }));
  const images = await Promise.all(pictures.map((picture, index) => png(imageName(index), [picture])));

  const { lesson } = run.state;
  const content = {
    title: lesson.title[language],
    choices: choicesOf(lesson, language),
    steps: steps.map((step, index) => ({ ...step, image: imageName(index) })),
    url: subject.url,
  };
  const markdown = toMarkdown(content, exportMessages[language]);
  return [new File([markdown], `${name}.md`, { type: "text/markdown" }), ...images];
}

/** Draws the pictures one below the other, as one PNG file. */
async function png(name: string, pictures: Picture[]): Promise<File> {
  const width = Math.max(...pictures.map((picture) => picture.width));
  const height = pictures.reduce((sum, picture) => sum + picture.height, 0);
  const scale = Math.min(SCALE, Math.sqrt(CANVAS_PIXELS_MAX / (width * height)));

  const parts = pictures.map((picture) => rasterize(picture, scale).canvas);
  const context = newCanvas(
    Math.round(width * scale),
    parts.reduce((sum, part) => sum + part.height, 0),
  );
  let top = 0;
  for (const part of parts) {
    context.drawImage(part, 0, top);
    top += part.height;
  }

  const blob = await new Promise<Blob | null>((resolve) => context.canvas.toBlob(resolve));
  if (!blob) throw new Error("the browser cannot encode the picture");
  return new File([blob], name, { type: blob.type });
}
