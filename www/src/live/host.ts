// A client for the HTTP API of the "host": the `steplog lab --listen` process that serves this page.

import { siteUrl } from "../engine/assets.js";
import type { UserAction } from "../engine/index.js";
import { labToken } from "../lab/lab-token.js";
import { LocalizedError, messageOf } from "../messages/error-message.js";
import { liveMessages, type LiveMessages } from "../messages/live.js";

/** The size of the parts in which the host sends a recording. A shorter part means that there is no more yet. */
export const PART_BYTES = 1 << 20;
/** The limit for one request. A suspended process accepts a connection and never responds. */
const TIMEOUT_MS = 15_000;

export type HostAction = { control: UserAction } | { inject: Record<string, string> } | { cancel: number };

export class HostError extends LocalizedError {
  readonly reason: keyof LiveMessages["host"];

  constructor(reason: HostError["reason"], options?: ErrorOptions) {
    super((language) => liveMessages[language].host[reason], options);
    this.reason = reason;
  }
}

export class Host {
  /** The token is read only once. Another tab may later store the token of a new host on the same port. */
  readonly #token = labToken();

  recording(from: number): Promise<Uint8Array> {
    return this.#post(`recording?from=${from}`, null);
  }

  async act(action: HostAction): Promise<void> {
    await this.#post("action", JSON.stringify(action));
  }

  async #post(path: string, body: string | null): Promise<Uint8Array> {
    // A token with anything but visible ASCII cannot be the host's.
    if (!/^[!-~]*$/.test(this.#token)) throw new HostError("wrongToken");

    const unreachable = (cause: unknown): never => {
      throw new HostError("unreachable", { cause });
    };

    const headers = { Authorization: `Bearer ${this.#token}`, Accept: "application/octet-stream, application/json" };
    const options = { method: "POST", headers, body, signal: AbortSignal.timeout(TIMEOUT_MS) };
    const response = await fetch(siteUrl(`api/live/${path}`), options).catch(unreachable);
    const bytes = new Uint8Array(await response.arrayBuffer().catch(unreachable));

    if (response.status === 401) throw new HostError("wrongToken");
    const type = response.headers.get("Content-Type") ?? "";
    if ([404, 405].includes(response.status) || type.startsWith("text/html")) throw new HostError("notLive");
    if (response.ok) return bytes;

    const text = new TextDecoder().decode(bytes);
    const error: unknown = type.startsWith("application/json") ? JSON.parse(text) : text || `HTTP ${response.status}`;
    throw new LocalizedError((language) => messageOf(error, language));
  }
}
