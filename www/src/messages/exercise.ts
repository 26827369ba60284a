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
  failedOtherRun: "The last check failed in a different run.",
  passedOtherRuns: "The last check passed, but did not include this run.",
  passedOtherCode: "This code passed the last check. The picture shows a run of different code.",
  showFailingRun: "Show the failing run",
  edited: "You have edited the code since.",
  hint: "Hint",
  nextHint: "Next hint",
  hideHint: "Hide the hint",
  solution: "Solution",
  useSolution: "Put it in the editor",
  reset: "Reset",
  foundAgain: "This failure was found by checking the link's program again.",
  replayLink: "Replay the link exactly",
  resetHint: "Back to the starter. You can restore your edits afterwards.",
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
  failedOtherRun: "上次检查未通过，但失败的不是这次运行。",
  passedOtherRuns: "上次检查已通过，但不包含这次运行。",
  passedOtherCode: "这段代码通过了上次检查。图中运行的是另一份代码。",
  showFailingRun: "查看失败的运行",
  edited: "此后代码已经修改过。",
  hint: "提示",
  nextHint: "下一条提示",
  hideHint: "收起提示",
  solution: "参考答案",
  useSolution: "放入编辑器",
  reset: "重置",
  foundAgain: "这次失败是重新检查链接中的程序后找到的。",
  replayLink: "按链接原样重放",
  resetHint: "恢复初始代码。之后仍可恢复你的修改。",
};

export const exerciseMessages: Record<Language, ExerciseMessages> = { en, zh };
