// Draws an opened row of the Records tab: the whole record, and which groups have committed past it.

import { html, nothing, type TemplateResult } from "lit";

import { partitionName } from "../../basics/partition-name.js";
import type { GroupView, Payload, RecordRow } from "../../engine/index.js";
import type { ApplicationMessages } from "../../messages/application.js";
import { indentJson } from "./json.js";

type Text = ApplicationMessages["records"];

/** A payload with more bytes may need scrolling, so it is made focusable for keyboard users. */
const SHORT_BYTES_MAX = 200;

/** A key or value on one line. */
export function payloadLabel(payload: Payload | undefined): string {
  return payload ? `${payload.prefix}${payload.text}${payload.isCut ? "…" : ""}` : "null";
}

function payloadBlock(payload: Payload | undefined, text: Text): TemplateResult {
  if (!payload) return html`<pre class="null">null</pre>`;
  const { format, schemaId, bytes, isCut } = payload;

  const notes = [];
  if (schemaId !== undefined) notes.push(text.schema(schemaId));
  if (format !== "text" || isCut) notes.push(text.formats[format], text.bytes(bytes));
  if (isCut) notes.push(text.cut);

  const content = format === "text" ? indentJson(payload.text) : payload.text;
  const isLong = bytes > SHORT_BYTES_MAX || content.includes("\n");

  return html`<pre tabindex=${isLong ? 0 : nothing}>${content}</pre>
    ${notes.length > 0 ? html`<small>${notes.join(" · ")}</small>` : nothing}`;
}

function entry(term: string, content: unknown): TemplateResult {
  return html`<dt>${term}</dt>
    <dd>${content}</dd>`;
}

export function recordContent(row: RecordRow, groups: GroupView[], text: Text): TemplateResult {
  const { partition, offset, key, value, timestamp } = row;
  const name = partitionName(partition);
  const date = new Date(timestamp);
  const isDate = timestamp >= 0 && !isNaN(date.getTime());

  const committed: string[] = [];
  const notCommitted: string[] = [];
  for (const { id, protocol, offsets } of groups) {
    const progress = offsets.find((candidate) => partitionName(candidate.partition) === name);
    // A share group has no committed offset in this sense. Its offset is only where its unacknowledged records start.
    if (!progress || protocol === "share") continue;

    if ((progress.committed ?? -1) > offset) committed.push(id);
    else notCommitted.push(id);
  }
  const groupList = (term: string, ids: string[]): unknown => (ids.length > 0 ? entry(term, ids.join(", ")) : nothing);

  return html`<dl>
      ${entry(text.columns.position, text.position(name, offset))} ${entry(text.columns.key, payloadBlock(key, text))}
      ${entry(text.columns.value, payloadBlock(value, text))}
      ${entry(text.timestamp, isDate ? date.toISOString() : timestamp)} ${groupList(text.committed, committed)}
      ${groupList(text.notCommitted, notCommitted)}
    </dl>
    ${row.headerCount > 0 ? headerList(row, text) : nothing}`;
}

function headerList({ headers, headerCount }: RecordRow, text: Text): TemplateResult {
  const count = headers.length < headerCount ? `${headers.length}/${headerCount}` : headerCount;
  return html`<h3>${text.columns.headers} (${count})</h3>
    <dl class="headers">${headers.map((header) => entry(header.name, payloadBlock(header.value, text)))}</dl>`;
}
