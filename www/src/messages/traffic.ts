// The labels in a step's animation: of the requests and responses that move, and of waits.
// The view appends a wait's duration to its label.

import type { WaitKind } from "../../pkg/steplog.js";
import type { Language } from "./language.js";

interface TrafficMessages {
  response: (api: string) => string;
  lost: string;
  unread: string;
  ending: (commits: boolean) => string;
  epoch: (epoch: number) => string;
  late: (time: string) => string;
  waits: Record<WaitKind, (subject: string) => string>;
}

const en: TrafficMessages = {
  response: (api) => `${api} response`,
  lost: "lost",
  unread: "not read yet",
  ending: (commits) => (commits ? "commit" : "abort"),
  epoch: (epoch) => `, epoch ${epoch}`,
  late: (time) => `arrives late: sent ${time} ago`,
  waits: {
    "broker-heartbeat": (broker) => `The controller waits for a heartbeat from broker ${broker}:`,
    follower: (broker) => `The leader waits for broker ${broker} to catch up:`,
    linger: (client) => `${client} waits for more records:`,
    response: (client) => `${client} waits for a response:`,
    delivery: (client) => `${client} waits for an acknowledgement:`,
    metadata: (client) => `${client} waits for the topic’s metadata:`,
    "long-poll": (client) => `The broker holds the fetch of ${client} for more data:`,
    "member-heartbeat": (client) => `The coordinator waits for a heartbeat from ${client}:`,
    "next-heartbeat": (client) => `Until the next heartbeat of ${client}:`,
    poll: (client) => `${client} does not call poll():`,
    "more-members": () => "The coordinator waits for more members:",
    "auto-commit": (client) => `Until the next automatic commit of ${client}:`,
    transaction: (id) => `The coordinator waits for transaction ${id} to end:`,
    retention: (topic) => `The oldest segment of ${topic} is retained:`,
    "acquisition-lock": (client) => `Until the lock of ${client} expires:`,
    idle: () => "Time passes:",
  },
};

const zh: TrafficMessages = {
  response: (api) => `${api} 响应`,
  lost: "丢失",
  unread: "尚未读取",
  ending: (commits) => (commits ? "提交" : "中止"),
  epoch: (epoch) => `，纪元 ${epoch}`,
  late: (time) => `延迟到达：${time} 前发出`,
  waits: {
    "broker-heartbeat": (broker) => `控制器等待 broker ${broker} 的心跳：`,
    follower: (broker) => `leader 等待 broker ${broker} 追上进度：`,
    linger: (client) => `${client} 等待更多消息凑成批次：`,
    response: (client) => `${client} 等待响应：`,
    delivery: (client) => `${client} 等待确认：`,
    metadata: (client) => `${client} 等待 topic 的元数据：`,
    "long-poll": (client) => `broker 挂起 ${client} 的拉取请求：`,
    "member-heartbeat": (client) => `协调器等待 ${client} 的心跳：`,
    "next-heartbeat": (client) => `等待 ${client} 的下一次心跳：`,
    poll: (client) => `${client} 一直没有调用 poll()：`,
    "more-members": () => "协调器等待更多成员加入：",
    "auto-commit": (client) => `等待 ${client} 的下一次自动提交：`,
    transaction: (id) => `协调器等待事务 ${id} 结束：`,
    retention: (topic) => `${topic} 最早的日志段仍在保留期内：`,
    "acquisition-lock": (client) => `等待 ${client} 的消息锁过期：`,
    idle: () => "经过",
  },
};

export const trafficMessages: Record<Language, TrafficMessages> = { en, zh };
