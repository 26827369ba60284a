// The instructions for running a block or a lab outside the page are a list of these steps.

import type { TextFile } from "../listing-files.js";

/** One thing that a reader does to run a block or a lab on their own machine. */
export interface Step {
  /** The instructions, with any code between backticks. */
  sentences: string[];
  link?: string;
  /** The reader saves these before the commands. */
  files?: TextFile[];
  /** The reader pastes each into bash as a whole. */
  commands?: string[];
}
