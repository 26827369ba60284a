// The verdicts on a chapter's code blocks: why a block has failed, and remarks on what a pass does not prove.

import type { Repair } from "../../pkg/steplog.js";
import { grouped } from "../basics/format.js";
import type { Language } from "./language.js";

const en = {
  commandFailed: (status: number): string => `A command ended with an error (status ${status}):`,
  unexpectedError: "It has an error, and no marked output shows that this is meant:",
  correction: "The console suggests:",
  notInBash: (repairs: string[]): string =>
    `This command does not work as written in a real terminal: it has ${repairs.join(", and ")}.`,
  write: "Write:",
  starved:
    "It has not ended: its consumer waits for records that do not come. A producer for it must be in another block.",
  repairs: {
    missingBackslash: "a line break without \\ right before it",
    textAfterBackslash: "a space or other text after \\",
    windowsContinuation: "a line that is continued as on Windows",
    dash: "a dash in place of a hyphen",
    quotes: "curly quotes",
    space: "a space that is not ASCII",
    comment: "a comment that does not begin with #",
    parenthesis: "a parenthesis outside quotes",
    endMarker: "spaces around the end of a here-document",
    placeholder: "a <placeholder> in place of a value",
    unsetVariable: "a variable that is not set where it is used",
    inlineJson: "JSON in place of a file's name",
    braces: "braces outside quotes, which bash expands into several words",
    containerWithoutInput: "no -i after exec or run, so the tool in the container gets no input",
    containerNeedsTerminal: "-t with input that is not a terminal, which Docker refuses (keep only -i)",
  } satisfies Record<Repair, string>,
  stopped: {
    text: "It got Ctrl-C before the next block, as the text says.",
    nextCommand: "Its consumer got Ctrl-C, so that the next command could run.",
    endless: "It was still running at the end of the chapter, and got Ctrl-C.",
    room: "It got Ctrl-C, because it was the oldest running block and a later one needed room.",
    group: (group: string): string =>
      `It got Ctrl-C, because a later block needs the group “${group}” without members.`,
    topic: (topic: string): string => `It got Ctrl-C, because a later block creates the topic “${topic}” anew.`,
    sends: (limit: number): string => `It got Ctrl-C, because it made more than ${grouped(limit)} sends.`,
  },
  omitted: (lines: number): string => `(${lines} lines were not kept)`,
  needsInput: "It waits for the rest of a command, such as a closing quote, done or EOF, or for an editor.",
  factFails: (fact: string, value: string, expected: string): string =>
    `The lab's fact “${fact}” is ${value}, but must be ${expected}.`,
  stuck: (seconds: number): string => `It has not ended after ${seconds} s of virtual time, and does nothing.`,
  labStuck: (seconds: number): string =>
    `The lab has not ended after ${seconds} s of virtual time. Give an endless program \`stop_at\` in the experiment file.`,
  notCompared: (why: string): string => `Its marked output cannot be compared, because the block cannot run: ${why}`,
  otherOutput: "It printed something other than the block that is marked as its output.",
  didNotFail: "It is marked with data-step-fails, but did not fail.",
  failedAsMarked: (problem: string): string => `It failed, as marked: ${problem}`,
  receivedNothing: "Its consumer received no record.",
  ranNothing: "it has run no command. Comments, output and installation steps do nothing here",
  onlyCompiled: "It compiles, and has nothing to run.",
  supplied: (names: string[]): string => `It ran with samples for: ${names.join(", ")}.`,
  noBroker: "It received nothing, since every broker is down.",
  failsToCompile: 'If it must not compile, write data-step-fails="compile".',
  notJudged: "None of the lab's facts applies to these knob values.",
};

const zh: typeof en = {
  commandFailed: (status) => `有命令以错误结束（退出码 ${status}）：`,
  unexpectedError: "出现了错误，且没有标记的输出表明这是有意的：",
  correction: "终端建议改用：",
  notInBash: (repairs) => `这条命令照原样在真实终端中无法正常运行：${repairs.join("；")}。`,
  write: "应写作：",
  starved: "它没有结束：消费者还在等待消息，但一直没有等到。为它发送消息的生产者必须写在另一个代码块中。",
  repairs: {
    missingBackslash: "换行之前缺少 \\",
    textAfterBackslash: "\\ 后面有空格或其他字符",
    windowsContinuation: "使用了 Windows 的续行符",
    dash: "连字符写成了破折号",
    quotes: "使用了弯引号",
    space: "含有非 ASCII 空格",
    comment: "注释没有以 # 开头",
    parenthesis: "括号没有放在引号内",
    endMarker: "here-document 的结束标记前后有空格",
    placeholder: "<占位符> 没有换成实际的值",
    unsetVariable: "变量在使用它的地方没有设置",
    inlineJson: "在应写文件名的位置写了 JSON",
    braces: "花括号没有放在引号内，bash 会把它展开为多个单词",
    containerWithoutInput: "exec 或 run 后面没有 -i，容器里的工具读不到输入",
    containerNeedsTerminal: "输入不是终端却用了 -t，Docker 会拒绝执行（只保留 -i 即可）",
  },
  stopped: {
    text: "按正文的要求，已在下一个代码块之前用 Ctrl-C 停止。",
    nextCommand: "为了运行下一条命令，已用 Ctrl-C 停止消费者。",
    endless: "它在章节结束时仍在运行，已用 Ctrl-C 停止。",
    room: "同时运行的代码块过多，已用 Ctrl-C 停止最早启动的这一个。",
    group: (group) => `后面的代码块要求消费组“${group}”没有成员，已用 Ctrl-C 停止。`,
    topic: (topic) => `后面的代码块要重新创建 topic“${topic}”，已用 Ctrl-C 停止。`,
    sends: (limit) => `发送超过 ${grouped(limit)} 次，已用 Ctrl-C 停止。`,
  },
  omitted: (lines) => `（有 ${lines} 行未保留）`,
  needsInput: "命令不完整（例如缺少右引号、done 或 EOF），或在等待编辑器。",
  factFails: (fact, value, expected) => `预期结果“${fact}”应为 ${expected}，实际为 ${value}。`,
  stuck: (seconds) => `虚拟时间 ${seconds} 秒后仍未结束，也没有任何进展。`,
  labStuck: (seconds) => `实验在虚拟时间 ${seconds} 秒后仍未结束。请在实验文件中为不会退出的程序设置 \`stop_at\`。`,
  notCompared: (why) => `这个代码块无法运行，因此无法比较标记的输出：${why}`,
  otherOutput: "实际输出与标记的输出块不一致。",
  didNotFail: "它标记了 data-step-fails，但没有失败。",
  failedAsMarked: (problem) => `按标记失败：${problem}`,
  receivedNothing: "消费者没有收到任何消息。",
  ranNothing: "没有运行任何命令。注释、输出和安装步骤在这里不起作用",
  onlyCompiled: "编译通过，没有可运行的语句。",
  supplied: (names) => `这些名字使用了示例值：${names.join("、")}。`,
  noBroker: "所有 broker 都已停止，它没有收到任何消息。",
  failsToCompile: '如果它本应无法编译，请写 data-step-fails="compile"。',
  notJudged: "实验的预期结果都不适用于当前选项值。",
};

export const verdictMessages: Record<Language, typeof en> = { en, zh };
