// The token with which `steplog lab` lets its own pages use its API. It arrives in the URL that the command prints.

import { readStored, store } from "../dom/storage.js";

const KEY = "steplog:lab-token";

/** Holds the token in a browser that blocks storage. */
let unstored = "";

/** Moves the token from the URL into storage, so that no share link has it. Only the site's own pages call this. */
export function keepLabToken(): void {
  const url = new URL(location.href);

  const token = url.searchParams.get("token");
  if (!token) return;

  url.searchParams.delete("token");
  history.replaceState(null, "", url);

  if (!store(KEY, token)) unstored = token;
}

/** The token, or an empty string if there is none. */
export const labToken = (): string => unstored || readStored(KEY);
