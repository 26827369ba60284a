// The links and saved work of earlier releases. tests/fixtures/release-*/README.md describes the files.
import { readFileSync } from "node:fs";

export interface Released {
  about: string;
  link: string;
  /** Of a failing run: the first sentence of its verdict. */
  problem?: string;
  /** Of a lesson at its end, and of a playground at the link's position. */
  outcome: Record<string, unknown>;
}

interface SavedWork {
  localStorage: Record<string, string>;
  /** `draft` is in the editor of the file, and `java` in that of a program. */
  pages: (Released & { url: string; draft?: string; java?: string })[];
  /** How many lessons and exercises the reader has finished. */
  finished?: number;
}

export const RELEASES = ["0.2.0", "0.2.0-be55118", "0.3.0", "0.4.0", "0.5.0", "0.6.0"].map((release) => {
  const fixture = (name: string): string =>
    readFileSync(new URL(`../fixtures/release-${release}/page/${name}`, import.meta.url), "utf8");
  const lines = fixture("links.jsonl").trim().split("\n");
  const saved = JSON.parse(fixture("saved-work.json")) as SavedWork;
  return { release, links: lines.map((line) => JSON.parse(line) as Released), saved };
});

export function knobsOf(link: URLSearchParams): Record<string, string> {
  return Object.fromEntries((link.get("knobs")?.split(",") ?? []).map((pair) => pair.split("=") as [string, string]));
}
