// The text that the layout's scripts show, in the book, the manual and an author's chapters.

import type { Language } from "./language.js";

const en = {
  copy: "Copy",
  copied: "Copied",
  finished: "finished",
  search: "Search",
  close: "Close",
  searchFailed: "Search did not load. Check your connection and try again.",
};

const zh: typeof en = {
  copy: "复制",
  copied: "已复制",
  finished: "已完成",
  search: "搜索",
  close: "关闭",
  searchFailed: "无法加载搜索，请检查网络后重试。",
};

export const bookMessages: Record<Language, typeof en> = { en, zh };
