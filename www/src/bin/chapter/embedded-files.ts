// Puts the labs, images and style sheets that a chapter names into its markup.

import { dirname } from "node:path";
import { defaultTreeAdapter } from "parse5";

import { messageOf } from "../../messages/error-message.js";
import { UsageError } from "../command.js";
import { experimentName } from "../experiment-file.js";
import { printable } from "../output.js";
import type { MarkdownFile, MarkdownTag } from "./markdown.js";

/** A CSS comment, a `url(…)` or an `@import`. Comments are matched so that the references in them are skipped. */
const CSS_URL = /\/\*[^]*?\*\/|url\(\s*(?:"([^"]*)"|'([^']*)'|([^\s)]*))\s*\)|@import\s*["']([^"']*)["']/g;

/**
 * A lab that cannot be embedded is an error. An image or a style sheet only gets a warning, since the page works
 * without.
 */
export function embedFiles(file: MarkdownFile): void {
  const { project, source } = file;
  for (const tag of file.tags) {
    const isStyleSheet = tag.localName === "link" && tag.getAttribute("rel")?.toLowerCase() === "stylesheet";
    const attribute = isStyleSheet ? "href" : "src";
    const address = tag.getAttribute(attribute) ?? "";
    const path = project.find(address);
    if (!path) continue;

    const namesLab = ["step-lab", "step-fact"].includes(tag.localName);
    try {
      if (namesLab) embedLab(tag, path, file);
      else if (isStyleSheet) embedStyleSheet(tag, path, file);
      else tag.setAttributes({ src: project.readImage(path) });
    } catch (cause) {
      const why = messageOf(cause, source.language);
      if (namesLab) throw new UsageError(printable(source.describe(tag.place, why)), { cause });
      source.warn(tag.place, source.say.notEmbedded(`${attribute}="${address}"`, why));
    }
  }
}

function embedLab(tag: MarkdownTag, path: string, { project, listedClients }: MarkdownFile): void {
  const toml = project.readLab(path, listedClients);
  if (tag.localName === "step-lab") {
    const id = tag.id || experimentName(path);
    tag.setAttributes({ src: "", id, "data-file-name": tag.src, "data-toml": toml });
  } else {
    tag.setAttributes({ src: `data:,${encodeURIComponent(toml)}` });
  }
}

function embedStyleSheet(tag: MarkdownTag, path: string, { project, source }: MarkdownFile): void {
  const css = project.readStyleSheet(path).replace(CSS_URL, (written, ...groups: string[]) => {
    // At most one of the pattern's four groups has the address.
    const image = project.find(groups.slice(0, 4).join(""), dirname(path));
    try {
      return image ? `url("${project.readImage(image)}")` : written;
    } catch (error) {
      source.warn(tag.place, `${path}: ${source.say.notEmbedded(written, messageOf(error, source.language))}`);
      return written;
    }
  });

  tag.setAttributes({ rel: "", href: "" });
  tag.rename("style");
  defaultTreeAdapter.insertText(tag.element, css.replaceAll("</", "<\\/"));
}
