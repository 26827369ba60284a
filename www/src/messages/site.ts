// The text of the landing page, of <step-fact> and of the book's static pictures.

import type { Language } from "./language.js";

const en = {
  pageTitle: "steplog: Kafka, step by step",
  start: "Start with lesson 1",
  playground: "Open the playground",
  browse: "All lessons",
  lessons: "Lessons",
  more: "More experiments",
  moreNote: "Full-size runs and special cases.",
  fullSize: " (full size)",
  search: "Search lessons and experiments",
  found: (count: number): string => (count === 1 ? "1 result" : `${count} results`),
  nothingFound: (query: string): string => `Nothing matches “${query}”. Try a Kafka term, such as acks or rebalance.`,
  catalogFailed: "The list of lessons could not be loaded.",
  position: (number: number, count: number): string => `Lesson ${number} of ${count}`,
  related: "Related lessons",
  previous: "Previous lesson",
  next: "Next lesson",
  lessonOfRun: "The lesson for this experiment",
  factFailed: "(not available)",
  noSuchFact: (experiment: string, name: string, names: string[]): string =>
    `The experiment “${experiment}” has no fact called “${name}”. It has: ${names.join(", ")}.`,
  withoutScript: "Stepping needs JavaScript. These are the lesson's steps, followed by its result.",
};

const zh: typeof en = {
  pageTitle: "steplog：一步一步看懂 Kafka",
  start: "从第 1 课开始",
  playground: "自由实验",
  browse: "全部课程",
  lessons: "课程",
  more: "更多实验",
  moreNote: "完整规模的实验和特殊情况。",
  fullSize: "（完整实验）",
  search: "搜索课程和实验",
  found: (count) => `找到 ${count} 项`,
  nothingFound: (query) => `没有找到“${query}”。试试 Kafka 术语，例如 acks 或再均衡。`,
  catalogFailed: "课程列表加载失败。",
  position: (number, count) => `第 ${number} 课，共 ${count} 课`,
  related: "相关课程",
  previous: "上一课",
  next: "下一课",
  lessonOfRun: "本实验对应的课程",
  factFailed: "（无法计算）",
  noSuchFact: (experiment, name, names) => `实验“${experiment}”没有名为“${name}”的结果。可选：${names.join("、")}。`,
  withoutScript: "单步执行需要启用 JavaScript。以下是本课的各个步骤和最终结果。",
};

export const siteMessages: Record<Language, typeof en> = { en, zh };
