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
  showStage: "Show the cluster",
  backToLab: "Back to the lab",
  forReal: "Run for real",
  outOfOrder: "The blocks have not run in order, which may be the cause of this result.",
  earlierActions: "This cluster has kept your earlier actions, also those of other visits. They may be the cause.",
  repeated: "This block has run on this cluster before, which may be the cause of this result.",
  savedActions: "This block's cluster still has your earlier actions, which the browser has saved.",
  startOver: "Start over",
  runEarlier: "Start over and run the earlier blocks",
  runAnew: "Start over and run it again",
  runWithEarlier: "Run with the earlier blocks",
  earlierFailed: (firstLine: string): string => `The earlier block “${firstLine}” failed:`,
  clientNeedsLab: (client: string): string => `as="${client}" needs a lab with that client. Name it with for="ID".`,
  clientNeedsJava: (client: string): string =>
    `as="${client}" takes a Java block without shell set-up. Declare topics and records in the experiment file.`,
  noTerminal: "Every terminal of the playground has a running command. Stop one of them first.",
  startedOver: "The cluster has started over. Run the block again.",
  setupFailed: "A hidden set-up failed:",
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
  onCopy: "命令运行在实验的集群拷贝上，从当前步骤开始。",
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
  showStage: "显示集群",
  backToLab: "返回实验",
  forReal: "真实运行",
  outOfOrder: "各代码块没有按顺序运行，这可能是出现这个结果的原因。",
  earlierActions: "这个集群保留了你先前的操作，包括以往访问时的，这可能是出现这个结果的原因。",
  repeated: "这个代码块已经在这个集群上运行过，这可能是出现这个结果的原因。",
  savedActions: "这个代码块的集群还保留着浏览器保存的你先前的操作。",
  startOver: "从头开始",
  runEarlier: "从头开始，先运行前面的代码块",
  runAnew: "从头开始，再运行一次",
  runWithEarlier: "连同前面的代码块一起运行",
  earlierFailed: (firstLine) => `前面的代码块“${firstLine}”失败了：`,
  clientNeedsLab: (client) => `as="${client}" 需要一个包含该客户端的实验。请用 for="ID" 指定。`,
  clientNeedsJava: (client) =>
    `as="${client}" 只适用于不带 shell 准备命令的 Java 代码块。topic 和消息请在实验文件中声明。`,
  noTerminal: "自由实验的每个终端都有命令正在运行，请先停止其中一条。",
  startedOver: "集群已重新开始，请再次运行这个代码块。",
  setupFailed: "隐藏的准备命令失败了：",
  beforeEdit: (value) => `（原代码的预期值：${value}）`,
};

export const proseMessages: Record<Language, ProseMessages> = { en, zh };
