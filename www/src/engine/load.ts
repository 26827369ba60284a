// Loads files and scripts from a host that may be misconfigured. An error names the URL and the cause.

import { LocalizedError, messageOf } from "../messages/error-message.js";
import { loadMessages } from "../messages/load.js";
import { isGzip } from "./gzip.js";
import { nextTask } from "./scheduler.js";

const HTML_START = /^\s*<(!doctype|!--|\?xml|html|head|body|meta|title|script)/i;
const SNIFFED_BYTES = 1024;
const TASK_BYTES = 2 ** 19;

/** Rejects unless the server sends the file. Many hosts respond to an unknown path with a page and status 200. */
export async function fetchFile(url: URL): Promise<Response> {
  const response = await fetch(url).catch((error: unknown) => {
    throw new Error(`${url.href}: ${messageOf(error)}`, { cause: error });
  });
  if (!response.ok) throw new Error(`${url.href}: ${response.status} ${response.statusText}`);
  if (await isHtml(response)) throw new LocalizedError((language) => loadMessages[language].html(url.href));
  return response;
}

/** Reads the start of a copy of the response. The body itself stays unread, so wasm still streams. */
async function firstBytes(response: Response): Promise<Uint8Array | undefined> {
  const reader = response.clone().body?.getReader();
  // A body that breaks off is reported by the code that reads it.
  const first = await reader?.read().catch(() => undefined);
  reader?.cancel().catch(() => undefined);
  return first?.value?.subarray(0, SNIFFED_BYTES);
}

/** Recognizes HTML by the content, since a host may derive Content-Type from the URL. */
const isHtml = async (response: Response): Promise<boolean> =>
  HTML_START.test(new TextDecoder().decode(await firstBytes(response)));

/**
 * Spreads a stream over several tasks. A cached file arrives at once, and the browser would decompress it in one task.
 */
function inTasks(): TransformStream<Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>> {
  return new TransformStream({
    async transform(part, output) {
      for (let start = 0; start < part.length; start += TASK_BYTES) {
        if (start > 0) await nextTask();
        output.enqueue(part.subarray(start, start + TASK_BYTES));
      }
    },
  });
}

/** The body of a file that is stored gzipped. A host may have decompressed it on the way. */
export async function decompressed(response: Response): Promise<ReadableStream | null | undefined> {
  return isGzip(await firstBytes(response))
    ? response.body?.pipeThrough(inTasks()).pipeThrough(new DecompressionStream("gzip"))
    : response.body;
}

/** The default export of a module that wasm-bindgen has written. */
export type InitWasm = (options: { module_or_path: Response | string }) => Promise<unknown>;

/** Instantiates a wasm module from `response`, or else from `url`. The decompressed module passes through `meter`. */
export async function initWasm(init: InitWasm, url: URL, response?: Response, meter?: TransformStream): Promise<void> {
  const headers = { "Content-Type": "application/wasm" };
  const body = await decompressed(response ?? (await fetchFile(url)));
  const module = new Response(meter ? body?.pipeThrough(meter) : body, { headers });
  await init({ module_or_path: module }).catch((error: unknown) => {
    throw new LocalizedError((language) => loadMessages[language].wasm(url.href, messageOf(error)), { cause: error });
  });
}

/**
 * Wrap every `import()` in this. A failed import does not say why, so the script is fetched again to find out.
 * Only the bundler knows its URL, but the errors of Chromium, Firefox and webpack quote it.
 */
export async function loadChunk<Module>(importing: Promise<Module>): Promise<Module> {
  try {
    return await importing;
  } catch (error) {
    const url = /https?:\/\/[^\s)]+/.exec(messageOf(error))?.[0];
    if (url) await fetchFile(new URL(url));
    throw new LocalizedError((language) => loadMessages[language].script(messageOf(error)), { cause: error });
  }
}
