// The secrets that keep other users of this machine from controlling a cluster.

import { randomBytes, timingSafeEqual } from "node:crypto";

export const newToken = (): string => randomBytes(16).toString("hex");

export function isToken(given: string, token: string): boolean {
  const a = Buffer.from(given);
  const b = Buffer.from(token);
  return a.length === b.length && timingSafeEqual(a, b);
}
