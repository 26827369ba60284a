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

/** The file in the lab's script element. Our own pages use an attribute instead, which can also hold `</script>`. */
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
 * Whether Markdown has damaged a script. Call it only if the script does not compile: a string may hold such a line.
 */
export function hasMarkdownOutput(script: string): boolean {
  return MARKDOWN_OUTPUT.test(script);
}

/** Whether Markdown has left a code fence as text, which it does if no blank line precedes the fence. */
export function hasUnrenderedFence(lab: Element): boolean {
  return /(```|~~~)\s*toml/.test(lab.textContent);
}
