// Gives the Kafka commands and Java listings of a page that has `data-step-commands` their controls.

import { CodeBlock } from "../code-block.js";
import { KAFKA_COMMAND } from "../kafka-command.js";
import { ALL_BLOCKS, type StepCommand } from "./step-command.js";

const SHELL =
  /^(sh|bash|zsh|shell(-?session|script)?|console|terminal|cmd|bat|batch|dos|powershell|text|txt|plain(text)?|none|default)$/;

const KAFKA_JAVA = /kafka|producer|consumer|admin|partitioner|serializer|\bvoid\s+main\b/i;

const controls = new Map<HTMLElement, StepCommand>();

/** Call after each change of the page. */
export function addControls(): void {
  for (const [pre, command] of controls)
    if (!pre.isConnected || !command.isConnected) {
      command.remove();
      controls.delete(pre);
    }
  for (const pre of document.querySelectorAll<HTMLElement>("pre:not(step-command pre, step-lab pre)")) {
    const scope = pre.closest(`[${ALL_BLOCKS}]`) ?? document.querySelector(`script[${ALL_BLOCKS}]`);
    const lab = scope?.getAttribute(ALL_BLOCKS) ?? "off";
    if (lab === "off" || controls.has(pre)) continue;
    const block = new CodeBlock(pre);
    const { language = "sh", text, isSetup } = block;
    if (!(language === "java" ? KAFKA_JAVA.test(text) && !isSetup : SHELL.test(language) && KAFKA_COMMAND.test(text)))
      continue;
    const command = Object.assign(document.createElement("step-command") as StepCommand, { pre, for: lab });
    controls.set(pre, command);
    block.frame.after(command);
  }
}
