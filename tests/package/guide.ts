// Follows a page of the manual as its reader does: saves the files that it gives, and runs its `console` blocks.
import { appendFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { projectWithNative } from "./native-project.ts";
import { type Running, start, untilPrinted } from "./project.ts";

interface FileStep {
  kind: "save" | "append";
  file: string;
  text: string;
}

type Step =
  | FileStep
  /** `at` is the position of its output in the page. */
  | { kind: "command"; command: string; output: string; at: number }
  | { kind: "picture"; file: string };

const BLOCK_OR_PICTURE = /^(`{3,})(\w*)\n(.*?)^\1$|^!\[[^\]]*\]\(([^)]+\.(?:webp|gif))\)$/gms;
const COMMAND = /^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)/gm;
/** The end of the sentence before a file's text. */
const SAVE = /(?:[Ss]ave\s+(?:this|it)\s+as|保存为)\s+`([^`]+)`[:：]\s+$/;
const APPEND = /(?:end\s+of|追加到)\s+`([^`]+)`[:：]\s+$/;
const SERVER = /^(npx )?steplog (lab|broker|cluster) ?(?!.*--help)/;
/** The size of a written file, such as the `4.9 MB` of `Wrote chapter.html (4.9 MB)`. It depends on the build. */
const FILE_SIZE = /(?<=[(（])\S+ [KM]B(?=[)）]$)/gm;
const PAGE_PORT = 8080;
const BROKER_PORT = 9092;

/** `page` is relative to the repository. `markdown` is its text, or a part of that. */
export function stepsOf(page: string, markdown = readFileSync(join(root, page), "utf8")): Step[] {
  return [...markdown.matchAll(BLOCK_OR_PICTURE)].flatMap((match): Step[] => {
    const { 2: language, 3: text = "", 4: picture, index } = match;
    if (picture) return [{ kind: "picture", file: join(root, dirname(page), picture) }];
    if (language === "console")
      return Array.from(text.matchAll(COMMAND), ({ 0: whole, 1: command = "", 2: output = "", index: offset }) => {
        const at = markdown.indexOf("\n", index) + 1 + offset + whole.length - output.length;
        return { kind: "command", command, output, at };
      });
    const [saved, appended] = [SAVE, APPEND].map((pattern) => pattern.exec(markdown.slice(0, index))?.[1]);
    if (saved) return [{ kind: "save", file: saved, text }];
    return appended ? [{ kind: "append", file: appended, text }] : [];
  });
}

export const hasFileSize = (output: string): boolean => output.search(FILE_SIZE) >= 0;

const withoutFileSizes = (output: string): string => output.replace(FILE_SIZE, "SIZE");

/**
 * In the manual, `…` stands for any text within a line. On a line of its own, it stands for any lines. The size of a
 * file stands for any size.
 */
export function shows(documented: string, printed: string): boolean {
  const lines = withoutFileSizes(documented).match(/.*\n/g) ?? [];
  const pattern = lines.map((line) => (line === "…\n" ? "(?:.*\n)+" : RegExp.escape(line).replaceAll("…", ".*")));
  return new RegExp(`^${pattern.join("")}$`).test(withoutFileSizes(printed));
}

export function write(directory: string, { kind, file, text }: FileStep): void {
  const path = join(directory, file);
  mkdirSync(dirname(path), { recursive: true });
  if (kind === "save") writeFileSync(path, text);
  else appendFileSync(path, `\n${text}`);
}

function onFreePorts(command: string): string {
  if (command.includes("steplog cluster")) return command;
  if (command.startsWith("steplog broker")) return `${command} --set listeners=PLAINTEXT://127.0.0.1:0`;
  return `${command.replace("--listen", "--listen 0")} --port 0`;
}

/** A project with both packages and kafkajs, in which one server at a time keeps running. */
export class Reader {
  readonly directory = projectWithNative();
  /** Of the running server's page. */
  url = "";
  #server: Running | undefined;
  /** The running server's addresses, by those that it has in the manual. */
  #addresses = new Map<string, string>();

  constructor() {
    symlinkSync(join(root, "node_modules/kafkajs"), join(this.directory, "node_modules/kafkajs"));
  }

  /** Resolves to what the command prints. Of a server, that is its standard output until it is ready. */
  async run(command: string): Promise<string> {
    let printed = await (SERVER.test(command) ? this.#serve(command) : this.#complete(command));
    for (const [documented, actual] of this.#addresses) printed = printed.replaceAll(actual, documented);
    return printed.replace(/[ \t]+$/gm, "");
  }

  async close(): Promise<void> {
    await this.#server?.stop();
  }

  #start(script: string): Running {
    for (const [documented, actual] of this.#addresses) script = script.replaceAll(documented, actual);
    // npx would add a second to each command, and would not pass Ctrl-C on. kafkajs makes some versions of Node warn.
    const environment = [`PATH=${dirname(nativeBinary)}${delimiter}${process.env["PATH"]}`, "NODE_NO_WARNINGS=1"];
    script = script.replaceAll("npx steplog", "node node_modules/.bin/steplog");
    return start(this.directory, "env", "-u", "NODE_TEST_CONTEXT", ...environment, "sh", "-c", script);
  }

  async #complete(command: string): Promise<string> {
    return (await this.#start(`exec 2>&1 </dev/null; ${command}`).ended).stdout;
  }

  async #serve(command: string): Promise<string> {
    await this.close();
    const server = (this.#server = this.#start(`exec ${onFreePorts(command)}`));
    const isReady = command.includes(" lab") && !command.includes("--listen") ? /http:.*\n/ : /^ready .*\n/m;
    await untilPrinted(server, isReady);
    const { stdout } = server.output;
    this.url = /http:\S+/.exec(stdout)?.[0] ?? "";
    const brokers = /^ready .*/m.exec(stdout)?.[0].match(/127\.0\.0\.1:\d+/g) ?? [];
    this.#addresses = new Map(brokers.map((address, index) => [`127.0.0.1:${BROKER_PORT + index}`, address]));
    if (this.url) this.#addresses.set(`127.0.0.1:${PAGE_PORT}`, new URL(this.url).host);
    return stdout;
  }
}
