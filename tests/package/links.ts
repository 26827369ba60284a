// Finds dead links in a tree of HTML and Markdown files. It reads Markdown as GitHub does, not with the site's renderer.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix, sep } from "node:path";
import Slugger from "github-slugger";
import createMarkdown from "markdown-it";
import { type DefaultTreeAdapterTypes, parse } from "parse5";

type Node = DefaultTreeAdapterTypes.Node;

interface Document {
  links: Set<string>;
  ids: Set<string>;
  /** The anchors of its headings, in order. */
  headings: string[];
}

/** Relative paths with forward slashes. */
export const filesBelow = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((file) => statSync(join(directory, file)).isFile())
    .map((file) => file.replaceAll(sep, "/"))
    .sort();

function childrenOf(node: Node): Node[] {
  if ("content" in node) return node.content.childNodes;
  return "childNodes" in node ? node.childNodes : [];
}

const textOf = (node: Node): string => ("value" in node ? node.value : childrenOf(node).map(textOf).join(""));

function readDocument(file: string): Document {
  const text = readFileSync(file, "utf8");
  const isMarkdown = file.endsWith(".md");
  const { links, ids, headings }: Document = { links: new Set(), ids: new Set(), headings: [] };
  const slugger = new Slugger();
  const visit = (node: Node): void => {
    const isHeading = /^h[1-6]$/.test(node.nodeName);
    if (isHeading && isMarkdown) headings.push(slugger.slug(textOf(node)));
    for (const { name, value } of "attrs" in node ? node.attrs : []) {
      if (name === "href" || name === "src") links.add(value);
      else if (name === "id" && isHeading) headings.push(value);
      else if (name === "id") ids.add(value);
    }
    childrenOf(node).forEach(visit);
  };
  visit(parse(isMarkdown ? createMarkdown({ html: true }).render(text) : text, { scriptingEnabled: false }));
  return { links, ids, headings };
}

export class Tree {
  readonly files: string[];
  readonly #directory: string;
  readonly #documents = new Map<string, Document>();

  /** Only `files` count as present, so a link cannot leave the tree or differ in case from its target. */
  constructor(directory: string, files = filesBelow(directory)) {
    this.#directory = directory;
    this.files = files;
  }

  document(file: string): Document {
    const document = this.#documents.get(file) ?? readDocument(join(this.#directory, file));
    this.#documents.set(file, document);
    return document;
  }

  /** Whether a link in the file `from` has a target. */
  resolves(from: string, link: string): boolean {
    const [, path = "", anchor] = /^([^?#]*)[^#]*#?(.*)$/s.exec(link)?.map(decodeURIComponent) ?? [];
    // The site can be published under any path.
    if (path.startsWith("/")) return false;
    let target = path ? posix.join(posix.dirname(from), path) : from;
    if (!this.files.includes(target)) {
      // GitHub lists a directory, and a web host does not.
      if (from.endsWith(".md") && !anchor) return this.files.some((file) => file.startsWith(posix.join(target, "/")));
      target = posix.join(target, from.endsWith(".md") ? "README.md" : "index.html");
      if (!this.files.includes(target)) return false;
    }
    // A share link has its parameters in the fragment.
    if (!anchor || anchor.includes("=")) return true;
    const { ids, headings } = this.document(target);
    return ids.has(anchor) || headings.includes(anchor);
  }

  /** Of the files that match. Links to other sites are not followed. */
  deadLinks(pages: RegExp): string[] {
    const links = this.files
      .filter((file) => pages.test(file))
      .flatMap((file) => [...this.document(file).links].map((link) => ({ file, link })))
      .filter(({ link }) => !/^(https?|mailto|data):/.test(link));
    if (links.length === 0) throw new Error(`${this.#directory} has no links in files like ${pages}`);
    return links.filter(({ file, link }) => !this.resolves(file, link)).map(({ file, link }) => `${file}: ${link}`);
  }
}
