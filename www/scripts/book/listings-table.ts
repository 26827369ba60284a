// The output listings as an HTML table. It has no blank lines, so Markdown leaves it alone.
import { escape } from "../../src/basics/escape-html.js";
import type { Language } from "../../src/messages/language.js";
import type { Compared } from "./listings.js";

/** The most characters of a short cell. On a phone, a row with a longer cell shows its cells one below the other. */
const SHORT_CELL_MAX = 14;

const COLUMNS = ["steplog", "Kafka 4.3.0"];

const LABELS = {
  en: { figure: "Figure", experiment: "Experiment: ", recording: "Kafka's recording: " },
  zh: { figure: "输出项", experiment: "实验：", recording: "Kafka 实测记录：" },
};

export function listingsTable(listings: Compared[], language: Language): string {
  const header = [LABELS[language].figure, ...COLUMNS].map((label) => `<th scope="col">${label}</th>`).join("");
  const bodies = listings.flatMap((listing) => body(listing, language));
  return ['<table class="listings">', `<thead><tr>${header}</tr></thead>`, ...bodies, "</table>\n"].join("\n");
}

function body({ id, title, experiment, tool, recordings, rows, note }: Compared, language: Language): string[] {
  const labels = LABELS[language];
  return [
    `<tbody id="${id}">`,
    `<tr class="listing"><th colspan="3" scope="rowgroup">${escape(title[language])}`,
    `<small>${labels.experiment}<a href="experiments/${experiment}.html">${experiment}</a></small>`,
    ...(tool ? [`<small><code>${escape(tool.command)}</code></small>`] : []),
    `<small>${labels.recording}${recordings.join(", ")}</small></th></tr>`,
    ...rows.map(row),
    ...(note ? [`<tr class="note"><td colspan="3">${escape(note[language])}</td></tr>`] : []),
    "</tbody>",
  ];
}

function row({ name, ours, kafka }: Compared["rows"][number]): string {
  const isLong = [ours, kafka].some((text) => [...text].length > SHORT_CELL_MAX);
  const classes = [];
  if (isLong) classes.push("long");
  if (ours !== kafka) classes.push("differs");

  const cells = [ours, kafka].map(
    (text, index) => `<td data-label="${COLUMNS[index]}"><samp>${escape(text).replaceAll("\n", "<br>")}</samp></td>`,
  );
  return `<tr class="${classes.join(" ")}"><th scope="row">${escape(name)}</th>${cells.join("")}</tr>`;
}
