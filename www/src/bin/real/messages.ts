// The text of `steplog check --real`.

import type { Language } from "../../messages/language.js";

const en = {
  noBinary: "--real needs the native binary, in the same version as this package.",
  commaInTemporaryFolder: (path: string) =>
    `--real keeps the brokers' files in the temporary folder, ${path}, but log.dirs cannot have a path with a comma.\n` +
    "Name another folder in the environment variable TMPDIR, or TEMP on Windows.",
  running: (path: string) => `Running ${path} on native brokers, in real time…`,
  cannotRun: (reason: string) => `It cannot run for real. ${reason}`,
  noSignal: (signal: string) => `A broker of its cluster needs ${signal}, which Windows does not have.`,
  exited: (node: number, code: number) => `The process of node ${node} has exited unexpectedly, with code ${code}.`,
  passesSimulated:
    "It passes in the simulator. In marked output, write ... for what differs in each real run, such as a time, a generated id or a partition's leader.",
  elementsSimulated: "Labs, links and figures were checked in the simulator, as the page shows them.",
  summary: (processes: number, skipped: number) =>
    `Started ${processes} native broker ${processes === 1 ? "process" : "processes"}.` +
    (skipped > 0 ? ` ${skipped} ${skipped === 1 ? "block runs" : "blocks run"} only in the simulator.` : ""),
};

export type RealMessages = typeof en;

const zh: RealMessages = {
  noBinary: "--real 需要原生的 steplog 程序，且版本与当前的 npm 包相同。",
  commaInTemporaryFolder: (path) =>
    `--real 把 broker 的文件保存在临时目录 ${path} 中，但 log.dirs 的路径不能含有逗号。\n请用环境变量 TMPDIR（Windows 上是 TEMP）指定其他目录。`,
  running: (path) => `正在原生 broker 上按真实时间运行 ${path}…`,
  cannotRun: (reason) => `无法真实运行。${reason}`,
  noSignal: (signal) => `需要向集群中的 broker 发送 ${signal}，而 Windows 没有这个信号。`,
  exited: (node, code) => `节点 ${node} 的进程意外退出，退出码为 ${code}。`,
  passesSimulated:
    "它在模拟器中可以通过。时间、生成的 id、分区的 leader 等内容在每次真实运行中都不同，请在标记的输出中用 ... 代替。",
  elementsSimulated: "实验、链接和数值按页面的显示方式，在模拟器中检查。",
  summary: (processes, skipped) =>
    `共启动 ${processes} 个原生 broker 进程。${skipped > 0 ? `有 ${skipped} 个代码块只能在模拟器中运行。` : ""}`,
};

export const realMessages: Record<Language, RealMessages> = { en, zh };
