// Draws one open file in the Files tab: its batches or index entries, and the bytes of one part beside their fields.
// A part is the piece of the file that is decoded at a time, such as one batch.

import { html, nothing, type TemplateResult } from "lit";

import type { Directory, FileInfo, FilePart, LogLink } from "../../engine/index.js";
import type { Language } from "../../messages/language.js";
import "../frame/bytes.js";
import { batchAt, isSegment, type Context, type Mode } from "./context.js";
import { PAGE_BATCHES, strip } from "./segment.js";

export interface OpenFile {
  file: FileInfo;
  part: FilePart;
  field: string | undefined;
}

/**
 * The file that the mode opens, if any. It keeps the previous part if that is unchanged, so that the reader's selection
 * survives while time passes.
 */
export function openFile(mode: Mode, { directory, files }: Context, previous?: OpenFile): OpenFile | undefined {
  if (mode.show !== "file") return undefined;
  const file = files.find(({ name }) => name === mode.name);
  if (!file) return undefined;

  const part = directory.part(file.name, mode.position ?? firstPosition(directory, file));
  const isUnchanged = previous?.file.name === file.name && isSamePart(previous.part, part);
  return { file, part: isUnchanged ? previous.part : part, field: mode.field };
}

/** A damaged segment opens at its damage, and any other file at its start. */
function firstPosition(directory: Directory, file: FileInfo): number {
  if (file.kind !== "log") return 0;
  return directory.page(file.name, 0, 1).damage?.position ?? 0;
}

function isSamePart(a: FilePart, b: FilePart): boolean {
  if (a.start !== b.start || a.next !== b.next || a.bytes.length !== b.bytes.length) return false;
  return a.bytes.every((byte, index) => byte === b.bytes[index]);
}

export function inspector({ file, part, field }: OpenFile, context: Context, language: Language): TemplateResult {
  const { directory, text } = context;
  const isIndex = file.kind === "index" || file.kind === "time-index";
  if (part.bytes.length === 0) return html`<p class="sentence">${isIndex ? text.noEntries : text.emptyFile}</p>`;

  const page = file.kind === "log" ? directory.page(file.name, part.start, PAGE_BATCHES) : undefined;
  const links = html`<div class="links" role="group" aria-label=${text.entries}>
    ${part.links.map((link) => linkButton(link, file, context))}
  </div>`;

  const damage = page?.damage;
  // Kafka preallocates index files, so one can be longer than its last entry.
  const isPreallocated = isIndex && part.next === undefined && part.start + part.bytes.length < file.size;
  let note = "";
  if (damage && part.start >= damage.position) note = text.damageAt(text.damage[damage.kind], damage.position);
  else if (isPreallocated) note = text.preallocated;

  return html`${page ? strip({ file, page, selected: part.start }, context) : nothing}
    ${part.links.length > 0 ? links : nothing}
    <step-bytes
      fill
      .language=${language}
      .content=${part}
      .start=${part.start}
      .flushed=${isSegment(file) ? file.flushed : Infinity}
      .field=${field ?? ""}
      .note=${note}
    ></step-bytes>`;
}

/** A button for one entry of an index file. It opens the batch that the entry points to. */
function linkButton({ offset, position, timestamp }: LogLink, index: FileInfo, context: Context): TemplateResult {
  const { directory, files, text, go } = context;

  const segment = files.find((file) => isSegment(file) && file.baseOffset === index.baseOffset);
  // An entry without a position, as in a time index, is looked up by its offset. An entry with a position leads there
  // even if the position is wrong, so that the reader can see that the index is damaged.
  let target: Mode | undefined;
  if (position === undefined) target = batchAt(directory, offset);
  else if (segment) target = { show: "file", name: segment.name, position };

  let label = text.linkToOffset(offset);
  if (position !== undefined) label = text.lookup.entry(offset, position);
  if (timestamp !== undefined) label = text.lookup.timeEntry(timestamp, offset);

  const open = (): void => {
    if (target) go?.(target);
  };
  return html`<button ?disabled=${!target} @click=${open}>${label}</button>`;
}
