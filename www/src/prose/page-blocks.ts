// Gives the Kafka commands and Java listings of a page that has `data-step-commands` their controls.

import { CodeBlock } from "../code-block.js";
import { KAFKA_COMMAND } from "../kafka-command.js";
import { isPlainKafkaJava } from "./plain-java.js";
import { ALL_BLOCKS, type StepCommand } from "./step-command.js";

const SHELL =
  /^(sh|bash|zsh|shell(-?session|script)?|console|terminal|cmd|bat|batch|dos|powershell|text|txt|plain(text)?|none|default)$/;

/** What JSX and Python-Markdown write for the attribute without a value. */
const NO_VALUE = ["true", ALL_BLOCKS];

/** VitePress finds a tab's block by its index among its siblings, so the controls go after the whole group. */
const CODE_GROUP = ".vp-code-group";

const controls = new Map<HTMLElement, { command: StepCommand; frame: Element }>();

// A change of the layout inside the callback would be reported as an error.
const frames = new ResizeObserver(() => requestAnimationFrame(hideInactiveControls));

/** Tabs may hide a block itself, and not a panel that also contains its controls. */
function hideInactiveControls(): void {
  const all = [...controls.values()];
  const inactive = new Set(all.filter(({ frame }) => getComputedStyle(frame).display === "none"));
  for (const one of all) one.command.hidden = inactive.has(one);
}

/** Call after each change of the page. */
export function addControls(): void {
  for (const [pre, { command, frame }] of controls)
    if (!pre.isConnected || !command.isConnected) {
      command.remove();
      frames.unobserve(frame);
      controls.delete(pre);
    }
  for (const pre of document.querySelectorAll<HTMLElement>("pre:not(step-command pre, step-lab pre)")) {
    const scope = pre.closest(`[${ALL_BLOCKS}]`) ?? document.querySelector(`script[${ALL_BLOCKS}]`);
    const lab = scope?.getAttribute(ALL_BLOCKS) ?? "off";
    if (lab === "off" || controls.has(pre)) continue;
    const { language = "sh", text, isSetup, frame } = new CodeBlock(pre);
    if (!(language === "java" ? isPlainKafkaJava(text) && !isSetup : SHELL.test(language) && KAFKA_COMMAND.test(text)))
      continue;
    const command = Object.assign(document.createElement("step-command") as StepCommand, {
      pre,
      for: NO_VALUE.includes(lab) ? "" : lab,
    });
    controls.set(pre, { command, frame });
    (frame.closest(CODE_GROUP) ?? frame).after(command);
    frames.observe(frame);
  }
  hideInactiveControls();
}
