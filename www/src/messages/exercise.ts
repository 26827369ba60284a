// The text around an exercise. The engine has its verdicts.

import type { Language } from "./language.js";

const en = {
  check: "Check",
  cancel: "Cancel",
  checking: "Checking…",
  progress: (run: number, total: number): string => `Run ${run} of up to ${total}`,
  passed: "Solved.",
  showRun: "Show this run",
  showRunAt: (line: number): string => `Show this run at line ${line}`,
  edited: "You have edited the code since.",
  hint: "Hint",
  nextHint: "Next hint",
  hideHint: "Hide the hint",
  solution: "Solution",
  useSolution: "Put it in the editor",
  reset: "Reset",
  resetHint: "Back to the starter. Undo in the editor restores your code.",
};

export type ExerciseMessages = typeof en;

const zh: ExerciseMessages = {
  check: "检查",
  cancel: "取消",
  checking: "正在检查…",
  progress: (run, total) => `第 ${run} 次运行，最多 ${total} 次`,
  passed: "已通过。",
  showRun: "查看这次运行",
  showRunAt: (line) => `在第 ${line} 行查看这次运行`,
  edited: "此后代码已经修改过。",
  hint: "提示",
  nextHint: "下一条提示",
  hideHint: "收起提示",
  solution: "参考答案",
  useSolution: "放入编辑器",
  reset: "重置",
  resetHint: "恢复初始代码。在编辑器里撤销可以找回你的代码。",
};

export const exerciseMessages: Record<Language, ExerciseMessages> = { en, zh };
