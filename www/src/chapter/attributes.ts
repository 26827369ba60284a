// The attributes that apply to a whole chapter, or to a part of it.

/** On any element of the page, or on the script, this gives each Kafka block inside it a <step-command>. */
export const ALL_BLOCKS = "data-step-commands";

/** The blocks after this element have a new cluster: the element itself if it is a lab, or else an empty broker. */
export const NEW_CLUSTER = "data-step-cluster";

/** Why a `<pre>` has no Run. `steplog lab` and `html` write it, so that their pages need not wait for the engine. */
export const SKIPPED = "data-step-skipped";

/** On any element of the page, or on the script: the address at which a reader gets steplog. */
export const DOWNLOAD = "data-step-download";

/** Whether it is an http(s) address or a relative one. */
export function isDownloadAddress(address: string): boolean {
  try {
    return address.trim() !== "" && /^https?:$/.test(new URL(address, "https://localhost/").protocol);
  } catch {
    return false;
  }
}
