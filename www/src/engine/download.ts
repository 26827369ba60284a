// How much of the engine has arrived. All labs of a page share one download.

/** Defined in vite.config.ts. Content-Length does not help, because it counts compressed bytes. */
declare const ENGINE_BYTES: number;

/** Each change repaints the page, which delays the download on a slow device. */
const PERCENT_STEP = 5;

class Download extends EventTarget {
  /** Each change dispatches `progress`. */
  percent = 0;

  /** Reads a copy of the body. The code that reads the original reports a failure. */
  async follow(response: Response): Promise<void> {
    const reader = response.clone().body?.getReader();
    for (let bytes = 0; ;) {
      const part = await reader?.read().catch(() => undefined);
      if (!part?.value) return;
      bytes += part.value.length;
      const percent = Math.min(100, PERCENT_STEP * Math.floor((100 * bytes) / ENGINE_BYTES / PERCENT_STEP));
      if (percent === this.percent) continue;
      this.percent = percent;
      this.dispatchEvent(new Event("progress"));
    }
  }
}

export const engineDownload = new Download();
