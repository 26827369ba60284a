/** How long a file's URL stays valid, which is long enough for the browser to start the download. */
const URL_LIFETIME_MS = 60_000;

/** Makes the browser save a file. */
export function download(file: File): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(file);
  link.download = file.name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), URL_LIFETIME_MS);
}
