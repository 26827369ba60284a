// Fills the book's HTML with what the engine computes: each lab's opening picture, and the value of each fact.
// The landing page gets the playground's picture. Readers without script, and printed pages, also get each lesson's
// narration and last picture.
/// <reference types="vite/client" />
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import { type Plugin, createServer } from "vite";

import { messageOf } from "../src/messages/error-message.js";
import { escape } from "../src/basics/escape-html.js";
import { DEFAULT_PLAYGROUND } from "../src/run/attributes.js";
import { type Language, languageOfTag } from "../src/messages/language.js";
import { type StoredOpening, openingFile } from "../src/engine/still.js";
import type { StaticLab } from "../src/site/static-lab.js";
import { LESSON_CHUNKS } from "./chunks.js";
import { root } from "./root.mjs";

type Renderer = typeof import("../src/site/static-lab.js");
type Attributes = Record<string, string>;

/** Where a lab is in the book. */
interface Place {
  language: Language;
  /** The relative path from the page to the site's top directory. */
  top: string;
  /** Whether this is the first lab of its page that is not hidden. */
  isFirst: boolean;
}

const STYLESHEET = "step-lab.css";

/** Node cannot fetch a file. wasm-bindgen's `init` accepts the bytes in place of the URL. */
const wasmAsBytes: Plugin = {
  name: "wasm-as-bytes",
  enforce: "pre",
  load(id) {
    if (!id.endsWith(".wasm?url")) return undefined;
    const file = JSON.stringify(id.replace(/\?url$/, ""));
    return `import { readFileSync } from "node:fs"; export default readFileSync(${file});`;
  },
};

/** A lab within this much HTML from the start of the text is in view on arrival. */
const FIRST_SCREEN_CHARACTERS = 1700;

/** `site` is the built site, with the book in its `book` directory. */
export async function prerender(site: string): Promise<void> {
  const vite = await createServer({
    root: join(root, "www"),
    logLevel: "warn",
    plugins: [wasmAsBytes],
    server: { middlewareMode: true, ws: false, watch: null },
    optimizeDeps: { noDiscovery: true },
  });

  try {
    // The engine reads the Java class library through these functions.
    const urlOf = (path: string): URL => pathToFileURL(join(site, path));
    globalThis.steplogFiles = {
      locate: async (path) => urlOf(path),
      read: (path) => new Response(readFileSync(urlOf(path))),
    };

    const renderer = (await vite.ssrLoadModule("/src/site/static-lab.ts")) as Renderer;
    writeFileSync(join(site, STYLESHEET), renderer.stylesheet);
    addPlayground(site, renderer);

    const book = new Book(site, renderer);
    for (const language of ["en", "zh"] as const) {
      const directory = join(site, "book", language);
      for (const page of readdirSync(directory, { recursive: true, encoding: "utf8" }))
        if (page.endsWith(".html")) await book.fill(join(directory, page), language);
    }
  } finally {
    await vite.close();
  }
}

/** Adds the playground's picture to the landing page, as templates. src/site/preload.ts shows it. */
function addPlayground(site: string, renderer: Renderer): void {
  const page = join(site, "index.html");
  const opening = join(site, openingFile(DEFAULT_PLAYGROUND));
  const stored = JSON.parse(gunzipSync(readFileSync(opening)).toString()) as StoredOpening;
  const templates = Object.entries({
    styles: escape(renderer.playgroundStylesheet),
    en: renderer.staticPlayground(stored, "en"),

    zh: renderer.staticPlayground(stored, "zh"),
  }).map(([part, content]) => `<template data-beside id="${DEFAULT_PLAYGROUND}-${part}">${content}</template>`);

  writeFileSync(
    page,
    readFileSync(page, "utf8").replace("</body>", () => `${templates.join("")}</body>`),
  );
}

class Book {
  readonly #site: string;
  readonly #renderer: Renderer;
  readonly #facts: InstanceType<Renderer["Facts"]>;
  /** The rendered labs, by their attributes. One run serves every page in both languages. */
  readonly #labs = new Map<string, Record<Language, StaticLab>>();
  /** The script files that a lesson needs. Preloading them saves two round trips. */
  readonly #chunks: string[];

  constructor(site: string, renderer: Renderer) {
    this.#site = site;
    this.#renderer = renderer;
    this.#facts = new renderer.Facts();
    this.#chunks = readdirSync(site).filter((file) => LESSON_CHUNKS.test(file));
  }

