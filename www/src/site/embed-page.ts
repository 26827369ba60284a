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
/** The error that the parent gets for a lab with `src`. The real one could quote a file that it may not read. */
const FILE_ERROR = { message: "The file in src cannot be shown. The frame says why." };

keepLabToken();
const query = new URLSearchParams(location.search);

const lab = document.createElement("step-lab");
for (const name of LAB_ATTRIBUTES) {
  const value = query.get(name);
  if (value !== null) lab.setAttribute(name, value);
}
for (const type of EVENTS)
  lab.addEventListener(type, (event) => {
    const detail = type === "step-error" && query.get("src") ? FILE_ERROR : (event as CustomEvent<object>).detail;
    parent.postMessage({ source: "steplog", type, detail }, "*");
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
