// Encodes an animation as a GIF. Each frame has only the rectangle that changes.
//
// The animation is a list of takes. A take is a still picture, with the marks that move on it in each of its frames
// (`motion`), and its duration.

import { nearestColorIndex, quantize } from "gifenc";
import { GifWriter } from "omggif";

import { nextTask } from "../engine/scheduler.js";
import type { Take } from "./animation.js";
import { paint, rasterize } from "./picture.js";

const BYTES_MAX = 2_000_000;
/**
 * The qualities, which are tried in order until the file is small enough. Motion is given up before sharpness.
 * `everyFrame: 2` keeps every second frame of a take, and `Infinity` keeps only one frame.
 */
const QUALITIES = [
  { scale: 2, everyFrame: 1 },
  { scale: 2, everyFrame: 2 },
  { scale: 2, everyFrame: Infinity },
  { scale: 1.5, everyFrame: Infinity },
  { scale: 1, everyFrame: Infinity },
];
/** The palette index that stands for a transparent pixel. It is the last, and the colours take those below it. */
const TRANSPARENT = 255;
/** The disposal method that leaves a frame under the next one. */
const KEEP = 1;
/** The number of colours in the palette, which leaves the index `TRANSPARENT` free. */
const COLOR_COUNT = TRANSPARENT;
/** The palette's colours are chosen from pictures at this scale. */
const PALETTE_SCALE = 0.5;
/** A GIF counts its delays in hundredths of a second. */
const DELAY_UNIT_MS = 10;
const DELAY_UNITS_MIN = 2;
/** The loop count with which a GIF repeats without end. */
const LOOP_FOREVER = 0;

type Quality = (typeof QUALITIES)[number];

/** Encodes the takes. The result is undefined if the file cannot be made small enough. */
export async function toGif(
  takes: Take[],
  progressed: (fraction: number) => void,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  const palette = new Palette(takes);
  for (const quality of QUALITIES) {
    const bytes = await encode(takes, palette, quality, progressed);
    if (bytes) return bytes;
  }
  return undefined;
}

/** One palette serves all frames. With several, a background that is drawn again would change its shade. */
class Palette {
  readonly #colors: ReturnType<typeof quantize>;
  /** Caches the results of `indexOf`, by pixel. */
  readonly #indices = new Map<number, number>();

  /** Chooses the colours from the first frame of each take. */
  constructor(takes: Take[]) {
    const firstFrames = takes.map(({ picture, motion }) => {
      const context = rasterize({ ...picture, marks: [...picture.marks, ...(motion[0] ?? [])] }, PALETTE_SCALE);
      return pixelsOf(context);
    });
    this.#colors = quantize(new Uint8Array(concatenate(firstFrames).buffer), COLOR_COUNT);
  }

  /** The palette's colours, each as 0xRRGGBB. */
  get entries(): number[] {
    return Array.from({ length: TRANSPARENT + 1 }, (_, index) => {
      const [red, green, blue] = this.#colors[index] ?? [0, 0, 0];
      return (red << 16) | (green << 8) | blue;
    });
  }

