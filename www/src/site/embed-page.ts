// embed.html: one lab, configured by the query, whose events go to the parent window.
// With `live`, it shows the cluster of `steplog lab --listen` instead.

import "../elements/step-lab.js";
import { loadChunk } from "../engine/load.js";
import { keepLabToken } from "../lab/lab-token.js";
import { messageOf } from "../messages/error-message.js";
import { languageOf } from "../messages/language.js";
import { LAB_ATTRIBUTES } from "../run/attributes.js";
import { watchFile } from "./watch-file.js";

const EVENTS = ["step-ready", "step-change", "step-answer", "step-error"];
/** Replaces an error that could quote the reader's saved work, or a file that the parent may not read. */
const HIDDEN_ERROR = { message: "The lab cannot be shown. The frame says why." };

function hasParentOfSameOrigin(): boolean {
  try {
    return parent.origin === origin;
  } catch {
    // The browser refuses to read a window of another origin.
    return false;
  }
}

/**
 * What the parent gets of an event. Any site can frame this page, and only this origin may read the reader's work, which
 * a status has in its `link`.
 */
function postedDetail({ type, detail }: CustomEvent<{ link?: string }>): object {
  const isTrusted = hasParentOfSameOrigin();
  if (type === "step-error") return isTrusted && !query.get("src") ? detail : HIDDEN_ERROR;

  const posted = { ...detail };
  if (!isTrusted) delete posted.link;
  return posted;
}

keepLabToken();
const query = new URLSearchParams(location.search);

const lab = document.createElement("step-lab");
for (const name of LAB_ATTRIBUTES) {
  const value = query.get(name);
  if (value !== null) lab.setAttribute(name, value);
}
for (const type of EVENTS)
  lab.addEventListener(type, (event) => {
    parent.postMessage({ source: "steplog", type, detail: postedDetail(event as CustomEvent<object>) }, "*");
  });

document.documentElement.lang = query.get("lang") || "en";
if (query.has("live"))
  loadChunk(import("../live/step-live.js")).then(
    ({ showRecording }) => showRecording("live"),
    (error: unknown) => document.body.append(messageOf(error, languageOf(document.body))),
  );
else document.body.append(lab);

const src = query.get("src");
if (src && query.has("watch")) {
  lab.setAttribute("data-file-name", query.get("watch") || src);
  void watchFile(lab, src);
}
