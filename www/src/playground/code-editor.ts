// What the playground's editors share: CodeMirror in our colors, and the list of errors below it.

import { autocompletion, type CompletionSource } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { HighlightStyle, StreamLanguage, syntaxHighlighting, type StreamParser } from "@codemirror/language";
import { forEachDiagnostic, linter, setDiagnostics, type Diagnostic } from "@codemirror/lint";
import { Decoration, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { css, html, nothing } from "lit";

import { withInlineCode } from "../dom/inline-code.js";
import type { CompileError } from "../engine/index.js";
import type { Language } from "../messages/language.js";
import { playgroundMessages } from "../messages/playground.js";

const LINT_DELAY_MS = 300;

/** Matches the identifier at the start of a text, or else its first character. */
const FIRST_TOKEN = /^[\p{L}\p{N}_$]+|^./u;

const highlighting = HighlightStyle.define([
  { tag: tags.string, color: "var(--_data)" },
  { tag: [tags.number, tags.bool], color: "var(--_fetch)" },
  { tag: [tags.atom, tags.keyword], color: "var(--_ack)", fontWeight: "600" },
  { tag: tags.propertyName, color: "var(--_accent)" },
  { tag: tags.comment, color: "var(--_soft)", fontStyle: "italic" },
]);

const theme = EditorView.theme({
  "&": { height: "100%", fontSize: "12px" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--_mono)" },
  ".cm-content": { caretColor: "var(--_ink)" },
  ".cm-gutters": { border: "0", backgroundColor: "var(--_panel)", color: "var(--_soft)" },
  // CodeMirror's own underline is a data: image, which a strict Content Security Policy refuses.
  ".cm-lintRange-error": { backgroundImage: "none", textDecoration: "underline wavy var(--_lost)" },
  ".cm-lintRange-warning": { backgroundImage: "none", textDecoration: "underline wavy var(--_warn)" },
  "[data-error]": { backgroundColor: "var(--_lost-fill)" },
  "[data-error]::after": {
    content: "attr(data-error)",
    display: "block",
    color: "var(--_lost)",
    fontFamily: "var(--_sans)",
  },
  ".cm-tooltip": { border: "1px solid var(--_lane)", backgroundColor: "var(--_bg)" },
});

/** Writes each error below its line. */
const errorLines = EditorView.decorations.of(({ state }) => {
  const lines = new Map<number, string>();
  forEachDiagnostic(state, ({ severity, message }, from) => {
    const start = state.doc.lineAt(from).from;
    if (severity === "error" && !lines.has(start)) lines.set(start, message);
  });
  const marks = [...lines].map(([start, message]) =>
    Decoration.line({ attributes: { "data-error": message } }).range(start),
  );
  return Decoration.set(marks, true);
});

interface Options {
  root: ShadowRoot;
  parent: Element;
  text: string;
  label: string;
  syntax: StreamParser<unknown>;
  complete?: CompletionSource;
  /** Finds the errors. It is called after a pause in typing. */
  check(): Diagnostic[];
  run(): void;
  changed(): void;
}

/**
 * Replaces the selection with typed text, in place of the browser. Chromium would give the new text the color of the
 * old one in a style attribute, which a strict CSP reports.
 */
function replaceSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== "insertText" || data === null || view.composing || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  return true;
}

export class CodeEditor {
  readonly #view: EditorView;

  constructor(options: Options) {
    const run = (): boolean => {
      options.run();
      return true;
    };

    this.#view = new EditorView({
      parent: options.parent,
      root: options.root,
      doc: options.text,
      extensions: [
        lineNumbers(),
        history(),
        keymap.of([{ key: "Mod-Enter", run }, ...defaultKeymap, ...historyKeymap]),
        StreamLanguage.define(options.syntax),
        syntaxHighlighting(highlighting),
        autocompletion({ override: options.complete ? [options.complete] : [], icons: false }),
        linter(() => options.check(), { delay: LINT_DELAY_MS }),
        errorLines,
        theme,
        EditorView.lineWrapping,
        EditorView.domEventHandlers({ beforeinput: replaceSelection }),
        EditorView.contentAttributes.of({ "aria-label": options.label, tabindex: "0" }),
        EditorView.updateListener.of(({ docChanged }) => {
          if (docChanged) options.changed();
        }),
      ],
    });
  }

  get doc(): EditorView["state"]["doc"] {
    return this.#view.state.doc;
  }

  get text(): string {
    return this.doc.toString();
  }

  set text(insert: string) {
    if (insert !== this.text) this.#view.dispatch({ changes: { from: 0, to: this.doc.length, insert } });
  }

  /** A diagnostic that covers the word at the error. An error in another source is put at the start of the text. */
  diagnosticAt({ source, line, column }: CompileError, message: string): Diagnostic {
    const isInThisText = source === 0 && line <= this.doc.lines;
    const { from: lineStart, text } = isInThisText ? this.doc.line(line) : { from: 0, text: "" };

    // The column counts code points, and CodeMirror counts UTF-16 units.
    const before = Array.from(text)
      .slice(0, column - 1)
      .join("");
    const token = FIRST_TOKEN.exec(text.slice(before.length))?.[0] ?? "";
    const from = lineStart + before.length;
    return { from, to: from + token.length, severity: "error", message };
  }

  mark(diagnostics: Diagnostic[]): void {
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics));
  }

  goTo(position: number): void {
    this.#view.dispatch({ selection: { anchor: Math.min(position, this.doc.length) }, scrollIntoView: true });
    this.#view.focus();
  }

  /** Scrolls a line, counted from 1, to the middle of the editor. The cursor, the focus and the page stay as they are. */
  revealLine(line: number): void {
    this.#view.requestMeasure({
      read: (view) => {
        const { top, height } = view.lineBlockAt(this.doc.line(Math.min(line, this.doc.lines)).from);
        return view.documentPadding.top + top - Math.max(0, view.scrollDOM.clientHeight - height) / 2;
      },
      write: (top, view) => view.scrollDOM.scrollTo({ top }),
    });
  }

  destroy(): void {
    this.#view.destroy();
  }
}

export interface ListedError {
  from: number;
  /** The error's place, such as "Line 3:". */
  where: string;
  message: string;
  /** A fix, which is drawn after the message. */
  offer?: unknown;
}

export function errorList(errors: ListedError[], editor: CodeEditor | undefined, language: Language): unknown {
  if (errors.length === 0) return nothing;

  const item = ({ from, where, message, offer }: ListedError): unknown =>
    html`<li>
      <button class="link" @click=${() => editor?.goTo(from)}>${where} ${withInlineCode(message)}</button> ${offer}
    </li>`;
  return html`<ul aria-label=${playgroundMessages[language].editor.errors}>
    ${errors.map(item)}
  </ul>`;
}

export const editorStyles = css`
  :host {
    display: flex;
    flex-direction: column;
    height: 100%;
    font-size: 12.5px;
  }
  .text {
    flex: 1;
    min-height: 0;
  }
  .actions,
  ul {
    margin: 0;
    padding: 6px 10px;
    border-top: 1px solid var(--_line);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  .actions p {
    flex-basis: 100%;
    margin: 0;
    color: var(--_soft);
  }
  ul {
    max-height: 30%;
    overflow: auto;
    background: var(--_lost-fill);
    list-style: none;
  }
  li button.link {
    min-height: 24px;
    color: var(--_lost);
    text-decoration: none;
    overflow-wrap: anywhere;
  }
`;
