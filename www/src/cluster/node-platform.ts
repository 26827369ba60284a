// What a cluster needs from Node.

import { MessageChannel } from "node:worker_threads";

import { loadEngine } from "../engine/node.js";
import { saveReport } from "../report/save.js";
import type { Platform } from "./cluster.js";
import { systemTime } from "./real-time.js";
import { listen } from "./tcp.js";

export const nodePlatform: Platform = {
  loadEngine,
  createChannel: () => new MessageChannel(),
  systemTime,
  listen,
  saveReport,
};
