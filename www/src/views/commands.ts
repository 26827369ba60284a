// What the parts of a lab ask it to do. State flows down as properties; commands bubble up.

import type { BatchView, FrameView, RecordView, StepKind, Tab, Target, UserAction } from "../engine/index.js";

/** The content of the popover. */
export type Details =
  | { show: "record"; record: RecordView; group?: string }
  | { show: "frame"; frame: FrameView }
  | { show: "batch"; partition: string; batch: BatchView }
  | { show: "settings"; target?: Target }
  | { show: "checks" | "history" | "share" };

export type Command =
  | { do: "move"; direction: 1 | -1 }
  | { do: "first" | "last" | "play-or-pause" | "change-speed" | "toggle-events" | "toggle-full-screen" | "close" }
  /** `program` is a Java program to edit there. */
  | { do: "open-playground"; program?: string }
  | { do: "leave-playground" }
  | { do: "step"; step: number }
  | { do: "seek"; us: number }
  | { do: "seek-event"; event: number }
  | { do: "step-by"; kind: StepKind }
  | { do: "fold"; fold: boolean }
  | { do: "view"; view: Tab }
  | { do: "show-line"; program: string; event: number }
  /** With `stepsThrough`, a knob waits at the first step that differs, instead of playing on to the current one. */
  | { do: "apply"; action: UserAction; stepsThrough?: true }
  | { do: "switch"; branch: number }
  | { do: "predict"; choice: number }
  | { do: "open-gap"; partition: number; offset: number }
  /** Without an anchor, the popover stays where it is. */
  | { do: "open"; details: Details; anchor?: Element }
  | { do: "inspect-frame"; frame: FrameView; anchor: Element };

export const COMMAND = "step-command";

export function command(from: EventTarget, detail: Command): void {
  from.dispatchEvent(new CustomEvent(COMMAND, { detail, bubbles: true, composed: true }));
}

/** An event listener that raises a command. */
export function raises(detail: Command): (event: Event) => void {
  return ({ currentTarget }) => {
    if (currentTarget) command(currentTarget, detail);
  };
}

/** An event listener that opens the popover beside its element. */
export function opens(details: Details): (event: Event) => void {
  return ({ currentTarget: anchor }) => {
    if (anchor instanceof Element) command(anchor, { do: "open", details, anchor });
  };
}
