// Writes the files of the npm package's commands, so that a failure never leaves a damaged one.
// The npm packages that do this accept no stream, and add signal handlers to the program that calls `createCluster`.

import { randomBytes } from "node:crypto";
import { type Stats, constants, existsSync, lstatSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { type FileHandle, access, mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

import { LocalizedError, messageOf } from "../messages/error-message.js";

export type Content = string | Uint8Array | AsyncIterable<Uint8Array>;

/** Each of these paths is a link to whatever the process has open, which may be a regular file. */
const OPEN_STREAM = /^\/dev\/(stdout$|stderr$|fd\/)/;

const MESSAGES = {
  en: {
    unchanged: (path: string, why: string) => `cannot write ${path}: ${why}. The file is unchanged`,
    notWritten: (path: string, why: string) => `cannot write ${path}: ${why}`,
  },
  zh: {
    unchanged: (path: string, why: string) => `无法写入 ${path}：${why}。该文件没有改动`,
    notWritten: (path: string, why: string) => `无法写入 ${path}：${why}`,
  },
};

/**
 * Creates or replaces a file, and creates its directory.
 *
 * It writes a complete new file beside the old one, and then renames it. A symbolic link stays a link, and the file
 * keeps its mode and owner.
 */
export async function replaceFile(path: string, content: Content): Promise<void> {
  let failure: keyof typeof MESSAGES.en = "notWritten";
  try {
    const old = statSync(path, { throwIfNoEntry: false });
    // A device, a pipe or an open stream cannot be replaced by a rename, so it is written directly.
    if (OPEN_STREAM.test(path) || (old && !old.isFile())) return await writeFile(path, content);

    if (old) {
      failure = "unchanged";
      // A rename would also replace a read-only file.
      await access(path, constants.W_OK);
    }

    // Windows refuses to create the root of a drive.
    if (!existsSync(dirname(path))) await mkdir(dirname(path), { recursive: true });
    await writeAndRename(followLinks(path), content, old);
  } catch (cause) {
    throw new LocalizedError((language) => MESSAGES[language][failure](path, reasonOf(cause)), { cause });
  }
}

/** Resolves symbolic links. Unlike `realpathSync`, it also follows a link to a file that does not exist yet. */
function followLinks(path: string): string {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

async function writeAndRename(path: string, content: Content, old: Stats | undefined): Promise<void> {
  const temporary = join(dirname(path), `.steplog-${randomBytes(6).toString("hex")}.tmp`);
  const file = await open(temporary, "wx", old?.mode);
  try {
    try {
      if (old) await copyPermissions(old, file);
      await writeFile(file, content);
      // Some file systems report a full disk only here.
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/**
 * Copies the owner and the mode where possible: only root can give a file away, and some file systems have no modes.
 */
async function copyPermissions({ uid, gid, mode }: Stats, file: FileHandle): Promise<void> {
  await file.chown(uid, gid).catch(() => undefined);
  await file.chmod(mode).catch(() => undefined);
}

/** The error's message without its end, where Node names the system call and the path of the temporary file. */
const reasonOf = (error: unknown): string => messageOf(error).replace(/, \w+( '.*)?$/s, "");
