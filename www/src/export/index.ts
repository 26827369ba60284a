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
  const player: Player = new Player(
    run,
    () => undefined,
    () => player.view,
  );
  const figure = Object.assign(new StepFigure(), { player, language, inert: true });
  const style = getComputedStyle(theme);
  for (const property of THEME_PROPERTIES) figure.style.setProperty(property, style.getPropertyValue(property));
  return document.body.appendChild(figure);
}

async function write(figure: StepFigure, run: Run, { link, url }: Subject, options: Options): Promise<File[]> {
  const { format, name, language, progressed = (): void => undefined } = options;
  const text = exportMessages[language];
  const steps = stepsOf(run, language);

  // Captures one picture for each step.
  const stills = async (captioning: (step: Step, index: number) => Captioning): Promise<Picture[]> => {
    const pictures: Picture[] = [];
    for (const [index, step] of steps.entries()) {
      await run.go(step.destination);
      await figure.show(captioning(step, index));
      pictures.push(figure.picture());
      progressed(pictures.length / steps.length);
    }
    return pictures;
  };

  switch (format) {
    case "png":
    case "svg": {
      await run.go(link.destination ?? "last");
      figure.player.chosenView = link.view;
      // Between two steps, the caption describes the latest event instead.
      const narratedStep = run.state.step === undefined ? undefined : steps[run.state.step];
      const step = narratedStep ?? { text: captionAt(run, language) };
      await figure.show({ hasTitle: true, ...(step.text && { step }) });
      const picture = figure.picture();
      if (format === "png") return [await png(`${name}.png`, [picture])];
      return [new File([toSvg(picture)], `${name}.svg`, { type: "image/svg+xml" })];
    }
    case "strip": {
      const pictures = await stills((step, index) => ({
        hasTitle: index === 0,
        step,
        number: `${index + 1}/${steps.length}`,
      }));
      return [await png(`${name}-steps.png`, pictures)];
    }
    case "gif": {
      // Recording counts as the first 30% of the progress, and encoding as the rest.
      const takes = await record(figure, steps, (fraction) => progressed(0.3 * fraction));
      const gif = await toGif(takes, (fraction) => progressed(0.3 + 0.7 * fraction));
      if (!gif) throw new Error(text.gifTooLarge);
      return [new File([gif], `${name}.gif`, { type: "image/gif" })];
    }
    case "markdown": {
      const imageOf = (index: number): string => `${name}-step-${index + 1}.png`;
      const pictures = await stills(() => ({ hasTitle: false }));
      const images = await Promise.all(pictures.map((picture, index) => png(imageOf(index), [picture])));
      const { lesson } = run.state;
      const illustrated = steps.map((step, index) => ({ ...step, image: imageOf(index) }));
      const content = { title: lesson.title[language], choices: choicesOf(lesson, language), steps: illustrated, url };
      return [new File([toMarkdown(content, text)], `${name}.md`, { type: "text/markdown" }), ...images];
    }
  }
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
