// The types that the parts of the Files tab share: what the tab shows (`Mode`), and what it is drawn from (`Context`).

import { grouped } from "../../basics/format.js";
import type { CellText, Directory, FileInfo, FilesFocus, LessonInfo } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";

export type LookupKey = "offset" | "timestamp";

/** What the tab shows of a directory. */
export type Mode =
  | { show: "segments" | "compaction" }
  /** `steps` limits how much of the lookup is shown. */
  | { show: "lookup"; by: LookupKey; value: number; steps?: number | undefined }
  /** Without a position, a segment opens at its damage or its start. */
  | { show: "file"; name: string; position?: number; field?: string | undefined };

export const SEGMENTS: Mode = { show: "segments" };

export interface Context {
  directory: Directory;
  files: FileInfo[];
  cells: CellText;
  details: LessonInfo["details"];
  text: FilesMessages;
  /** Switches the tab to another mode. It is absent in the pictures of a compaction, whose files cannot be opened. */
  go?: (mode: Mode) => void;
}

/** The mode that opens the batch with an offset, if the directory has that batch. */
export function batchAt(directory: Directory, offset: number, field?: string): Mode | undefined {
  const lookup = directory.findOffset(offset);
  return lookup && { show: "file", name: lookup.segment, position: lookup.found.position, field };
}

/** The mode that a narration step asks for. */
export function modeOf(focus: FilesFocus | undefined, directory: Directory | undefined): Mode {
  if (!focus || !directory) return SEGMENTS;
  const { file, batch, field, offset, timestamp, steps } = focus;
  if (file !== undefined) return { show: "file", name: file, field };
  if (batch !== undefined) return batchAt(directory, batch, field) ?? SEGMENTS;
  if (offset !== undefined) return { show: "lookup", by: "offset", value: offset, steps };
  if (timestamp !== undefined) return { show: "lookup", by: "timestamp", value: timestamp, steps };
  return focus.compaction ? { show: "compaction" } : SEGMENTS;
}

export function isSegment({ kind, isTemporary }: FileInfo): boolean {
  return kind === "log" && !isTemporary;
}

/** Formats a size. It is exact below 1 MiB, so that it can be compared with positions. */
export function fileSize(bytes: number): string {
  const MIB = 2 ** 20;
  return bytes < MIB ? `${grouped(bytes)} B` : `${grouped(Math.round(bytes / MIB))} MiB`;
}
