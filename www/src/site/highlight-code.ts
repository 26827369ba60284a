// Colours the code blocks of the book, the manual and a chapter, so that a page needs no script for it.
import { StreamLanguage, type StreamParser } from "@codemirror/language";
import { c, cpp, csharp, java, kotlin, scala } from "@codemirror/legacy-modes/mode/clike";
import { css } from "@codemirror/legacy-modes/mode/css";
import { dockerFile } from "@codemirror/legacy-modes/mode/dockerfile";
import { go } from "@codemirror/legacy-modes/mode/go";
import { groovy } from "@codemirror/legacy-modes/mode/groovy";
import { typescript } from "@codemirror/legacy-modes/mode/javascript";
import { lua } from "@codemirror/legacy-modes/mode/lua";
import { nginx } from "@codemirror/legacy-modes/mode/nginx";
import { powerShell } from "@codemirror/legacy-modes/mode/powershell";
import { properties } from "@codemirror/legacy-modes/mode/properties";
import { protobuf } from "@codemirror/legacy-modes/mode/protobuf";
import { python } from "@codemirror/legacy-modes/mode/python";
import { ruby } from "@codemirror/legacy-modes/mode/ruby";
import { rust } from "@codemirror/legacy-modes/mode/rust";
import { shell } from "@codemirror/legacy-modes/mode/shell";
import { standardSQL } from "@codemirror/legacy-modes/mode/sql";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import { html, xml } from "@codemirror/legacy-modes/mode/xml";
import { yaml } from "@codemirror/legacy-modes/mode/yaml";
import { highlightCode, tagHighlighter, tags } from "@lezer/highlight";

import { escape } from "../basics/escape-html.js";

const MODES: Record<string, StreamParser<unknown>> = {
  ...{
    c,
    cpp,
    csharp,
    css,
    go,
    groovy,
    html,
    java,
    kotlin,
    lua,
    nginx,
    protobuf,
    python,
    ruby,
    scala,
    toml,
    xml,
    yaml,
  },
  ...{ dockerfile: dockerFile, powershell: powerShell, sh: shell, sql: standardSQL },
  properties: { ...properties, tokenTable: { quote: tags.string } },
  // These modes have a tag about which CodeMirror would warn: for a quoted key, and for a character literal.
  js: { ...typescript, tokenTable: { property: tags.propertyName } },
  rust: { ...rust, tokenTable: { special: tags.string } },
};
/** Other names of each language. They include file extensions, by which the file of an example names its language. */
const ALIASES: Record<string, string[]> = {
  cpp: ["c++", "cc", "h", "hpp"],
  csharp: ["c#", "cs"],
  dockerfile: ["docker"],
  go: ["golang"],
  groovy: ["gradle"],
  html: ["vue"],
  js: ["avsc", "cjs", "javascript", "json", "json5", "jsonc", "jsx", "mjs", "ts", "tsx", "typescript"],
  kotlin: ["kt", "kts"],
  powershell: ["ps1", "pwsh"],
  properties: ["cfg", "conf", "env", "ini"],
  protobuf: ["proto"],
  python: ["py"],
  ruby: ["rb"],
  rust: ["rs"],
  scala: ["sbt"],
  sh: ["bash", "bat", "batch", "cmd", "shell", "shellscript", "zsh"],
  sql: ["ksql", "mysql"],
  yaml: ["yml"],
};
const PARSERS = new Map(
  Object.entries(MODES).flatMap(([name, mode]) => {
    const { parser } = StreamLanguage.define(mode);
    return [name, ...(ALIASES[name] ?? [])].map((alias) => [alias, parser] as const);
  }),
);
const SESSION = /^(console|terminal|(sh|shell)-?session)$/;
/** Captures the command after a prompt, with its continuation lines. */
const SESSION_COMMAND = /(?<=^[$%>] )((?:.*\\\n)*.*)/m;

const CLASSES = tagHighlighter([
  { tag: tags.comment, class: "comment" },
  { tag: tags.string, class: "string" },
  { tag: [tags.keyword, tags.tagName], class: "keyword" },
]);

/** Numbers are not highlighted, because dom/code-block.ts could mistake one at a line's start for a line number. */
const IDENTIFIERS = tagHighlighter([
  {
    tag: [
      tags.propertyName,
      tags.typeName,
      tags.atom,
      tags.standard(tags.variableName),
      tags.definition(tags.variableName),
    ],
    class: "identifier",
  },
]);

/** Highlights code as HTML, in which no element spans two lines. */
function highlighted(code: string, language: string): string {
  const parser = PARSERS.get(language);
  if (!parser) return escape(code);

  let coloured = "";
  const put = (text: string, kind: string): void => {
    coloured += kind ? `<span class="${kind}">${escape(text)}</span>` : escape(text);
  };
  highlightCode(code, parser.parse(code), [CLASSES, IDENTIFIERS], put, () => put("\n", ""));
  return coloured;
}

/** Highlights a code block. In a terminal session, only the commands are coloured. */
export function colourful(code: string, language: string): string {
  if (!SESSION.test(language)) return highlighted(code, language);

  // `split` puts the commands at the odd indexes. A session without any prompt is all commands.
  const parts = code.split(SESSION_COMMAND);
  if (parts.length === 1) return colourful(code, "sh");
  return parts.map((part, index) => (index % 2 === 1 ? colourful(part, "sh") : escape(part))).join("");
}
