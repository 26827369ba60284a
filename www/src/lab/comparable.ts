/** Normalizes a file's line endings and outer white space, which a checkout or a page may change. */
export function comparable(file: string): string {
  return file.replaceAll("\r\n", "\n").trim();
}
