// Orders a wasm module's functions so that similar ones are within gzip's 32 KB window of each other. That saves
// about 5% of the engine's download.

const CUSTOM_SECTION = 0;
const CODE_SECTION = 10;
const FUNCTION_NAMES = 1;
const HEADER_BYTES = 8;
const WINDOW_BYTES = 28_000;
/** Functions are compared by their shingles, which are their byte sequences of this length. */
const SHINGLE_BYTES = 8;
/** A shingle that occurs in more functions than this is in every window anyway. */
const HOLDERS_MAX = 200;

function functionBodies(wasm: Buffer): Buffer[] {
  let at = HEADER_BYTES;
  const readVarint = (): number => {
    const byte = wasm.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * readVarint();
  };
  const readSized = (): Buffer => {
    const size = readVarint();
    at += size;
    return wasm.subarray(at - size, at);
  };

  // A section is an id, a size and the content. Skip everything up to the content of the code section.
  while (readVarint() !== CODE_SECTION) readSized();
  readVarint();

  const count = readVarint();
  return Array.from({ length: count }, readSized);
}

interface Shingle {
  /** The functions that contain the shingle. */
  holders: Candidate[];
  /** How many of the holders are in the window. */
  inWindow: number;
}

/** A function that is to be given a position. */
interface Candidate {
  bytes: number;
  /** The shingles that the function shares with other functions. */
  shingles: Shingle[];
  /** How many of those shingles are in the window. */
  matches: number;
  /** The function's position in the new order. */
  rank: number;
}

function candidatesOf(bodies: Buffer[]): Candidate[] {
  const shingles = new Map<number, Shingle>();
  const candidates = bodies.map((body) => {
    const candidate: Candidate = { bytes: body.length, shingles: [], matches: 0, rank: 0 };

    for (let at = 0; at + SHINGLE_BYTES <= body.length; at++) {
      const hash = Math.imul(Math.imul(body.readInt32LE(at), 0x9e3779b1) ^ body.readInt32BE(at + 4), 0x85ebca6b) >> 1;
      // A sample of half of the shingles is enough.
      if (hash < 0) continue;

      const shingle = shingles.get(hash) ?? { holders: [], inWindow: 0 };
      if (shingle.holders.at(-1) !== candidate) shingle.holders.push(candidate);
      shingles.set(hash, shingle);
    }
    return candidate;
  });

  for (const shingle of shingles.values()) {
    if (shingle.holders.length <= 1 || shingle.holders.length > HOLDERS_MAX) continue;
    for (const holder of shingle.holders) holder.shingles.push(shingle);
  }
  return candidates;
}

/** The functions that were placed last, as far back as gzip can refer. */
class CompressionWindow {
  readonly #functions: Candidate[] = [];
  #bytes = 0;

  /** Adds a function, and removes the oldest ones that no longer fit. */
  push(added: Candidate): void {
    this.#functions.push(added);
    this.#bytes += added.bytes;
    for (const shingle of added.shingles) {
      shingle.inWindow += 1;
      if (shingle.inWindow === 1) for (const holder of shingle.holders) holder.matches += 1;
    }

    while (this.#bytes > WINDOW_BYTES && this.#functions.length > 1) this.#removeOldest();
  }

  #removeOldest(): void {
    const removed = this.#functions.shift() as Candidate;
    this.#bytes -= removed.bytes;
    for (const shingle of removed.shingles) {
      shingle.inWindow -= 1;
      if (shingle.inWindow === 0) for (const holder of shingle.holders) holder.matches -= 1;
    }
  }
}

const shareInWindow = ({ matches, shingles }: Candidate): number => matches / (shingles.length + SHINGLE_BYTES);

/** The position of each function. The next is always the one with the largest share of its shingles in the window. */
function ranks(bodies: Buffer[]): number[] {
  const all = candidatesOf(bodies);
  const waiting = [...all];
  const window = new CompressionWindow();

  for (let rank = 0; rank < all.length; rank++) {
    const next = waiting.reduce((best, other) => (shareInWindow(other) > shareInWindow(best) ? other : best));
    waiting.splice(waiting.indexOf(next), 1);
    next.rank = rank;
    window.push(next);
  }
  return all.map(({ rank }) => rank);
}

const varint = (value: number): number[] => (value < 128 ? [value] : [128 + (value % 128), ...varint(value >> 7)]);
const sized = (bytes: number[]): number[] => [...varint(bytes.length), ...bytes];
const text = (value: string): number[] => sized([...Buffer.from(value)]);

/** Adds names to a module without any, so that wasm-opt's `--reorder-functions-by-name` gives that order. */
export function namedBySimilarity(wasm: Buffer<ArrayBuffer>): Buffer {
  const imported = WebAssembly.Module.imports(new WebAssembly.Module(wasm)).filter(({ kind }) => kind === "function");
  const names = ranks(functionBodies(wasm)).map((rank, index) => [
    ...varint(imported.length + index),
    ...text(`f${String(rank).padStart(7, "0")}`),
  ]);
  const section = [...text("name"), FUNCTION_NAMES, ...sized([...varint(names.length), ...names.flat()])];
  return Buffer.concat([wasm, Buffer.from([CUSTOM_SECTION, ...sized(section)])]);
}
