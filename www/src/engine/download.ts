// How much of the engine has arrived. All labs of a page share one download.

/** The engine's decompressed size, from vite.config.ts. Content-Length does not help: it counts compressed bytes. */
declare const ENGINE_BYTES: number;

/** Each change repaints the page, which delays the download on a slow device. */
const PERCENT_STEP = 5;

class Download extends EventTarget {
  /** Each change dispatches `progress`. */
  percent = 0;

  /** Counts the bytes of the decompressed module that pass through it. */
  meter(): TransformStream<Uint8Array, Uint8Array> {
    let bytes = 0;
    return new TransformStream({
      transform: (part, output) => {
        output.enqueue(part);
        bytes += part.length;

        const percent = Math.min(100, PERCENT_STEP * Math.floor((100 * bytes) / ENGINE_BYTES / PERCENT_STEP));
        if (percent === this.percent) return;
        this.percent = percent;
        this.dispatchEvent(new Event("progress"));
      },
    });
  }
}

export const engineDownload = new Download();
