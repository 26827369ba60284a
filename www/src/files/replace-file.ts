// Writes the files of the npm package's commands, so that a failure never leaves a damaged one.
// The npm packages that do this accept no stream, and cannot check that nobody else has written the file.

import { randomBytes } from "node:crypto";
import { type Stats, constants, existsSync, lstatSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { type FileHandle, access, mkdir, open, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";

import { LocalizedError, messageOf } from "../messages/error-message.js";
import { withTemporaryFile } from "./temporary-files.js";

export type Content = string | Uint8Array | AsyncIterable<Uint8Array>;

/** Each of these paths is a link to whatever the process has open, which may be a regular file. */
const OPEN_STREAM = /^\/dev\/(stdout$|stderr$|fd\/)/;

/** On Windows, a rename fails with one of these errors while a virus scanner or another program has the file open. */
const IN_USE = new Set(["EPERM", "EACCES", "EBUSY"]);
/** Such a rename is retried after each of these delays, as in the native command. */
const RENAME_DELAYS_MS = [1, 2, 5, 10, 30, 100, 350];

const MESSAGES = {
  en: {
    unchanged: (path: string, why: string) => `cannot write ${path}: ${why}. The file is unchanged`,
    notWritten: (path: string, why: string) => `cannot write ${path}: ${why}`,
    savedMeanwhile: (path: string) =>
      `${path} was saved during this run, so it is not rewritten. Run the command again`,
  },
  zh: {
    unchanged: (path: string, why: string) => `无法写入 ${path}：${why}。该文件没有改动`,
    notWritten: (path: string, why: string) => `无法写入 ${path}：${why}`,
    savedMeanwhile: (path: string) => `${path} 在本次运行期间被保存过，因此没有改写它。请重新运行该命令`,
  },
};

class SavedMeanwhile extends Error {}

/**
 * Creates or replaces a file, and creates its directory.
 *
 * It writes a complete new file beside the old one, and then renames it. A symbolic link stays a link, and the file
 * keeps its mode, owner and group. If `content` is an edit of the bytes `original`, the file must still have those.
 */
export async function replaceFile(path: string, content: Content, original?: Uint8Array): Promise<void> {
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

    const target = followLinks(path);
    const temporary = join(dirname(target), `.steplog-${randomBytes(6).toString("hex")}.tmp`);
    await withTemporaryFile(temporary, async () => {
      const file = await open(temporary, "wx", old?.mode);
      try {
        await fill(file, content, old);
        await renameOver(temporary, target, original);
      } catch (error) {
        await rm(temporary, { force: true });
        throw error;
      }
    });
  } catch (cause) {
    if (cause instanceof SavedMeanwhile) failure = "savedMeanwhile";
    throw new LocalizedError((language) => MESSAGES[language][failure](path, reasonOf(cause)), { cause });
  }
}

/** Resolves symbolic links. Unlike `realpathSync`, it also follows a link to a file that does not exist yet. */
function followLinks(path: string): string {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

/** Writes the new file, and closes it. */
async function fill(file: FileHandle, content: Content, old: Stats | undefined): Promise<void> {
  try {
    if (old) await copyPermissions(old, file);
    await writeFile(file, content);
    // Some file systems report a full disk only here.
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Copies the group, the owner and the mode, each where possible. Any member of a group can give a file to that group,
 * but only root can give it to another user. Some file systems have no modes.
 */
async function copyPermissions({ uid, gid, mode }: Stats, file: FileHandle): Promise<void> {
  const unchanged = -1;
  await file.chown(unchanged, gid).catch(() => undefined);
  await file.chown(uid, unchanged).catch(() => undefined);
  await file.chmod(mode).catch(() => undefined);
}

async function renameOver(temporary: string, target: string, original: Uint8Array | undefined): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    // The program that has the file open may be saving it, so each attempt compares it again.
    if (original && !(await readFile(target)).equals(original)) throw new SavedMeanwhile();

    try {
      return await rename(temporary, target);
    } catch (error) {
      const delayMs = RENAME_DELAYS_MS[attempt];
      if (delayMs === undefined || !IN_USE.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
      await setTimeout(delayMs);
    }
  }
}

/** The error's message without its end, where Node names the system call and the path of the temporary file. */
const reasonOf = (error: unknown): string => messageOf(error).replace(/, \w+( '.*)?$/s, "");
