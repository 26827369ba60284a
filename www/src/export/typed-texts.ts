// The texts that a share link carries, and which its picture may not show: every command and every version of the code.

import type { UserAction } from "../engine/index.js";
import { loadChunk } from "../engine/load.js";
import type { Subject } from "../lab/shared-run.js";
import type { Language } from "../messages/language.js";

function textsOf(action: UserAction): string[] {
  switch (action.kind) {
    case "console":
    case "console-without-delays":
      return [`$ ${action.line}`];
    case "run-java":
      return action.files.map(({ text }) => text);
    case "program":
      return [action.text];
    case "send":
      return [[action.key, action.value].filter(Boolean).join(": ")];
    case "setting":
    case "reconfigure":
    case "configure":
      return [`${action.key}=${action.value}`];
    default:
      return "config" in action ? Object.entries(action.config).map(([key, value]) => `${key}=${value}`) : [];
  }
}

/** The reader's own experiment file, if there is one, and then the texts of `actions`, which are those of `link`. */
export async function typedTexts({ link }: Subject, actions: UserAction[], language: Language): Promise<string[]> {
  const texts = actions.flatMap(textsOf);
  if (link.file) {
    const { decompressFile } = await loadChunk(import("../lab/scenario.js"));
    texts.unshift(await decompressFile(link.file, language));
  }
  return texts.map((text) => text.trim()).filter(Boolean);
}
