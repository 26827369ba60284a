// What a cluster needs from Node.

import { readFile } from "node:fs/promises";
import { MessageChannel } from "node:worker_threads";

import { saveReport } from "../report/save.js";
import type { Platform } from "./cluster.js";
import { systemTime } from "./real-time.js";
import { listen } from "./tcp.js";

export const nodePlatform: Platform = {
  loadWasm: async (init, url) => init({ module_or_path: await readFile(url) }),
  createChannel: () => new MessageChannel(),
  systemTime,
  listen,
  saveReport,
};
