// The editor that `vi` opens in a terminal. It saves with a command, so that the text is part of the journal.

import { css, html, type TemplateResult } from "lit";
import { keyed } from "lit/directives/keyed.js";

import type { TerminalView } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";

type EditedFile = NonNullable<TerminalView["editing"]>;

/** The largest text that can be saved. The command that saves it must fit into the engine's limit for one line. */
const BYTES_MAX = 9_500;

/** The command that writes `text` to the file, as a here-document. `word` is the file's path in the shell's syntax. */
function writeCommand({ word }: EditedFile, text: string): string {
  let marker = "EOF";
  while (text.includes(marker)) marker += "_";

  const lines = text === "" || text.endsWith("\n") ? text : `${text}\n`;
  return `cat > ${word} <<'${marker}'\n${lines}${marker}`;
}

/** The editor's form. `close` takes the command that saves the text, or an empty line to discard it. */
export function fileEditor(file: EditedFile, language: Language, close: (line: string) => void): unknown {
  const text = playgroundMessages[language].console;

  const save = (event: SubmitEvent): void => {
    event.preventDefault();
    const field = (event.currentTarget as HTMLFormElement).querySelector("textarea");
    if (!field) return;

    const isTooLong = new Blob([field.value]).size > BYTES_MAX;
    field.setCustomValidity(isTooLong ? text.tooLong(BYTES_MAX) : "");
    if (field.reportValidity()) close(writeCommand(file, field.value));
  };

  const keydown = (event: KeyboardEvent): void => {
    event.stopPropagation();
    const isSaveShortcut = (event.ctrlKey || event.metaKey) && ["s", "Enter"].includes(event.key);
    if (!isSaveShortcut) return;

    event.preventDefault();
    (event.currentTarget as HTMLFormElement).requestSubmit();
  };

  const form: TemplateResult = html`<form class="file-editor" novalidate @submit=${save} @keydown=${keydown}>
    <label>
      <textarea rows="6" autocomplete="off" autocapitalize="off" spellcheck="false" .value=${file.text}></textarea>
      ${file.path}
    </label>
    <p>${text.editorHint}</p>
    <button>${text.save}</button>
    <button type="button" @click=${() => close("")}>${text.discard}</button>
  </form>`;
  return keyed(file.path, form);
}

export const fileEditorStyles = css`
  .file-editor textarea {
    display: block;
    box-sizing: border-box;
    width: 100%;
    margin: 2px 0 4px;
    padding: 6px;
    overflow: auto;
    border: 1px solid #8ab6ff;
    border-radius: 4px;
    background: #1c2432;
    color: inherit;
    font: inherit;
    resize: vertical;
  }
  .file-editor p {
    margin: 0 0 4px;
    color: #a8b3c4;
    font: inherit;
  }
  .file-editor button {
    border-color: #46536b;
    background: #283142;
    color: #fff;
  }
`;
