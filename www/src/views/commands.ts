// The commands that the parts of a lab, such as its buttons and views, send to the lab. A command is a DOM event that
// bubbles up. The lab changes its state, and passes the new state down as properties.

import type {
  BatchView,
  FrameView,
  RecordView,
  StepKind,
  Tab,
  Target,
  ShownTraffic,
  UserAction,
} from "../engine/index.js";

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
  /** `program` names a Java program to open in the playground's editor. */
  | { do: "open-playground"; program?: string }
  | { do: "leave-playground" }
  | { do: "step"; step: number }
  | { do: "seek"; us: number }
  | { do: "seek-event"; event: number }
  /** Selects what Next and Back move by outside a lesson's steps. */
  | { do: "step-by"; kind: StepKind }
  /** Hides or shows background traffic, such as heartbeats. */
  | { do: "traffic"; traffic: ShownTraffic }
  | { do: "view"; view: Tab }
  | { do: "show-line"; program: string; event: number }
  /**
   * Starts a branch with a change. After a knob, the lesson replays from the first step that differs up to the current
   * one. With `stepsThrough`, it stops at that first step.
   */
  | { do: "apply"; action: UserAction; stepsThrough?: true }
  | { do: "switch"; branch: number }
  /** Answers a lesson's prediction question. */
  | { do: "predict"; choice: number }
  /** Shows the records around `offset`, which a long log has drawn as one gap. */
  | { do: "open-gap"; partition: number; offset: number }
  /** Without an anchor, the popover stays where it is. */
  | { do: "open"; details: Details; anchor?: Element }
  | { do: "inspect-frame"; frame: FrameView; anchor: Element };

export const COMMAND = "step-command";

/** Sends a command from an element to the lab that contains it. */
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