  async fill(file: string, language: Language): Promise<void> {
    const top = relative(dirname(file), this.#site);
    let page = readFileSync(file, "utf8");

    try {
      page = await replaceElements(page, "step-fact", (attributes) => this.#fact(attributes, language));
      page = await this.#fillLabs(page, language, top);
    } catch (error) {
      throw new Error(`${relative(this.#site, file)}: ${messageOf(error)}`, { cause: error });
    }

    if (page.includes("</step-lab>")) page = page.replace("</head>", `${this.#preloads(page, top)}</head>`);
    writeFileSync(file, page);
  }

  #fillLabs(page: string, language: Language, top: string): Promise<string> {
    let hasVisibleLab = false;
    return replaceElements(page, "step-lab", async (attributes, children, startTag) => {
      const isFirst = !hasVisibleLab && !("hidden" in attributes);
      if (isFirst) hasVisibleLab = true;
      return `${startTag}${await this.#lab(attributes, children, { language, top, isFirst })}</step-lab>`;
    });
  }

  /** The tags that preload what a page's labs need. The first lab's storyboards are included if it is in view. */
  #preloads(page: string, top: string): string {
    const preloads = [
      `<link rel="preload" as="style" href="${top}/${STYLESHEET}">`,
      // This one styles nothing. site/book/printed-labs.ts reads its rules.
      `<link rel="stylesheet" media="not all" id="picture-styles" href="${top}/${STYLESHEET}">`,
      ...this.#chunks.map((chunk) => `<link rel="modulepreload" href="${top}/${chunk}">`),
    ];

    const first = /<step-lab (?!hidden)[^>]*experiment="([^"]+)"/.exec(page);
    const storyboards = `storyboards/${first?.[1]}.bin`;
    const isInView = first && first.index - page.indexOf("<main") < FIRST_SCREEN_CHARACTERS;
    if (isInView && existsSync(join(this.#site, storyboards)))
      preloads.push(`<link rel="preload" as="fetch" crossorigin href="${top}/${storyboards}">`);
    return preloads.join("");
  }

  #compiled(experiment: string): Uint8Array {
    return readFileSync(join(this.#site, `experiments/${experiment}.bin`));
  }

  #storyboards(experiment: string): string | undefined {
    const file = join(this.#site, `storyboards/${experiment}.bin`);
    return existsSync(file) ? gunzipSync(readFileSync(file)).toString() : undefined;
  }

  async #fact({ experiment = "", name = "", lang }: Attributes, language: Language): Promise<string> {
    const source = {
      name: experiment,
      key: experiment,
      written: { experiment },
      load: async () => this.#compiled(experiment),
    };
    const figure = (await this.#facts.figure(source, name, "en"))[languageOfTag(lang || language)];
    return `<span data-fact="${experiment}/${name}">${escape(figure)}</span>`;
  }

  /** Renders the content of a `<step-lab>`. A playground, or a lab with its own file, keeps its children. */
  async #lab(attributes: Attributes, children: string, { language, top, isFirst }: Place): Promise<string> {
    const { experiment, lang, mode, theme } = attributes;
    if (!experiment || mode === "playground") return children;

    const key = JSON.stringify(attributes);
    const rendered =
      this.#labs.get(key) ??
      (await this.#renderer.staticLab(this.#compiled(experiment), this.#storyboards(experiment), attributes));
    this.#labs.set(key, rendered);

    const { opening, narration, end } = rendered[languageOfTag(lang || language)];

    // The shadow root is closed, so that a script that searches the lab finds only the live picture.
    const shadow = (content: string): string =>
      `<template shadowrootmode="closed"><link rel="stylesheet" href="${top}/${STYLESHEET}">${content}</template>`;

    const host = (content: string): string =>
      `<div class="picture" inert${theme ? ` theme="${theme}"` : ""}>${content}</div>`;
    const picture = (content: string): string => host(shadow(content));

    // Parsing every picture would delay the first lab. With script, <noscript> is plain text; see site/book/labs.ts.
    const first = isFirst ? picture(opening) : host(`<noscript>${picture(opening)}</noscript>`);
    return `${first}<noscript>${narration}${picture(end)}${children}</noscript>`;
  }
}

/** Replaces each `name` element of a page. These elements do not nest, and parse5 quotes every attribute with `"`. */
async function replaceElements(
  page: string,
  name: string,
  replacement: (attributes: Attributes, children: string, startTag: string) => Promise<string>,
): Promise<string> {
  const element = new RegExp(`(<${name}\\s[^>]*>)(.*?)</${name}>`, "gs");
  const replacements: string[] = [];
  for (const [, startTag = "", children = ""] of page.matchAll(element)) {
    const attributes = [...startTag.matchAll(/([\w-]+)="([^"]*)"/g)].map(([, key, value]) => [key, value]);
    replacements.push(await replacement(Object.fromEntries(attributes) as Attributes, children, startTag));
  }
  return page.replace(element, () => replacements.shift() ?? "");
}
