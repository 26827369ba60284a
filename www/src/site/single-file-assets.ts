// Reads the site's files from the page itself, where each is gzipped and in base64. It fetches nothing, not even a
// data: or blob: URL, which `connect-src 'self'` forbids.

/** Base64 is decoded in pieces of this length, which must be a multiple of four. */
const CHARACTERS_PER_PIECE = 4 << 20;

function decode(base64: string): Blob {
  const pieces = [];
  for (let at = 0; at < base64.length; at += CHARACTERS_PER_PIECE) {
    const text = atob(base64.slice(at, at + CHARACTERS_PER_PIECE));
    const bytes = new Uint8Array(text.length);
    for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index);
    pieces.push(bytes);
  }
  return new Blob(pieces);
}

/** Resolves once the page is parsed. A report's script comes before its files, and so can run earlier. */
const parsed = new Promise((resolve) => {
  if (document.readyState === "loading") document.addEventListener("readystatechange", resolve);
  else resolve(undefined);
});

/** This page's URL without its query and fragment. */
const pageUrl = (): string => new URL("?", location.href).href.slice(0, -1);

globalThis.steplogFiles = {
  locate: async (path) => new URL(`#${path}`, document.baseURI),
  async read(path) {
    await parsed;
    const base64 = document.querySelector(`script[data-path="${CSS.escape(path)}"]`)?.textContent;
    if (!base64) throw new Error(`This page does not contain ${path}. It may be truncated.`);
    return new Response(decode(base64).stream().pipeThrough(new DecompressionStream("gzip")));
  },
  ...(document.querySelector("step-index") && { landingPage: pageUrl() }),
};
