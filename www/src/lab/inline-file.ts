// The experiment file that an author has written inside <step-lab>: in a script element, or in a Markdown code block.

import { CodeBlock, dedent } from "../dom/code-block.js";

/** Markdown ends a block of HTML at a blank line, and turns the text after it into these elements. */
const MARKDOWN_OUTPUT = /^\s*<(p|pre|h[1-6]|ul|ol|blockquote|table|div)[\s>]/m;
/** Matches a line that only an experiment file has, such as `[[topic]]` or `cluster.brokers = 3`. */
const EXPERIMENT_KEY = /^\[*(topic|client|cluster)\s*[\].=]/m;

export async function documentParsed(): Promise<void> {
  if (document.readyState === "loading")
    await new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve, { once: true }));
}

/**
 * The experiment file in the lab's script element. The pages that steplog generates put it in the attribute
 * `data-toml` instead, because an attribute can also hold the text `</script>`.
 */
export function inlineScript(lab: Element): string {
  return (
    lab.getAttribute("data-toml") ?? dedent(lab.querySelector(':scope > script[type$="/toml"]')?.textContent ?? "")
  );
}

/** The file in the lab's first TOML code block. Some highlighters do not name a block's language. */
export function inlineCodeBlock(lab: Element): string {
  const isToml = ({ language, text }: CodeBlock): boolean =>
    language ? language === "toml" : EXPERIMENT_KEY.test(text);
  return CodeBlock.inside(lab).find(isToml)?.text ?? "";
}

/**
 * Whether a script element contains HTML that a Markdown processor has produced from its text.
 * Call this only if the script does not compile, because a string in a valid file may contain such a line too.
 */
export function hasMarkdownOutput(script: string): boolean {
  return MARKDOWN_OUTPUT.test(script);
}

/** Whether Markdown has left a code fence as text, which it does if no blank line precedes the fence. */
export function hasUnrenderedFence(lab: Element): boolean {
  return /(```|~~~)\s*toml/.test(lab.textContent);
}
