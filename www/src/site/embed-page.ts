// embed.html: one lab, configured by the query, whose events go to the parent window.

import "../lab/step-lab.js";

const ATTRIBUTES = ["experiment", "src", "seed", "knobs", "step", "view", "theme", "autoplay"];
const EVENTS = ["step-ready", "step-change", "step-answer", "step-error"];
/** An error can quote the file, which the parent's origin may have no right to read. */
const FILE_ERROR = { message: "The file in src cannot be shown. The frame says why." };

const query = new URLSearchParams(location.search);
const lab = document.createElement("step-lab");
for (const name of ATTRIBUTES) {
  const value = query.get(name);
  if (value !== null) lab.setAttribute(name, value);
}
for (const type of EVENTS)
  lab.addEventListener(type, (event) => {
    const detail = type === "step-error" && query.get("src") ? FILE_ERROR : (event as CustomEvent<object>).detail;
    parent.postMessage({ source: "steplog", type, detail }, "*");
  });
document.documentElement.lang = query.get("lang") || "en";
document.body.append(lab);
