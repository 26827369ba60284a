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
  readonly #indices = new Map<number, number>();

  constructor(takes: Take[]) {
    const SCALE = 0.5;
    const samples = takes.map(({ picture, motion }) => {
      const context = rasterize({ ...picture, marks: [...picture.marks, ...(motion[0] ?? [])] }, SCALE);
      return pixelsOf(context);
    });

    const all = new Uint32Array(samples.reduce((sum, { length }) => sum + length, 0));
    let offset = 0;
    for (const sample of samples) {
      all.set(sample, offset);
      offset += sample.length;
    }
    // The second argument is the number of colours, which leaves the index `TRANSPARENT` free.
    this.#colors = quantize(new Uint8Array(all.buffer), TRANSPARENT);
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
  let writer: GifWriter | undefined;
  let previous: Uint32Array | undefined;

  for (const [index, { picture, motion, ms }] of takes.entries()) {
    const context = rasterize({ ...picture, height: frameHeight }, scale);
    const { canvas } = context;
    const still = context.getImageData(0, 0, canvas.width, canvas.height);
    writer ??= new GifWriter(buffer, canvas.width, canvas.height, { loop: 0, palette: palette.entries });

    const count = Math.max(1, Math.round(motion.length / everyFrame));
    for (let frame = 0; frame < count; frame++) {
      context.putImageData(still, 0, 0);

      // The kept frames divide the take into equal parts, and each shows the motion in the middle of its part.
      const motionIndex = Math.floor(((frame + 0.5) * motion.length) / count);
      paint(context, motion[motionIndex] ?? [], scale);

      const pixels = pixelsOf(context);
      const { x, y, width, height, indices } = changes(previous, pixels, canvas.width, palette);
      // A GIF counts its delays in hundredths of a second.
      const options = { delay: Math.max(2, Math.round(ms / count / 10)), transparent: TRANSPARENT, disposal: KEEP };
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

/** A rectangle of a frame, with the palette index of each pixel, row by row. */
interface Patch {
  x: number;
  y: number;
  width: number;
  height: number;
  indices: Uint8Array;
}

/**
 * The smallest rectangle around the pixels that have changed. Unchanged pixels in it are transparent, and it has at
 * least one pixel. `stride` is the number of pixels in a row of the frame.
 */
function changes(before: Uint32Array | undefined, after: Uint32Array, stride: number, palette: Palette): Patch {
  // The bounds start inverted, so that the first changed pixel sets all four. `at` is the index of the pixel (x, y).
  const rows = after.length / stride;
  let left = stride - 1;
  let top = rows - 1;
  let right = 0;
  let bottom = 0;
  for (let y = 0, at = 0; y < rows; y++)
    for (let x = 0; x < stride; x++, at++) {
      if (before?.[at] === after[at]) continue;
      left = Math.min(left, x);
      right = Math.max(right, x);
      top = Math.min(top, y);
      bottom = y;
    }

  // If no pixel has changed, the bounds are still inverted. The patch is then one transparent pixel.
  const width = Math.max(1, right - left + 1);
  const height = Math.max(1, bottom - top + 1);
  const indices = new Uint8Array(width * height);
  for (let y = 0; y < height; y++)
    for (let x = 0, at = (top + y) * stride + left; x < width; x++, at++)
      indices[y * width + x] = before?.[at] === after[at] ? TRANSPARENT : palette.indexOf(after[at] ?? 0);
  return { x: left, y: top, width, height, indices };
}
