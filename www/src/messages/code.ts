// The Code tab's text.

import type { Language } from "./language.js";

const en = {
  client: "Client",
  notation: "Notation",
  java: "Java",
  script: "Script",
  listing: (client: string): string => `Program of ${client}`,
  defaults: "Default settings",
  copy: "Copy",
  copyHint: (file: string): string => `Copy the complete program, ${file}`,
  copied: "Copied",
  copyFailed: "Copy failed",
  waiting: "waiting",
  raw: "This client sends raw protocol frames, so it has no Java version.",
  empty: "No client in this experiment runs a program.",
};

const zh: typeof en = {
  client: "客户端",
  notation: "代码形式",
  java: "Java",
  script: "实验脚本",
  listing: (client) => `${client} 的程序`,
  defaults: "默认配置",
  copy: "复制",
  copyHint: (file) => `复制完整程序 ${file}`,
  copied: "已复制",
  copyFailed: "复制失败",
  waiting: "等待中",
  raw: "这个客户端直接发送协议帧，没有对应的 Java 代码。",
  empty: "这个实验中没有运行程序的客户端。",
};

export const codeMessages: Record<Language, typeof en> = { en, zh };
