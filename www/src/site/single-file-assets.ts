// Reads the site's files from the page itself, where each is gzipped and in base64. A page on file:// cannot fetch others.

const urls = new Map<string, Promise<URL>>();

async function extract(path: string): Promise<URL> {
  const base64 = document.querySelector(`script[data-path="${CSS.escape(path)}"]`)?.textContent;
  if (!base64) throw new Error(`This page does not contain ${path}. It may be truncated.`);
  const { body } = await fetch(`data:;base64,${base64}`);
  const headers = { "Content-Type": path.endsWith(".wasm") ? "application/wasm" : "application/octet-stream" };
  const file = new Response(body?.pipeThrough(new DecompressionStream("gzip")), { headers });
  return new URL(URL.createObjectURL(await file.blob()));
}

globalThis.steplogFiles = {
  locate(path) {
    const url = urls.get(path) ?? extract(path);
    urls.set(path, url);
    return url;
  },
  ...(document.querySelector("step-index") && { landingPage: new URL("?", location.href).href.slice(0, -1) }),
};
