// What `steplog export` and export.html exchange. The page posts its result to the URL that it got the job from.

import type { Format } from "../basics/export-formats.js";
import type { Language } from "../messages/language.js";

export interface Job {
  format: Format;
  /** The name of the files, without an extension. */
  name: string;
  language: Language;
  theme: "light" | "dark";
  /** The text of the experiment's file. Absent for a built-in experiment. */
  toml?: string | undefined;
  /** The parameters of a share link. */
  link: string;
  /** The URL of the page that has the live lab, if it is known. */
  page?: string | undefined;
}

export type JobResult = { error: string } | { files: { name: string; base64: string }[] };
