// An opened row of the table: the whole record, and which groups have committed past it.

import { html, nothing, type TemplateResult } from "lit";

import type { GroupView, Payload, RecordRow } from "../../engine/index.js";
import type { ApplicationMessages } from "../../messages/application.js";
import { partitionName } from "../cluster/labels.js";
import { indentJson } from "./json.js";

type Text = ApplicationMessages["records"];

/** On one line. */
export function payloadLabel(payload: Payload | undefined): string {
  return payload ? `${payload.prefix}${payload.text}${payload.isCut ? "…" : ""}` : "null";
}

function payloadBlock(payload: Payload | undefined, text: Text): TemplateResult {
  if (!payload) return html`<pre class="null">null</pre>`;
  const { format, schemaId, bytes, isCut } = payload;
  const notes = [
    ...(schemaId === undefined ? [] : [text.schema(schemaId)]),
    ...(format === "text" && !isCut ? [] : [text.formats[format], text.bytes(bytes)]),
    ...(isCut ? [text.cut] : []),
  ];
  const content = format === "text" ? indentJson(payload.text) : payload.text;
  const isLong = bytes > 200 || content.includes("\n");
  return html`<pre tabindex=${isLong ? 0 : nothing}>${content}</pre>
    ${notes.length > 0 ? html`<small>${notes.join(" · ")}</small>` : nothing}`;
}

export function recordContent(row: RecordRow, groups: GroupView[], text: Text): TemplateResult {
  const { partition, offset, key, value, headers, headerCount, timestamp } = row;
  const name = partitionName(partition);
  // A share group's offset is only where its unacknowledged records start.
  const readers = groups.flatMap(({ id, protocol, offsets }) => {
    const own = offsets.find((candidate) => partitionName(candidate.partition) === name);
    return own && protocol !== "share" ? { id, isPast: (own.committed ?? -1) > offset } : [];
  });
  const entry = (term: string, content: unknown): TemplateResult =>
    html`<dt>${term}</dt>
      <dd>${content}</dd>`;
  const groupList = (term: string, isPast: boolean): unknown => {
    const ids = readers.filter((reader) => reader.isPast === isPast).map(({ id }) => id);
    return ids.length > 0 ? entry(term, ids.join(", ")) : nothing;
  };
  const date = new Date(timestamp);
  return html`<dl>
      ${entry(text.columns.position, text.position(name, offset))} ${entry(text.columns.key, payloadBlock(key, text))}
      ${entry(text.columns.value, payloadBlock(value, text))}
      ${entry(text.timestamp, timestamp < 0 || isNaN(date.getTime()) ? timestamp : date.toISOString())}
      ${groupList(text.committed, true)} ${groupList(text.notCommitted, false)}
    </dl>
    ${
      headerCount > 0
        ? html`<h3>
              ${text.columns.headers} (${headers.length < headerCount ? `${headers.length}/` : ""}${headerCount})
            </h3>
            <dl class="headers">${headers.map((header) => entry(header.name, payloadBlock(header.value, text)))}</dl>`
        : nothing
    }`;
}
