// The text around the book's chapters.

import type { Language } from "./language.js";

const en = {
  title: "Stepping through Kafka",
  language: "English",
  skip: "Skip to the text",
  site: "Site",
  playground: "Playground",
  book: "Book",
  contents: "Contents",
  adjacent: "Adjacent pages",
  prev: "Previous",
  next: "Next",
  copy: "Copy",
  copied: "Copied",
  finished: "finished",
  search: "Search",
  searchHint: "Search the book and its lessons",
  close: "Close",
  searchFailed: "Search did not load. Check your connection and try again.",
};

const zh: typeof en = {
  title: "单步走进 Kafka",
  language: "中文",
  skip: "跳到正文",
  site: "站点",
  playground: "自由实验",
  book: "在线书",
  contents: "目录",
  adjacent: "相邻页面",
  prev: "上一页",
  next: "下一页",
  copy: "复制",
  copied: "已复制",
  finished: "已完成",
  search: "搜索",
  searchHint: "搜索全书和课程",
  close: "关闭",
  searchFailed: "无法加载搜索，请检查网络后重试。",
};

export const bookMessages: Record<Language, typeof en> = { en, zh };
