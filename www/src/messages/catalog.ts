// The text of the landing page's lists, and of the book's links to them. It loads on demand.

import type { Language } from "./language.js";
import { counted } from "./plural.js";

const en = {
  lessons: "Lessons",
  lessonsNote: (count: number): string => `${count} lessons in learning order. Each has three to seven steps.`,
  progress: (finished: number, count: number): string => `${finished} of ${count} finished`,
  finished: "finished",
  route: "Your first half hour",
  routeNote: (count: number): string => `${count} lessons that cover the essentials`,
  recap: "Recap of your first half hour",
  exercises: "Exercises",
  exercisesNote: "Fix a short Java program. Check runs it with crashes and other faults, and shows a run that fails.",
  solved: "solved",
  challenges: "Challenges",
  challengesNote: "Each gives you a running cluster and a goal. There is a hint and a solution if you need them.",
  more: "More experiments",
  moreNote: (count: number): string => `${count} full-size runs and special cases`,
  fullSize: " (full size)",

  search: "Search lessons and experiments",
  found: (shown: number, count: number): string =>
    shown < count ? `The first ${shown} of ${count} results` : counted(count, "result"),
  nothingFound: (query: string): string => `Nothing matches “${query}”. Try a Kafka term, such as acks or rebalance.`,
  searchFailed: "The search could not be loaded.",
  inBook: "In the book",
  lesson: (number: number): string => `Lesson ${number}`,
  experiments: "Lessons and experiments",

  position: (number: number, count: number): string => `Lesson ${number} of ${count}`,
  related: "Related lessons",
  previous: "Previous lesson",
  next: "Next lesson",
  challenge: "Do it yourself",
  exercise: "Write the code",
  nextExercise: "Next exercise",
  lessonOfRun: "The lesson for this experiment",
  readInBook: "Read about it in the book",

  features: "Beyond the lessons",
  console: {
    title: "Run Kafka’s tools in the console",
    text: "The playground has a cluster of your own. Create topics, send records and crash brokers, with buttons or with Kafka’s command-line tools.",
    link: "Open the console",
  },
  clients: {
    title: "Connect real clients",
    text: "The same broker runs on your machine and in your tests, without Docker or a JVM. It is tested with Java, Python, Go and Node clients.",
    link: "Running it for real",
  },
  checks: {
    title: "Checked against Apache Kafka",
    text: "steplog is not Apache Kafka. Its tests compare it with recordings of Apache Kafka 4.3.0. In a lab, “How this is checked” lists the compared values.",
    link: "Output compared with Apache Kafka",
  },
};

const zh: typeof en = {
  lessons: "课程",
  lessonsNote: (count) => `共 ${count} 课，按学习顺序排列，每课三到七步。`,
  progress: (finished, count) => `已完成 ${finished} / ${count}`,
  finished: "已完成",
  route: "半小时入门",
  routeNote: (count) => `${count} 课掌握核心概念`,
  recap: "半小时入门回顾",
  exercises: "练习",
  exercisesNote: "修改一小段 Java 程序。检查时会注入崩溃等故障，并给出出错的那次运行。",
  solved: "已通过",
  challenges: "挑战",
  challengesNote: "在运行中的集群上达成指定目标。需要时可以查看提示和解法。",
  more: "更多实验",
  moreNote: (count) => `${count} 个完整规模的实验和特殊情况`,
  fullSize: "（完整实验）",

  search: "搜索课程和实验",
  found: (shown, count) => (shown < count ? `找到 ${count} 项，显示前 ${shown} 项` : `找到 ${count} 项`),
  nothingFound: (query) => `没有找到“${query}”。试试 Kafka 术语，例如 acks 或再均衡。`,
  searchFailed: "搜索加载失败。",
  inBook: "书中章节",
  lesson: (number) => `第 ${number} 课`,
  experiments: "课程与实验",

  position: (number, count) => `第 ${number} 课，共 ${count} 课`,
  related: "相关课程",
  previous: "上一课",
  next: "下一课",
  challenge: "自己动手",
  exercise: "动手写代码",
  nextExercise: "下一个练习",
  lessonOfRun: "本实验对应的课程",
  readInBook: "阅读书中的讲解",

  features: "课程之外",
  console: {
    title: "在终端里运行 Kafka 工具",
    text: "自由实验提供一个可以随意操作的集群。创建 topic、发送消息、让 broker 宕机，既可以点按钮，也可以用 Kafka 的命令行工具。",
    link: "打开终端",
  },
  clients: {
    title: "连接真实的客户端",
    text: "同一个 broker 也能在本机和测试代码中运行，不需要 Docker 和 JVM。已用 Java、Python、Go 和 Node 客户端测试。",
    link: "在真实环境中运行",
  },
  checks: {
    title: "与 Apache Kafka 对照验证",
    text: "steplog 不是 Apache Kafka，它的测试以 Apache Kafka 4.3.0 的实测记录为准。实验底部的“如何验证”列出了参与对照的数值。",
    link: "与 Apache Kafka 的输出对照",
  },
};

export const catalogMessages: Record<Language, typeof en> = { en, zh };
