// Describes a run for the Share popover and for the exports.

import { type Link } from "../run/parse-link.js";
import type { Source } from "./source.js";

/** The run that is shared or exported. */
export interface Subject {
  source: Source;
  /** The run, and the position of the current picture. */
  link: Link;
  /** The URL that opens this run in a lab. It is empty if the lab is not published. */
  url: string;
  /** Whether the reader has changed nothing but knobs. */
  isScripted?: boolean;
  /** The topics to draw. If there are none, all topics are drawn. */
  topics?: string[];
}
