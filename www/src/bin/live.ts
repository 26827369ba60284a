// The endpoints through which the page follows and controls the cluster of `steplog lab --listen` and `npm start`.

import type { IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";

import type { WasmCluster } from "../cluster/cluster.js";
import { textsOf } from "../messages/error-message.js";
import type { Reply, Routes } from "./site-server.js";
import { newToken, refusal } from "./token.js";

export const LIVE_BROKERS = 3;
export const LIVE_NOTICE = "Data is kept in memory and is lost on exit.";

const ACTION_BYTES_MAX = 64 << 10;
const ACTION_TOO_LARGE = {
  en: `An action has at most ${ACTION_BYTES_MAX} bytes.`,
  zh: `一个操作最多 ${ACTION_BYTES_MAX} 字节。`,
};

export interface Live {
  cluster: WasmCluster;
  /** The URL of the live view, relative to the site. */
  page: string;
  routes: Routes;
}

type Endpoint = (cluster: WasmCluster, request: IncomingMessage) => Promise<Reply>;

const ENDPOINTS = new Map<string, Endpoint>([
  ["api/live/recording", recording],
  ["api/live/action", action],
]);

/** The routes of the live view. `cluster` must have been started with `live`. */
export function liveView(cluster: WasmCluster, token = newToken()): Live {
  const routes: Routes = (path, request) => {
    const endpoint = ENDPOINTS.get(path);
    return endpoint && (refusal(request, token) ?? endpoint(cluster, request));
  };
  return { cluster, page: `embed.html?live&token=${token}`, routes };
}

async function recording(cluster: WasmCluster, request: IncomingMessage): Promise<Reply> {
  const from = /[?&]from=(\d+)(&|$)/.exec(request.url ?? "")?.[1];
  if (from === undefined || Number(from) >= 2 ** 32)
    return { status: 400, body: "Expected ?from=N, a position in the recording." };

  const { engine } = cluster.loop;
  return unlessRefused(request, () => ({
    status: 200,
    body: engine.recording(Number(from)),
    type: "application/octet-stream",
  }));
}

async function action(cluster: WasmCluster, request: IncomingMessage): Promise<Reply> {
  const length = request.headers["content-length"];
  if (length === undefined) return { status: 411, body: "An action needs a Content-Length." };
  if (Number(length) > ACTION_BYTES_MAX) return errorReply(request, 413, ACTION_TOO_LARGE);

  const json = (await buffer(request)).toString();
  return unlessRefused(request, () => {
    cluster.loop.input((engine) => engine.act(json));
    return { status: 204, body: "" };
  });
}

function unlessRefused(request: IncomingMessage, callEngine: () => Reply): Reply {
  try {
    return callEngine();
  } catch (error) {
    return errorReply(request, 400, error);
  }
}

/** If the request accepts JSON, as the page's do, the error is sent in every language. Otherwise it is in English. */
function errorReply({ headers }: IncomingMessage, status: number, error: unknown): Reply {
  const texts = textsOf(error);
  const type = "application/json";
  return headers.accept?.includes(type) ? { status, body: JSON.stringify(texts), type } : { status, body: texts.en };
}
