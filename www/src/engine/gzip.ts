/** Recognizes gzip by its first byte, with which neither wasm nor JSON starts. */
export const isGzip = (start: Uint8Array | undefined): boolean => start?.[0] === 0x1f;
