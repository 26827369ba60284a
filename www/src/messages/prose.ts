// The text of the elements that an author puts around a lab: <step-link> and <step-command>.

import type { Language } from "./language.js";

const en = {
  run: "Run",
  stop: "Stop",
  edit: "Edit",
  edited: "Edited",
  editNotSaved: "This browser cannot save your edit. Copy it before you leave.",
  restoreEdit: "Restore my edit",
  reset: "Reset the page",
  output: "Output",
  input: "Type a line and press Enter",
  running: "Running…",
  noOutput: "Done, without output.",
  onCopy: "This ran on a copy of the lesson, starting at its current step.",
  noLab: (name: string, known: string[]): string =>
    `This page has no <step-lab>${name && ` with the id or experiment “${name}”`}.` +
    (name && known.length > 0 ? ` It has: ${known.join(", ")}.` : ""),
  noKnob: (name: string, known: string[]): string =>
    `The lab has no knob called “${name}”. ${known.length > 0 ? `It has: ${known.join(", ")}.` : "It has no knobs."}`,
  noKnobValue: (name: string, value: string, known: string[]): string =>
    `${name}=${value} is not valid. Use one of: ${known.join(", ")}.`,
  noStep: (step: number, count: number): string => `There is no step ${step}. The lab has ${count}.`,
  notInPicture: (names: string[]): string =>
    `The picture at this step has no ${names.map((name) => `“${name}”`).join(" or ")} to highlight. ` +
    "Use a name from the picture, such as “broker 2”, “orders-0” or “high watermark”.",
  linkToPlayground: "A link can only bring a playground into view. To change its cluster, use <step-command>.",
  noBlock: "This <step-command> has no code block. In Markdown, leave a blank line before and after the block.",
  stageTitle: "The cluster of this code block",
  backToLab: "Back to the lab",
  forReal: "Run for real",
  outOfOrder: "This block may depend on the ones before it, which have not run in order.",
  runEarlier: "Start over and run the earlier blocks",
  earlierFailed: (firstLine: string): string => `The earlier block “${firstLine}” failed:`,
  clientNeedsLab: (client: string): string => `as="${client}" needs a lab with that client. Name it with for="ID".`,
  clientNeedsJava: (client: string): string =>
    `as="${client}" takes a Java block without shell set-up. Declare topics and records in the lab's file.`,
  setupFailed: "A hidden set-up failed:",
  noTerminal: "Three blocks of commands are still running on this cluster, and no more can.",
  needsInput: "It waits for the rest of a command, or for an editor.",
  commandFailed: "A command ended with an error.",
  factFails: (fact: string, value: string, expected: string): string =>
    `The lab's fact “${fact}” is ${value}, but must be ${expected}.`,
  stuck: (seconds: number): string => `It has not ended after ${seconds} s of virtual time, and does nothing.`,
  labStuck: (seconds: number): string =>
    `The lab has not ended after ${seconds} s of virtual time. Give an endless program \`stop_at\` in the lab's file.`,
  otherOutput: "It printed something other than the block that is marked as its output.",
  didNotFail: "It is marked with data-step-fails, but did not fail.",
  failedAsMarked: (problem: string): string => `It failed, as marked: ${problem}`,
  endless: (seconds: number): string => `It got Ctrl-C after ${seconds} s of virtual time.`,
  receivedNothing: "Its consumer received no record.",
  onlyCompiled: "It compiles, and has nothing to run.",
  supplied: (names: string[]): string => `It ran with samples for: ${names.join(", ")}.`,
  unexpectedError: (error: string): string =>
    `It has an error, and no marked output shows that this is meant: ${error}`,
  noBroker: "It received nothing, since every broker is down.",
  failsToCompile: 'If it must not compile, write data-step-fails="compile".',
  notJudged: "None of the lab's facts applies to these knob values.",
  beforeEdit: (value: string): string => `(the lab expects ${value} of the original listing)`,
};

