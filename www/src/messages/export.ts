// The Share popover, and the text in exported files.

import type { Format } from "../basics/export-formats.js";
import type { Language } from "./language.js";

const en = {
  linkHint: "This link opens the experiment with your changes, at this position.",
  typed: (count: number): string => `Anyone with the link or tag can read all of this input (${count}):`,
  password:
    "This run seems to hold a password. Earlier versions of the code are shared too, so remove it and start a new run.",
  copy: "Copy link",
  embed: "Embed this state in your page",
  copyTag: "Copy tag",
  relativeSource: "src is relative to this page. Adjust it for another one.",
  heading: "Export for pages without scripts",
  thisPicture: "This picture",
  allSteps: "All steps",
  formats: {
    png: "PNG",
    svg: "SVG",
    strip: "One image",
    gif: "GIF",
    markdown: "Markdown",
  } satisfies Record<Format, string>,
  working: "Exporting…",
  saved: (file: string): string => `Downloaded ${file}`,
  failed: "The export failed.",
  gifTooLarge: "This run does not fit into a GIF of 2 MB. Export its steps as one image instead.",
  before: "The cluster before the first action.",
  imageOfStep: (step: number): string => `Step ${step}`,
  answer: (answer: string): string => `Answer: ${answer}`,
  openLive: "Step through this yourself",
};

export type ExportMessages = typeof en;

const zh: ExportMessages = {
  linkHint: "打开这个链接，会带着你的修改回到当前位置。",
  typed: (count) => `拿到链接或标签的人能看到以下全部输入（共 ${count} 项）：`,
  password: "这次运行中似乎含有密码。运行过的旧代码也会被分享，所以请删除密码后重新开始。",
  copy: "复制链接",
  embed: "把当前状态嵌入你的页面",
  copyTag: "复制标签",
  relativeSource: "src 是相对于本页的路径，用在其他页面时需要调整。",
  heading: "导出到不支持脚本的页面",
  thisPicture: "当前画面",
  allSteps: "全部步骤",
  formats: { png: "PNG", svg: "SVG", strip: "长图", gif: "GIF 动图", markdown: "Markdown" },
  working: "正在导出…",
  saved: (file) => `已下载 ${file}`,
  failed: "导出失败。",
  gifTooLarge: "这次运行无法压缩成 2 MB 以内的 GIF，请改为导出长图。",
  before: "操作之前的集群。",
  imageOfStep: (step) => `第 ${step} 步`,
  answer: (answer) => `答案：${answer}`,
  openLive: "打开交互版，自己动手试一试",
};

export const exportMessages: Record<Language, ExportMessages> = { en, zh };
