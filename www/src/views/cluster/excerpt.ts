// A few lines of the application's program below the logs, where the order of processing and committing is the lesson.

import { html, nothing, type TemplateResult } from "lit";

import { fixSpacing } from "../../client-labels.js";
import type { ClientView, Scene } from "../../engine/index.js";
import type { Picture } from "./cluster-view.js";

/** These follow cluster.css.ts. */
const LINE_HEIGHT = 18;
const FRAME_HEIGHT = 52;
const LINES = { min: 4, max: 9 };
/** Lines that only coordinate the experiment. */
const BOOKKEEPING = /^\s*(#|$|reach |wait |use |subscribe|print )/;

/** The only group member that processes records. */
export function application({ clients }: Scene): ClientView | undefined {
  const found = clients.filter(({ processed }) => processed !== undefined);
  return found.length === 1 && found[0]?.group !== undefined ? found[0] : undefined;
}

/** How many lines are drawn. */
function linesOf({ layout, details, program = [] }: Picture): number {
  const room = Math.min(LINES.max, Math.floor((layout.spare - FRAME_HEIGHT) / LINE_HEIGHT));
  return details.includes("program") && program.some((line) => /commit|crash/.test(line)) && room >= LINES.min
    ? room
    : 0;
}

export const excerptHeight = (picture: Picture): number =>
  linesOf(picture) && FRAME_HEIGHT + linesOf(picture) * LINE_HEIGHT;

export function excerpt(picture: Picture): TemplateResult | typeof nothing {
  const { scene, program = [], text, labelOf } = picture;
  const [room, client] = [linesOf(picture), application(scene)];
  if (!client || room === 0) return nothing;
  // What follows a restart repeats what precedes it.
  const restart = program.findIndex((line) => line.startsWith("restart"));
  const lines = program
    .map((line, number) => ({ line, number }))
    .filter(
      ({ line, number }) =>
        (restart < 0 || number <= restart) && (!BOOKKEEPING.test(line) || fillsBlock(program, number)),
    );
  const current = lines.findLastIndex(({ number }) => number <= (client.line ?? -1));
  const first = Math.max(0, Math.min(current - Math.floor(room / 2), lines.length - room));
  return html`<div class="excerpt">
    <p class="note">${fixSpacing(text.codeOf(labelOf(client.name)))}</p>
    ${lines.slice(first, first + room).map(({ line }, at) => html`<pre class=${first + at === current ? "now" : ""}>${line}</pre>`)}
  </div>`;
}

/** Whether this is the first line of a block that has only bookkeeping. Without it, the block would look empty. */
function fillsBlock(program: string[], number: number): boolean {
  const indent = (line = ""): number => line.search(/\S/);
  const head = program[number - 1] ?? "";
  const next = program.slice(number).find((line) => !BOOKKEEPING.test(line));
  return /[:：]$/.test(head) && !BOOKKEEPING.test(head) && indent(next) <= indent(head);
}