export type ProseMessages = typeof en;

const zh: ProseMessages = {
  run: "运行",
  stop: "停止",
  edit: "编辑",
  edited: "已修改",
  editNotSaved: "当前浏览器无法保存修改，离开前请先复制。",
  restoreEdit: "恢复我的修改",
  reset: "重置本页",
  output: "输出",
  input: "输入一行，按回车发送",
  running: "正在运行…",
  noOutput: "已完成，没有输出。",
  onCopy: "命令运行在课程的集群拷贝上，从当前步骤开始。",
  noLab: (name, known) =>
    `本页没有${name && ` id 或 experiment 为“${name}”的`} <step-lab>。` +
    (name && known.length > 0 ? `可选：${known.join("、")}。` : ""),
  noKnob: (name, known) =>
    `这个实验没有名为“${name}”的选项。${known.length > 0 ? `可选：${known.join("、")}。` : "它没有任何选项。"}`,
  noKnobValue: (name, value, known) => `${name}=${value} 无效，可选值：${known.join("、")}。`,
  noStep: (step, count) => `没有第 ${step} 步，这个实验共 ${count} 步。`,
  notInPicture: (names) =>
    `这一步的图中没有${names.map((name) => `“${name}”`).join("、")}，无法高亮。` +
    "请使用图中的名称，例如“broker 2”、“orders-0”或“高水位”。",
  linkToPlayground: "链接只能把自由实验滚动到可见位置。要改变其中的集群，请用 <step-command>。",
  noBlock: "这个 <step-command> 中没有代码块。在 Markdown 中，代码块前后要各留一个空行。",
  stageTitle: "这个代码块的集群",
  backToLab: "返回实验",
  forReal: "真实运行",
  outOfOrder: "这个代码块可能依赖前面的代码块，而它们没有按顺序运行。",
  runEarlier: "从头开始，先运行前面的代码块",
  earlierFailed: (firstLine) => `前面的代码块“${firstLine}”失败了：`,
  clientNeedsLab: (client) => `as="${client}" 需要一个包含该客户端的实验。请用 for="ID" 指定。`,
  clientNeedsJava: (client) =>
    `as="${client}" 只适用于不带 shell 准备命令的 Java 代码块。topic 和消息请在实验文件中声明。`,
  setupFailed: "隐藏的准备命令失败了：",
  noTerminal: "这个集群上已有三个命令块在运行，不能再多。",
  needsInput: "命令不完整，或在等待编辑器。",
  commandFailed: "有命令以错误结束。",
  factFails: (fact, value, expected) => `实验结果“${fact}”应为 ${expected}，实际为 ${value}。`,
  stuck: (seconds) => `虚拟时间 ${seconds} 秒后仍未结束，也没有任何进展。`,
  labStuck: (seconds) => `实验在虚拟时间 ${seconds} 秒后仍未结束。请在实验文件中为不会退出的程序设置 \`stop_at\`。`,
  otherOutput: "实际输出与标记的输出块不一致。",
  didNotFail: "它标记了 data-step-fails，但没有失败。",
  failedAsMarked: (problem) => `按标记失败：${problem}`,
  endless: (seconds) => `虚拟时间 ${seconds} 秒后用 Ctrl-C 停止。`,
  receivedNothing: "消费者没有收到任何消息。",
  onlyCompiled: "编译通过，没有可运行的语句。",
  supplied: (names) => `这些名字使用了示例值：${names.join("、")}。`,
  unexpectedError: (error) => `出现了错误，且没有标记的输出表明这是有意的：${error}`,
  noBroker: "所有 broker 都已停止，它没有收到任何消息。",
  failsToCompile: '如果它本应无法编译，请写 data-step-fails="compile"。',
  notJudged: "实验的预期结果都不适用于当前选项值。",
  beforeEdit: (value) => `（原代码的预期值：${value}）`,
};

export const proseMessages: Record<Language, ProseMessages> = { en, zh };
