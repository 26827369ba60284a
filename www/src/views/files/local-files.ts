// Files on the reader's computer: opens them without uploading, and saves a simulated one.

import { download } from "../../dom/download.js";
import { emptyDirectory, type Directory, type FileInfo } from "../../engine/index.js";
import type { FilesMessages } from "../../messages/files.js";
import { fileSize } from "./context.js";

const FILE_BYTES_MAX = 64 * 2 ** 20;
/** All files together have a limit too, because the engine's memory never shrinks. */
const TOTAL_BYTES_MAX = 4 * FILE_BYTES_MAX;

export interface LocalFiles {
  directory: Directory;
  /** A notice for each file that was not read in full. */
  notices: ((text: FilesMessages) => string)[];
}

export async function readFiles(files: File[]): Promise<LocalFiles> {
  const local: LocalFiles = { directory: await emptyDirectory(), notices: [] };
  let room = TOTAL_BYTES_MAX;
  // The smallest files are read first, so that only large ones are cut short by the total limit.
  for (const file of files.toSorted((a, b) => a.size - b.size)) {
    const { name, size } = file;
    const length = Math.min(size, FILE_BYTES_MAX, room);

    const buffer = await file
      .slice(0, length)
      .arrayBuffer()
      .catch(() => undefined);
    if (!buffer) {
      local.notices.push((text) => text.unreadable(name));
      continue;
    }

    local.directory.add(name, new Uint8Array(buffer), size);
    room -= length;
    if (length < size) local.notices.push((text) => text.partial(name, fileSize(length), fileSize(size)));
  }
  return local;
}

export function downloadFile(directory: Directory, { name, size }: FileInfo): void {
  // The engine's bytes leave out an index's preallocated zeros, so they are copied into a buffer of the file's full
  // size.
  const bytes = new Uint8Array(size);
  bytes.set(directory.bytes(name) ?? []);
  download(new File([bytes], name.replace("../", ""), { type: "application/octet-stream" }));
}
