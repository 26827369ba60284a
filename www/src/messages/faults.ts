// The texts of each fault, by its verb, such as "kill". In each entry, `m` has the fault's fields and its `MarkFacts`.
// A fault's colour depends on its kind instead, which crate/src/presentation/history/fault.rs assigns.

import type { FaultEvent, Verb } from "../../pkg/steplog.js";
import type { Language } from "./language.js";
import type { MarkFacts } from "./mark-captions.js";
import { durationOf } from "./marks.js";
import type { Link } from "./why.js";

interface FaultMessages {
  /** A complete sentence. */
  caption: (facts: MarkFacts & FaultEvent) => string;
  /** A few words for the sequence diagram. */
  label: (facts: MarkFacts & FaultEvent) => string;
  /** A clause that follows "because". Undefined for an action that ends a fault. */
  why: ((link: Link & FaultEvent) => string) | undefined;
}

const peerZh = ({ peer }: MarkFacts): string => (peer ? ` ${peer} ` : "另一个节点");

const crashedZh = ({ isClient }: { isClient: boolean }): string => (isClient ? "崩溃" : "宕机");

export const faultMessages: Record<Verb, Record<Language, FaultMessages>> = {
  kill: {
    en: {
      caption: (m) => `${m.who} crashed.`,
      label: () => "crashed",
      why: ({ who }) => `${who} crashed`,
    },
    zh: {
      caption: (m) => `${m.who} ${crashedZh(m)}。`,
      label: crashedZh,
      why: (link) => `${link.who} ${crashedZh(link)}`,
    },
  },
  shutdown: {
    en: {
      caption: (m) => `${m.who} began a controlled shutdown.`,
      label: () => "shutting down",
      why: ({ who }) => `${who} shut down`,
    },
    zh: {
      caption: (m) => `${m.who} 开始正常关闭。`,
      label: () => "正常关闭",
      why: ({ who }) => `${who} 正常关闭`,
    },
  },
  "power-cut": {
    en: {
      caption: (m) => `${m.who} lost power, and with it any data not flushed to disk.`,
      label: () => "power cut",
      why: ({ who }) => `${who} lost power`,
    },
    zh: {
      caption: (m) => `${m.who} 断电，尚未刷盘的数据丢失。`,
      label: () => "断电",
      why: ({ who }) => `${who} 断电`,
    },
  },
  "disk-lost": {
    en: {
      caption: (m) => `${m.who} lost its disk and all data on it.`,
      label: () => "disk lost",
      why: ({ who }) => `${who} lost its disk`,
    },
    zh: {
      caption: (m) => `${m.who} 的磁盘损坏，数据全部丢失。`,
      label: () => "磁盘损坏",
      why: ({ who }) => `${who} 磁盘损坏`,
    },
  },
  restart: {
    en: {
      caption: (m) => `${m.who} is starting.`,
      label: () => "starting",
      why: undefined,
    },
    zh: {
      caption: (m) => `${m.who} 正在启动。`,
      label: () => "启动",
      why: undefined,
    },
  },
  pause: {
    en: {
      caption: (m) => `${m.who} stopped responding, but its connections stay open.`,
      label: () => "not responding",
      why: ({ who, kind }) =>
        kind === "dying" ? `${who} stopped responding while its socket still accepted data` : `${who} paused`,
    },
    zh: {
      caption: (m) => `${m.who} 停止响应，但连接没有断开。`,
      label: () => "停止响应",
      why: ({ who, kind }) => (kind === "dying" ? `${who} 停止响应，但 socket 仍在接收数据` : `${who} 暂停`),
    },
  },
  resume: {
    en: {
      caption: (m) => `${m.who} resumed.`,
      label: () => "resumed",
      why: undefined,
    },
    zh: {
      caption: (m) => `${m.who} 恢复运行。`,
      label: () => "恢复运行",
      why: undefined,
    },
  },
  "log-dir-fails": {
    en: {
      caption: (m) => `A log directory of ${m.who} failed.`,
      label: () => "log directory failed",
      why: ({ who }) => `${who} lost a log directory`,
    },
    zh: {
      caption: (m) => `${m.who} 的一个日志目录发生故障。`,
      label: () => "日志目录故障",
      why: ({ who }) => `${who} 的日志目录发生故障`,
    },
  },
  // The engine reports an isolation as one cut link for each peer.
  isolate: {
    en: {
      caption: (m) => `${m.who} was cut off from the network.`,
      label: () => "cut off",
      why: ({ who }) => `${who} was cut off from the network`,
    },
    zh: {
      caption: (m) => `${m.who} 被隔离，网络全部中断。`,
      label: () => "被隔离",
      why: ({ who }) => `${who} 被隔离`,
    },
  },
  "cut-link": {
    en: {
      caption: (m) => `The network between ${m.who} and ${m.peer || "another node"} was cut.`,
      label: (m) => (m.peer ? `link to ${m.peer} cut` : "link cut"),
      why: ({ who, peer }) => `the link between ${who} and ${peer} was cut`,
    },
    zh: {
      caption: (m) => `${m.who} 与${peerZh(m)}之间的网络中断。`,
      label: (m) => (m.peer ? `与 ${m.peer} 的网络中断` : "网络中断"),
      why: ({ who, peer }) => `${who} 与 ${peer} 之间的网络中断`,
    },
  },
  heal: {
    en: {
      caption: (m) =>
        m.peer ? `The network between ${m.who} and ${m.peer} was restored.` : `${m.who} was reconnected.`,
      label: (m) => (m.peer ? `link to ${m.peer} restored` : "link restored"),
      why: undefined,
    },
    zh: {
      caption: (m) => (m.peer ? `${m.who} 与 ${m.peer} 之间的网络恢复。` : `${m.who} 的网络已恢复。`),
      label: (m) => (m.peer ? `与 ${m.peer} 的网络恢复` : "网络恢复"),
      why: undefined,
    },
  },
  hold: {
    en: {
      caption: (m) => `The network is delaying a frame from ${m.who} by ${durationOf(m.ms)}.`,
      label: (m) => `frame delayed by ${durationOf(m.ms)}`,
      why: ({ ms }) => `the network delayed the frame by ${durationOf(ms)}`,
    },
    zh: {
      caption: (m) => `${m.who} 发出的一帧在网络中延迟 ${durationOf(m.ms)}。`,
      label: (m) => `帧延迟 ${durationOf(m.ms)}`,
      why: ({ ms }) => `这一帧在网络中延迟了 ${durationOf(ms)}`,
    },
  },
  "cut-before": {
    en: {
      caption: (m) => `The connection was cut before a frame from ${m.who} arrived.`,
      label: () => "connection cut before delivery",
      why: () => "the connection was cut",
    },
    zh: {
      caption: (m) => `${m.who} 发出的一帧还没送达，连接就断开了。`,
      label: () => "送达前连接断开",
      why: () => "连接被断开",
    },
  },
  "cut-after": {
    en: {
      caption: (m) =>
        m.isReal
          ? `A request from ${m.who} arrives, but the connection is cut and the response is lost.`
          : `The connection is cut right after a frame from ${m.who} arrives.`,
      label: () => "connection to be cut after delivery",
      why: () => "the connection was cut",
    },
    zh: {
      caption: (m) =>
        m.isReal ? `${m.who} 的请求已送达，但连接随即断开，响应丢失。` : `${m.who} 发出的一帧送达后，连接随即断开。`,
      label: () => "送达后连接将断开",
      why: () => "连接被断开",
    },
  },
  "send-again": {
    en: {
      caption: (m) => `A request from ${m.who} is delivered twice.`,
      label: () => "request delivered twice",
      why: () => "the request was delivered twice",
    },
    zh: {
      caption: (m) => `${m.who} 的一个请求被重复送达。`,
      label: () => "请求重复送达",
      why: () => "请求被重复送达",
    },
  },
  error: {
    en: {
      caption: (m) => `A request from ${m.who} fails with the injected error ${m.error}, and has no effect.`,
      label: (m) => `injected error: ${m.error}`,
      why: ({ error }) => `the request failed with the injected error ${error}`,
    },
    zh: {
      caption: (m) => `${m.who} 的一个请求被注入错误 ${m.error}，broker 不会执行它。`,
      label: (m) => `注入错误：${m.error}`,
      why: ({ error }) => `请求被注入错误 ${error}`,
    },
  },
};
