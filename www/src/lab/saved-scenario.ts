// Keeps a playground's runs in the browser's storage, as share links.
//
// One storage key has the run that the next visit opens. A second key lists the branches of all visits and tabs, one on
// each line, newest first. Several tabs write these keys, so each change reads them again, and a run is added to the
// list before another takes its place.

import { readStored, store } from "../dom/storage.js";
import { parseLink, type Link } from "../run/parse-link.js";

/** The most branches in the list. One visit has at most 20, and a browser gives a whole site about 5 MB. */
const BRANCHES_MAX = 100;

export interface SavedBranch {
  link: Link;
  /** What the reader did last. It is empty for a run that an earlier release has saved. */
  label: string;
  /** When it was added to the list, in milliseconds since 1970. */
  savedAtMs: number;
}

/** Whether `run` has the experiment and all actions of `start`, so that Undo leads from the one to the other. */
export function continues(run: Link, start: Link): boolean {
  const isSameExperiment = (["preset", "file", "seed", "knobs"] as const).every((key) => run[key] === start[key]);
  return isSameExperiment && start.actions.every((action, index) => action === run.actions[index]);
}

/** Whether two links differ at most in their position. */
export const isSameRun = (one: Link, other: Link): boolean => continues(one, other) && continues(other, one);

const hasWork = ({ actions, file }: Link): boolean => actions.length > 0 || file !== "";

/** Neither a link nor an encoded label has a space or a line break. */
const lineOf = ({ link, label, savedAtMs }: SavedBranch): string =>
  `${savedAtMs} ${new URLSearchParams({ label })} ${link.text}`;

function parseLine(line: string): SavedBranch {
  const [time = "", label = "", link = ""] = line.split(" ");
  return { link: parseLink(link), label: new URLSearchParams(label).get("label") ?? "", savedAtMs: Number(time) || 0 };
}

/** Adds a branch, unless the list has all its actions already. It replaces the branches that it continues. */
function withBranch(branches: SavedBranch[], added: SavedBranch): SavedBranch[] {
  if (!hasWork(added.link) || branches.some(({ link }) => continues(link, added.link))) return branches;
  return [added, ...branches.filter(({ link }) => !continues(added.link, link))];
}

export class SavedScenario {
  readonly #key: string;
  /** The list as this tab last read or wrote it. Parsing a full one at every action would take several milliseconds. */
  #list: { text: string; branches: SavedBranch[] } = { text: "", branches: [] };

  constructor(key: string) {
    this.#key = key;
  }

  /** The run that the next visit opens. */
  get link(): Link | undefined {
    const text = readStored(this.#key);
    return text ? parseLink(text) : undefined;
  }

  get branches(): SavedBranch[] {
    const text = readStored(`${this.#key}:branches`);
    if (text !== this.#list.text) this.#list = { text, branches: text.split("\n").filter(Boolean).map(parseLine) };
    return this.#list.branches;
  }

  /**
   * Makes `link` the run that the next visit opens, or without a link lets that visit begin afresh. Returns false if
   * the browser has no room or allows no storage. The other parameters are as for `changeBranches`.
   */
  save(link: Link | undefined, added: SavedBranch[] = [], removed: Link[] = []): boolean {
    const replaced = this.link;
    const listed = this.branches;
    const branches = replaced ? withBranch(listed, { link: replaced, label: "", savedAtMs: Date.now() }) : listed;
    const areListed = this.#writeBranches(branches, added, removed);

    // If the list has no room, only a run that the reader has continued or undone may be overwritten.
    const isOwn = !replaced || removed.some((other) => isSameRun(other, replaced));
    return (areListed || isOwn) && store(this.#key, link?.text ?? "") && areListed;
  }

  /** Removes branches from the list, and then adds others, of which the last becomes the newest. */
  changeBranches(added: SavedBranch[], removed: Link[] = []): void {
    this.#writeBranches(this.branches, added, removed);
  }

  #writeBranches(branches: SavedBranch[], added: SavedBranch[], removed: Link[]): boolean {
    const kept = branches.filter(({ link }) => !removed.some((other) => isSameRun(other, link)));
    const changed = added.reduce(withBranch, kept).slice(0, BRANCHES_MAX);
    this.#list = { text: changed.map(lineOf).join("\n"), branches: changed };
    return store(`${this.#key}:branches`, this.#list.text);
  }
}
