// Reads the site's files from the page itself, where each is gzipped and in base64. It fetches nothing, not even a
// data: or blob: URL, which `connect-src 'self'` forbids.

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
    const gzipped = new Blob([Uint8Array.fromBase64(base64)]);
    return new Response(gzipped.stream().pipeThrough(new DecompressionStream("gzip")));
  },
  ...(document.querySelector("step-index") && { landingPage: pageUrl() }),
};
