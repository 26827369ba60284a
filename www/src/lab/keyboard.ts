// The lab's keyboard shortcuts. docs/learn/lessons.md lists them.

import type { StepKind } from "../engine/index.js";
import type { Command } from "../views/commands.js";

const STEP_KINDS: Partial<Record<string, StepKind>> = { e: "event", f: "frame", l: "line", m: "moment" };

export function shortcut(event: KeyboardEvent, fold: boolean): Command | undefined {
  const [target] = event.composedPath();
  const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;

  // These elements use the key themselves.
  if (target instanceof Element && target.matches("input, select, textarea")) return undefined;
  if (key === " " && target instanceof Element && target.matches("button, summary, a")) return undefined;

  const kind = STEP_KINDS[key];
  if (kind) return { do: "step-by", kind };

  const commands: Partial<Record<string, Command>> = {
    " ": { do: "play-or-pause" },
    ArrowLeft: { do: "move", direction: -1 },
    ArrowRight: { do: "move", direction: 1 },
    Home: { do: "first" },
    End: { do: "last" },
    b: { do: "fold", fold: !fold },
  };
  return commands[key];
}

/** The arrow keys within a row of tabs or radio buttons: selects the neighbour and moves the focus to it. */
export function selectNeighbour(event: KeyboardEvent): void {
  const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!direction || !(event.currentTarget instanceof Element)) return;

  const buttons = [...event.currentTarget.querySelectorAll("button")];
  const current = buttons.findIndex((button) => button === event.target);
  const next = buttons.at((current + direction) % buttons.length);
  next?.focus();
  next?.click();

  event.preventDefault();
  event.stopPropagation();
}
