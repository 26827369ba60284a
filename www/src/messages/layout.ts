// The text in the HTML around a page of the book, the manual or an author's folder. No script has to load it.

import type { Language } from "./language.js";

const en = {
  book: { link: "Book", title: "Stepping through Kafka", searchHint: "Search the book and its lessons" },
  manual: { link: "Manual", title: "steplog manual", searchHint: "Search the manual" },
  language: "English",
  skip: "Skip to the text",
  site: "Site",
  playground: "Playground",
  overview: "Overview",
  contents: "Contents",
  adjacent: "Adjacent pages",
  prev: "Previous",
  next: "Next",
  searchChapters: "Search all chapters",
};

const zh: typeof en = {
  book: { link: "在线书", title: "单步走进 Kafka", searchHint: "搜索全书和课程" },
  manual: { link: "手册", title: "steplog 手册", searchHint: "搜索手册" },
  language: "中文",
  skip: "跳到正文",
  site: "站点",
  playground: "自由实验",
  overview: "概览",
  contents: "目录",
  adjacent: "相邻页面",
  prev: "上一页",
  next: "下一页",
  searchChapters: "搜索全部文章",
};

export const layoutMessages: Record<Language, typeof en> = { en, zh };
