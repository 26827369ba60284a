// Which pictures of a lesson are measured.
import assert from "node:assert/strict";
import { test } from "node:test";
import { html, type TemplateResult } from "lit";

import { tallest } from "../../www/src/lab/tallest.ts";

const card = ({ records = [] as string[], error = "", title = "", logHeight = 40 }) =>
  html`<div data-part="card" title=${title}>
    ${records.map((record) => html`<i>${record}</i>`)} ${error && html`<p>${error}</p>`}
    <svg height=${logHeight}></svg>
  </div>`;

function kept(...pictures: Parameters<typeof card>[0][][]): number[] {
  const templates: TemplateResult[] = pictures.map((cards) => html`<div>${cards.map(card)}</div>`);
  return tallest(templates).map((template) => templates.indexOf(template));
}

test("a picture is left out if another has more or longer rows", () => {
  assert.deepEqual(kept([{ records: ["a"] }], [{ records: ["a", "b"] }], [{}]), [1]);
  assert.deepEqual(kept([{ error: "TimeoutException" }], [{ error: "Lost" }]), [0]);
  assert.deepEqual(kept([{ error: "超时异常" }], [{ error: "Timeout" }]), [0]);
  assert.deepEqual(kept([{ logHeight: 55 }], [{ logHeight: 40 }]), [0]);
});

test("one of several equal pictures is kept, whatever their other attributes", () => {
  assert.deepEqual(kept([{ title: "a long title" }], [{}]), [1]);
});

test("both are kept if it depends on the width which is taller", () => {
  assert.deepEqual(kept([{ records: ["a"] }], [{ error: "Lost" }]), [0, 1]);
  assert.deepEqual(kept([{ records: ["a", "b"] }], [{ records: ["abcdefgh"] }]), [0, 1]);
  assert.deepEqual(kept([{ records: ["a", "bcd"] }], [{ records: ["bcd", "a"] }]), [0, 1]);
});

test("each card may be tallest in another picture", () => {
  const full = { records: ["a", "b"] };
  const half = { records: ["a"] };
  assert.deepEqual(kept([full, {}], [half, half], [{}, full]), [0, 2]);
});
