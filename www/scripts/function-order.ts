// Orders a wasm module's functions so that similar ones are within gzip's 32 KB window of each other.

const CUSTOM_SECTION = 0;
const CODE_SECTION = 10;
const FUNCTION_NAMES = 1;
const HEADER_BYTES = 8;
const WINDOW_BYTES = 28_000;
/** Functions are compared by their byte sequences of this length. */
const SHINGLE_BYTES = 8;
/** A sequence that more functions have is in every window anyway. */
const HOLDERS_MAX = 200;

function functionBodies(wasm: Buffer): Buffer[] {
  let at = HEADER_BYTES;
  const varint = (): number => {
    const byte = wasm.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  const sized = (size = varint()): Buffer => wasm.subarray(at, (at += size));
  while (varint() !== CODE_SECTION) sized();
  varint();
  return Array.from({ length: varint() }, () => sized());
}

interface Shingle {
  holders: Candidate[];
  /** How many of them are in the window. */
  inWindow: number;
}

interface Candidate {
  bytes: number;
  shingles: Shingle[];
  /** How many of them are in the window. */
  matches: number;
  rank: number;
}

function candidatesOf(bodies: Buffer[]): Candidate[] {
  const shingles = new Map<number, Shingle>();
  const candidates = bodies.map((body) => {
    const candidate: Candidate = { bytes: body.length, shingles: [], matches: 0, rank: 0 };
    for (let at = 0; at + SHINGLE_BYTES <= body.length; at++) {
      const hash = Math.imul(Math.imul(body.readInt32LE(at), 0x9e3779b1) ^ body.readInt32BE(at + 4), 0x85ebca6b) >> 1;
      // Half of them are enough.
      if (hash < 0) continue;
      const shingle = shingles.get(hash) ?? { holders: [], inWindow: 0 };
      if (shingle.holders.at(-1) !== candidate) shingle.holders.push(candidate);
      shingles.set(hash, shingle);
    }
    return candidate;
  });
  for (const shingle of shingles.values())
    if (shingle.holders.length > 1 && shingle.holders.length <= HOLDERS_MAX)
      for (const holder of shingle.holders) holder.shingles.push(shingle);
  return candidates;
}

/** The position of each function. The next is always the one with the largest share of its sequences in the window. */
function ranks(bodies: Buffer[]): number[] {
  const all = candidatesOf(bodies);
  const waiting = [...all];
  const window = [] as Candidate[];
  let windowBytes = 0;
  const move = ({ bytes, shingles }: Candidate, step: 1 | -1): void => {
    windowBytes += step * bytes;
    for (const shingle of shingles)
      if ((shingle.inWindow += step) === Math.max(step, 0))
        for (const holder of shingle.holders) holder.matches += step;
  };
  const share = ({ matches, shingles }: Candidate): number => matches / (shingles.length + SHINGLE_BYTES);
  for (let rank = 0; rank < all.length; rank++) {
    const next = waiting.reduce((best, other) => (share(other) > share(best) ? other : best));
    waiting.splice(waiting.indexOf(next), 1);
    next.rank = rank;
    window.push(next);
    move(next, 1);
    while (windowBytes > WINDOW_BYTES && window.length > 1) move(window.shift() as Candidate, -1);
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
