// One clause for each link of a "why" chain. A connective joins it to the clause before.

import type { WhyStep } from "../engine/index.js";
import { duration } from "../format.js";
import type { Language } from "./language.js";

interface Link extends Pick<WhyStep, "a" | "b" | "detail"> {
  /** The lane's name. */
  who: string;
  /** A frame that arrives at a client is the Produce response. One that arrives at a broker is the request. */
  isClient: boolean;
  /** The record's quoted value. Empty if it has none. */
  value: string;
}

interface WhyMessages {
  empty: string;
  because: string;
  /** Before the outcome that the producer reported, which starts a chain of its own. */
  meanwhile: string;
  /** Before a link that is not a cause of the one above it. */
  earlier: string;
  later: string;
  link: Record<WhyStep["kind"], (link: Link) => string>;
}

const frameEn = ({ isClient }: Link): string => (isClient ? "the response" : "the request");
const recordEn = ({ value }: Link): string => value || "the record";

const en: WhyMessages = {
  empty: "This record has not been written, acknowledged or rejected yet.",
  because: "because",
  meanwhile: "meanwhile,",
  earlier: "earlier,",
  later: "later,",
  link: {
    "send-called": (link) => `${link.who} called send() for ${recordEn(link)}`,
    ok: (link) =>
      link.b < 0
        ? `${link.who} reported ${recordEn(link)} as sent`
        : `${link.who} reported ${recordEn(link)} as acknowledged at offset ${link.b}`,
    failed: (link) => `${link.who} reported ${recordEn(link)} as failed${link.detail && `: ${link.detail}`}`,
    written: ({ who }) => `${who} wrote the request to its socket's send buffer`,
    "frame-sent": ({ who }) => `${who} sent the request`,
    "frame-delivered": (link) => `${frameEn(link)} reached ${link.who}`,
    "frame-lost": (link) => `${link.who} never read ${frameEn(link)} from its socket`,
    "frame-cut": (link) => `${frameEn(link)} to ${link.who} was lost with its connection`,
    appended: ({ who, a }) => `${who} wrote the batch at offset ${a}`,
    "new-leader": (link) => `${link.who} became the leader in epoch ${link.a} without ${recordEn(link)}`,
    dying: ({ who }) => `${who} stopped responding while its socket still accepted data`,
    killed: ({ who }) => `${who} crashed`,
    held: ({ a }) => `the network delayed the frame by ${duration(a * 1e3)}`,
    cut: () => "the connection was cut",
    "sent-again": () => "the request was delivered twice",
    timeout: ({ who, b }) => `the batch expired in ${who} after ${duration(b * 1e3)}`,
    "waiting-for-metadata": ({ who }) => `${who} was waiting for the topic's metadata`,
  },
};

const frameZh = ({ isClient }: Link): string => (isClient ? "响应" : "请求");
const recordZh = ({ value }: Link): string => (value ? `记录${value}` : "这条记录");

const zh: WhyMessages = {
  empty: "这条记录还没有写入日志，也还没有发送结果。",
  because: "因为",
  meanwhile: "另一方面，",
  earlier: "此前，",
  later: "之后，",
  link: {
    "send-called": (link) => `${link.who} 调用 send() 发送${recordZh(link)}`,
    ok: (link) => `${link.who} 报告${recordZh(link)}发送成功${link.b < 0 ? "" : `，位移 ${link.b}`}`,
    failed: (link) => `${link.who} 报告${recordZh(link)}发送失败${link.detail && `：${link.detail}`}`,
    written: ({ who }) => `${who} 把请求写入了 socket 发送缓冲区`,
    "frame-sent": ({ who }) => `${who} 发出了请求`,
    "frame-delivered": (link) => `${link.who} 收到了${frameZh(link)}`,
    "frame-lost": (link) => `${link.who} 没有从 socket 读取${frameZh(link)}`,
    "frame-cut": (link) => `发往 ${link.who} 的${frameZh(link)}随连接断开而丢失`,
    appended: ({ who, a }) => `${who} 在位移 ${a} 处写入了批次`,
    "new-leader": (link) => `${link.who} 成为 leader（纪元 ${link.a}），但它没有${recordZh(link)}`,
    dying: ({ who }) => `${who} 停止响应，但 socket 仍在接收数据`,
    killed: ({ who }) => `${who} 宕机`,
    held: ({ a }) => `这一帧在网络中延迟了 ${duration(a * 1e3)}`,
    cut: () => "连接被断开",
    "sent-again": () => "请求被重复送达",
    timeout: ({ who, b }) => `${who} 的批次等待 ${duration(b * 1e3)} 后过期`,
    "waiting-for-metadata": ({ who }) => `${who} 在等待 topic 的元数据`,
  },
};

export const whyMessages: Record<Language, WhyMessages> = { en, zh };
