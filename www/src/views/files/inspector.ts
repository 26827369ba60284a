// One file: its batches or entries, and the bytes of the selected part beside their fields.

import { html, nothing, type TemplateResult } from "lit";

import type { FileInfo, FilePart, LogLink } from "../../engine/index.js";
import type { Language } from "../../messages/language.js";
import "../frame/bytes.js";
import { batchAt, isSegment, type Context, type Mode } from "./context.js";
import { PAGE_BATCHES, strip } from "./segment.js";

export interface OpenFile {
  file: FileInfo;
  part: FilePart;
  field: string | undefined;
}

/** Keeps the previous part if it is unchanged, so that the reader's selection survives while time passes. */
export function openFile(mode: Mode, { directory, files }: Context, previous?: OpenFile): OpenFile | undefined {
  if (mode.show !== "file") return undefined;
  const file = files.find(({ name }) => name === mode.name);
  if (!file) return undefined;
  const damage = (): number | undefined => directory.page(file.name, 0, 1).damage?.position;
  const part = directory.part(file.name, mode.position ?? (file.kind === "log" ? damage() : 0) ?? 0);
  const old = previous?.file.name === file.name ? previous.part : undefined;
  const isSame =
    old?.start === part.start &&
    old.next === part.next &&
    old.bytes.length === part.bytes.length &&
    old.bytes.every((byte, index) => byte === part.bytes[index]);
  return { file, part: isSame ? old : part, field: mode.field };
}

export function inspector({ file, part, field }: OpenFile, context: Context, language: Language): TemplateResult {
  const { directory, text } = context;
  const isIndex = file.kind === "index" || file.kind === "time-index";
  if (part.bytes.length === 0) return html`<p class="sentence">${isIndex ? text.noEntries : text.emptyFile}</p>`;
  const page = file.kind === "log" ? directory.page(file.name, part.start, PAGE_BATCHES) : undefined;
  const damage = page?.damage && part.start >= page.damage.position ? page.damage : undefined;
  const isPreallocated = isIndex && part.next === undefined && part.start + part.bytes.length < file.size;
  return html`${page ? strip({ file, page, selected: part.start }, context) : nothing}
    ${
      part.links.length > 0
        ? html`<div class="links" role="group" aria-label=${text.entries}>
            ${part.links.map((link) => linkButton(link, file, context))}
          </div>`
        : nothing
    }
    <step-bytes
      fill
      .language=${language}
      .content=${part}
      .start=${part.start}
      .flushed=${isSegment(file) ? file.flushed : Infinity}
      .field=${field ?? ""}
      .note=${damage ? text.damageAt(text.damage[damage.kind], damage.position) : isPreallocated ? text.preallocated : ""}
    ></step-bytes>`;
}

function linkButton({ offset, position, timestamp }: LogLink, index: FileInfo, context: Context): TemplateResult {
  const { directory, files, text, go } = context;
  const segment = files.find((file) => isSegment(file) && file.baseOffset === index.baseOffset);
  // An offset index entry leads to its position even if that is wrong, which shows a damaged index.
  const target: Mode | undefined =
    position === undefined ? batchAt(directory, offset) : segment && { show: "file", name: segment.name, position };
  let label = text.linkToOffset(offset);
  if (position !== undefined) label = text.lookup.entry(offset, position);
  if (timestamp !== undefined) label = text.lookup.timeEntry(timestamp, offset);
  return html`<button ?disabled=${!target} @click=${() => target && go?.(target)}>${label}</button>`;
}
