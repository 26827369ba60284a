// Runs in index.html before the page's own script has arrived. It starts a playground's downloads, and shows the
// picture that scripts/prerender.ts has put into the page.

import { requestedExperiment, requestedLanguage } from "../catalog/location.js";
import { readStored, savedWorkKey } from "../dom/storage.js";
import { openingFile } from "../engine/still.js";
import { collectClicks } from "../playground/early-clicks.js";

export interface Preloads {
  playgrounds: string[];
  engine: string;
  chunks: string[];
}

/** Defined in scripts/preload-playground.ts. */
declare const PRELOADS: Preloads;

function showPicture(name: string): void {
  const language = requestedLanguage();
  const template = (part: string) => document.querySelector<HTMLTemplateElement>(`#${name}-${part}`)?.content;
  const content = template(language);
  const styles = template("styles");
  if (!content || !styles || customElements.get("step-playground")) return;

  // A link or saved work opens with another picture.
  const isLink = location.hash !== "" || new URLSearchParams(location.search).has("steplog");
  if (isLink || readStored(savedWorkKey(name))) return;

  document.documentElement.lang = language;
  const picture = Object.assign(document.createElement("div"), { id: "opening" });
  // The sheet is constructed, because a Content-Security-Policy may forbid a <style>, and a file takes a round trip.
  const root = picture.attachShadow({ mode: "closed" });
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(styles.textContent);
  root.adoptedStyleSheets = [sheet];
  root.append(content);

  globalThis.steplogOpening = { picture, clicked: [] };
  collectClicks(root, globalThis.steplogOpening.clicked);
  document.querySelector("main")?.prepend(picture);
}

function addLink(link: Partial<HTMLLinkElement>): void {
  document.head.append(Object.assign(document.createElement("link"), link));
}

const { playgrounds, engine, chunks } = PRELOADS;
const name = requestedExperiment() ?? "";
if (playgrounds.includes(name)) {
  for (const href of [engine, openingFile(name), `experiments/${name}.bin`])
    addLink({ rel: "preload", as: "fetch", crossOrigin: "", href });
  for (const href of chunks) addLink({ rel: "modulepreload", href });
  if (document.readyState !== "loading") showPicture(name);
  else document.addEventListener("readystatechange", () => showPicture(name), { once: true });
}