  /** The index of the nearest colour. `pixel` is from a canvas, so its lowest byte is red. */
  indexOf(pixel: number): number {
    let index = this.#indices.get(pixel);
    if (index === undefined) {
      index = nearestColorIndex(this.#colors, [pixel & 0xff, (pixel >> 8) & 0xff, (pixel >> 16) & 0xff]);
      this.#indices.set(pixel, index);
    }
    return index;
  }
}

function concatenate(arrays: Uint32Array[]): Uint32Array<ArrayBuffer> {
  const all = new Uint32Array(arrays.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const array of arrays) {
    all.set(array, offset);
    offset += array.length;
  }
  return all;
}

function pixelsOf(context: CanvasRenderingContext2D): Uint32Array {
  return new Uint32Array(context.getImageData(0, 0, context.canvas.width, context.canvas.height).data.buffer);
}

/** Encodes the takes at one quality. The result is undefined if the file would exceed `BYTES_MAX`. */
async function encode(
  takes: Take[],
  palette: Palette,
  { scale, everyFrame }: Quality,
  progressed: (fraction: number) => void,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  // A typed array ignores writes past its end, so an overflow is harmless. It is detected after each frame.
  const buffer = new Uint8Array(BYTES_MAX);
  const frameHeight = Math.max(...takes.map(({ picture }) => picture.height));
  // The writer needs the frames' size in pixels, so it is created with the first canvas.
  let writer: GifWriter | undefined;
  let previous: Uint32Array | undefined;

  for (const [index, { picture, motion, ms }] of takes.entries()) {
    const context = rasterize({ ...picture, height: frameHeight }, scale);
    const { canvas } = context;
    const still = context.getImageData(0, 0, canvas.width, canvas.height);
    writer ??= new GifWriter(buffer, canvas.width, canvas.height, { loop: LOOP_FOREVER, palette: palette.entries });

    const frameCount = Math.max(1, Math.round(motion.length / everyFrame));
    const delay = Math.max(DELAY_UNITS_MIN, Math.round(ms / frameCount / DELAY_UNIT_MS));
    for (let frame = 0; frame < frameCount; frame++) {
      context.putImageData(still, 0, 0);

      // The kept frames divide the take into equal parts, and each shows the motion in the middle of its part.
      const motionIndex = Math.floor(((frame + 0.5) * motion.length) / frameCount);
      paint(context, motion[motionIndex] ?? [], scale);

      const pixels = pixelsOf(context);
      const { x, y, width, height, indices } = patchBetween(previous, pixels, canvas.width, palette);
      const options = { delay, transparent: TRANSPARENT, disposal: KEEP };
      const bytesWritten = writer.addFrame(x, y, width, height, indices as unknown as number[], options);
      // The file's end needs one more byte.
      if (bytesWritten >= BYTES_MAX - 1) return undefined;

      previous = pixels;
      await nextTask();
    }
    progressed((index + 1) / takes.length);
  }
  return writer && buffer.slice(0, writer.end());
}

/** A rectangle of a frame, in pixels. */
interface Rectangle {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** A rectangle with the palette index of each of its pixels, row by row. */
interface Patch extends Rectangle {
  indices: Uint8Array;
}

/**
 * The patch that turns the frame `before` into `after`. Unchanged pixels in it are transparent. The first frame has no
 * `before`, so all of its pixels count as changed. `stride` is the number of pixels in a row of the frame.
 */
function patchBetween(before: Uint32Array | undefined, after: Uint32Array, stride: number, palette: Palette): Patch {
  const { x, y, width, height } = changedRectangle(before, after, stride);
  const indices = new Uint8Array(width * height);
  for (let row = 0; row < height; row++) {
    for (let column = 0; column < width; column++) {
      const inFrame = (y + row) * stride + x + column;
      const isUnchanged = before?.[inFrame] === after[inFrame];
      indices[row * width + column] = isUnchanged ? TRANSPARENT : palette.indexOf(after[inFrame] ?? 0);
    }
  }
  return { x, y, width, height, indices };
}

/** The smallest rectangle around the pixels that have changed. If none has, it is the frame's last pixel. */
function changedRectangle(before: Uint32Array | undefined, after: Uint32Array, stride: number): Rectangle {
  // The bounds start inverted, so that the first changed pixel sets all four.
  const rows = after.length / stride;
  let left = stride - 1;
  let top = rows - 1;
  let right = 0;
  let bottom = 0;
  for (let y = 0; y < rows; y++) {
    for (let x = 0; x < stride; x++) {
      const inFrame = y * stride + x;
      if (before?.[inFrame] === after[inFrame]) continue;
      left = Math.min(left, x);
      right = Math.max(right, x);
      top = Math.min(top, y);
      bottom = y;
    }
  }
  return { x: left, y: top, width: Math.max(1, right - left + 1), height: Math.max(1, bottom - top + 1) };
}
