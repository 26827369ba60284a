// The secrets that keep other users of this machine from controlling a cluster.

import { randomBytes, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";

import type { Reply } from "./site-server.js";

export const newToken = (): string => randomBytes(16).toString("hex");

export function isToken(given: string, token: string): boolean {
  const a = Buffer.from(given);
  const b = Buffer.from(token);
  return a.length === b.length && timingSafeEqual(a, b);
}

/** The reply to a request that may not use an endpoint. The server has checked the Host header already. */
export function refusal({ method, headers }: IncomingMessage, token: string): Reply | undefined {
  if (method !== "POST") return { status: 405, body: "This path only serves POST." };
  if (headers.origin !== `http://${headers.host}`)
    return { status: 403, body: "Only this server's own pages may use its endpoints." };
  if (isToken(headers.authorization ?? "", `Bearer ${token}`)) return undefined;
  return { status: 401, body: "Open the URL that `steplog lab` printed at its start." };
}
