// The lab's keyboard shortcuts. docs/learn/lessons.md lists them.

import type { StepKind, ShownTraffic } from "../engine/index.js";
import type { Command } from "../views/commands.js";

const STEP_KINDS: Partial<Record<string, StepKind>> = { e: "event", f: "frame", l: "line", m: "moment" };

/** The command for a key press, if it has one. `traffic` is what is shown now. */
export function shortcut(event: KeyboardEvent, traffic: ShownTraffic): Command | undefined {
  const [target] = event.composedPath();
  const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;

  // Form fields use all keys themselves, and buttons and links use the space bar.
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
    b: { do: "traffic", traffic: traffic === "all" ? "foreground" : "all" },
  };
  return commands[key];
}

/** Handles the arrow keys in a row of tabs or radio buttons: selects the neighbour, and moves the focus to it. */
export function selectNeighbour(event: KeyboardEvent): void {
  const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!direction || !(event.currentTarget instanceof Element)) return;

  const buttons = [...event.currentTarget.querySelectorAll("button")];
  const current = buttons.findIndex((button) => button === event.target);
  // The selection wraps around at both ends: `at(-1)` is the last button.
  const next = buttons.at((current + direction) % buttons.length);
  next?.focus();
  next?.click();

  event.preventDefault();
  event.stopPropagation();
}
