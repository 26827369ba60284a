// The names of the actions with which a lesson's step begins, such as crashing a broker.

import type { Verb } from "../../pkg/steplog.js";
import type { Language } from "./language.js";

/** An action's label on the button, and while its step plays. `_` is replaced by the records, broker or client. */
type Action = [button: string, playing: string];

interface ActionMessages {
  send: Action;
  join: Action;
  faults: Partial<Record<Verb, Action>>;
  records: (count: number) => string;
  clients: (count: number) => string;
  brokers: (ids: string[]) => string;
  list: (items: string[]) => string;
}

const cutEn: Action = ["Cut off _", "Cutting off _"];

const en: ActionMessages = {
  send: ["Send _", "Sending _"],
  join: ["Start _", "Starting _"],
  faults: {
    kill: ["Crash _", "Crashing _"],
    shutdown: ["Shut down _", "Shutting down _"],
    "power-cut": ["Power off _", "Powering off _"],
    "disk-lost": ["Wipe _", "Wiping the disk of _"],
    "log-dir-fails": ["Break the disk of _", "Breaking the disk of _"],
    restart: ["Restart _", "Restarting _"],
    pause: ["Pause _", "Pausing _"],
    resume: ["Resume _", "Resuming _"],
    "cut-link": cutEn,
    isolate: cutEn,
    heal: ["Reconnect _", "Reconnecting _"],
  },
  records: (count) => (count === 1 ? "a record" : `${count} records`),
  clients: (count) => `${count} clients`,
  brokers: (ids) => `broker${ids.length > 1 ? "s" : ""} ${en.list(ids)}`,
  list: (items) => items.join(", "),
};

const inChinese = (button: string): Action => [button, `正在${button}`];

const zh: ActionMessages = {
  send: inChinese("发送 _"),
  join: inChinese("启动 _"),
  faults: {
    kill: inChinese("让 _ 崩溃"),
    shutdown: inChinese("关闭 _"),
    "power-cut": inChinese("让 _ 断电"),
    "disk-lost": inChinese("清空 _ 的磁盘"),
    "log-dir-fails": inChinese("损坏 _ 的磁盘"),
    restart: inChinese("重启 _"),
    pause: inChinese("暂停 _"),
    resume: inChinese("恢复 _"),
    "cut-link": inChinese("断开 _ 的网络"),
    isolate: inChinese("断开 _ 的网络"),
    heal: inChinese("恢复 _ 的网络"),
  },
  records: (count) => `${count} 条消息`,
  clients: (count) => `${count} 个客户端`,
  brokers: (ids) => `broker ${zh.list(ids)}`,
  list: (items) => items.join("、"),
};

export const actionMessages: Record<Language, ActionMessages> = { en, zh };
