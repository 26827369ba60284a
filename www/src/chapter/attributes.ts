// The attributes of a chapter's markup. docs/reference/chapters.md describes them.

/** This attribute gives each Kafka block inside its element a <step-command>. It can also be on the script. */
export const ALL_BLOCKS = "data-step-commands";

/** The blocks after this element have a new cluster: the element itself if it is a lab, or else an empty broker. */
export const NEW_CLUSTER = "data-step-cluster";

/** The blocks after this element have a new cluster, with the brokers that it lists and nothing else prepared. */
export const BROKERS = "data-step-brokers";

/** Beside `BROKERS`, this says that the cluster's hidden markup has steplog's guesses, and not the author's facts. */
export const SUPPLIED = "data-step-supplied";

/** The attributes of an element that wraps a code block. */
export const WRAPPER = {
  setup: "data-step-setup",
  output: "data-step-output",
  fails: "data-step-fails",
  stops: "data-step-stops",
  samples: "data-step-samples",
  waits: "data-step-waits",
  optional: "data-step-optional",
} as const;

/** Why a `<pre>` has no Run. `steplog lab` and `html` write it, so that their pages need not wait for the engine. */
export const SKIPPED = "data-step-skipped";

/** The address at which a reader gets steplog. It can be on any element of the page, or on the script. */
export const DOWNLOAD = "data-step-download";

/** Whether `address` is an http(s) URL or a relative one. */
export function isDownloadAddress(address: string): boolean {
  try {
    return address.trim() !== "" && /^https?:$/.test(new URL(address, "https://localhost/").protocol);
  } catch {
    return false;
  }
}
