// Turns a page of the site into one HTML file that works offline, in Node or in a browser. site/single-file-page.ts is
// its script, and site/single-file-assets.ts reads the files in it.

import { escape } from "../basics/escape-html.js";
import type { Language } from "../messages/language.js";
import { withoutLinks } from "./optional-links.js";

/** Files of the site: the script without code splitting, and the paths of the files that it can fetch. */
export const SINGLE_FILE_SCRIPT = "single-file.js";
export const SINGLE_FILE_PATHS = "single-file.json";
export const LICENSE_FILES = { notice: "NOTICE.txt", license: "LICENSE.txt", thirdParty: "third-party-licenses.txt" };

const STYLESHEET = /<link rel="stylesheet"[^>]* href="(?:\.\/)?([^"]+)"[^>]*>/g;

/** Reads a file of the site. `path` is a URL relative to the site. */
export type ReadSiteFile = (path: string) => Promise<Uint8Array>;

interface Contents {
  /** Selects among the files that the script can fetch. Default: all. */
  includes?: (path: string) => boolean;
  /** Further files, by path. */
  extra?: Record<string, Iterable<Uint8Array>>;
  /** Whether the script runs before the browser has parsed the files, however large they are. */
  startsEarly?: boolean;
}

async function readText(read: ReadSiteFile, path: string): Promise<string> {
  return new TextDecoder().decode(await read(path));
}

/**
 * A page of the site without its scripts, and with its stylesheets and icon inside it.
 * A user's text must be added afterwards, so that these replacements cannot change it.
 */
export async function sitePage(read: ReadSiteFile, path: string): Promise<string> {
  let markup = withoutLinks(await readText(read, path), "beside")
    .replace(/\s*(<script [^>]*><\/script>|<link rel="modulepreload"[^>]*>)/g, "")
    .replaceAll('"./favicon.svg"', `"${await iconUrl(read)}"`);

  for (const [link, stylesheet = ""] of markup.matchAll(STYLESHEET)) {
    const css = await readText(read, stylesheet);
    markup = markup.replace(link, () => `<style>${css}</style>`);
  }
  return markup;
}

/** embed.html, with `bodyStart` in place of `<body>`. */
export async function embedPage(read: ReadSiteFile, language: Language, title: string, bodyStart: string) {
  return (await sitePage(read, "embed.html"))
    .replace('<html lang="en">', `<html lang="${language}">`)
    .replace(/(?<=<title>).*(?=<\/title>)/, () => escape(title))
    .replace("<body>", () => bodyStart);
}

export const iconUrl = async (read: ReadSiteFile): Promise<string> =>
  `data:image/svg+xml;base64,${(await read("favicon.svg")).toBase64()}`;

/** Adds the site's script to a page, with the files that the script fetches. */
export async function singleFile(read: ReadSiteFile, page: string, contents: Contents = {}): Promise<Blob> {
  const end = page.lastIndexOf("</body>");
  return new Blob([page.slice(0, end), await scriptElements(read, contents), page.slice(end)], {
    type: "text/html",
  });
}

/**
 * A separate script that adds to a page the elements that `singleFile` would embed. It is a classic script, because a
 * page opened from file:// cannot load a module.
 */
export async function sharedScript(read: ReadSiteFile): Promise<string> {
  const markup = JSON.stringify(await (await scriptElements(read, {})).text());
  return `document.body.append(document.createRange().createContextualFragment(${markup}));\n`;
}

/** The script, its files and their licences. */
async function scriptElements(
  read: ReadSiteFile,
  { includes = () => true, extra = {}, startsEarly }: Contents,
): Promise<Blob> {
  const paths = JSON.parse(await readText(read, SINGLE_FILE_PATHS)) as string[];
  const files = await Promise.all([
    ...paths.filter(includes).map(async (path) => fileElement(path, [await read(path)])),
    ...Object.entries(extra).map(([path, chunks]) => fileElement(path, chunks)),
  ]);

  const texts = await Promise.all(Object.values(LICENSE_FILES).map((path) => readText(read, path)));
  const licenses = `<template id="licenses">${escape(texts.join("\n"))}</template>\n`;

  // `<!--` and `</script` would change where the element ends. They occur only in strings and regular expressions.
  const script = (await readText(read, SINGLE_FILE_SCRIPT)).replace(/<(?=!--|\/script)/gi, "\\x3C");
  if (startsEarly) return new Blob([`<script type="module" async>${script}</script>\n`, ...files, licenses]);
  return new Blob([...files, licenses, `<script type="module">${script}</script>\n`]);
}

/** The element that holds a file, gzipped and in base64. It is written in pieces, because a recording can be large. */
async function fileElement(path: string, chunks: Iterable<Uint8Array>): Promise<Blob> {
  const { readable, writable } = new CompressionStream("gzip");
  const write = async (): Promise<void> => {
    const writer = writable.getWriter();
    for (const chunk of chunks) await writer.write(chunk as Uint8Array<ArrayBuffer>);
    await writer.close();
  };

  const [pieces] = await Promise.all([toBase64(readable.getReader()), write()]);
  return new Blob([`<script type="application/gzip" data-path="${path}">`, ...pieces, "</script>\n"]);
}

async function toBase64(reader: ReadableStreamDefaultReader<Uint8Array<ArrayBuffer>>): Promise<BlobPart[]> {
  const pieces: Blob[] = [];
  let rest = new Uint8Array();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const bytes = await new Blob([rest, part.value]).bytes();
    // Only the last piece may end in base64 padding, so the others encode a multiple of three bytes.
    const whole = bytes.length - (bytes.length % 3);
    pieces.push(new Blob([bytes.subarray(0, whole).toBase64()]));
    rest = bytes.slice(whole);
  }
  return [...pieces, rest.toBase64()];
}
