// Checks of the caller's arguments. Kafka's own rules, such as those for topic names, are checked by the cluster.

export const INT32_MAX = 2 ** 31 - 1;
/** The last instant that a `Date` can hold. */
export const TIME_MAX = 8.64e15;
const PORT_MAX = 65_535;

function describe(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (Array.isArray(value)) return "an array";
  if (typeof value === "function") return "a function";
  return typeof value === "object" && value !== null ? "an object" : String(value);
}

export function wrongType(name: string, expected: string, value: unknown): TypeError {
  return new TypeError(`${name} must be ${expected}, not ${describe(value)}`);
}

/** Checks a value's type by its tag, because `instanceof` fails across the realms that some test runners create. */
export const isA = (tag: string, value: unknown) => Object.prototype.toString.call(value) === `[object ${tag}]`;

export function entries(name: string, value: unknown): [string, unknown][] {
  if (value === undefined) return [];
  if (!isA("Object", value)) throw wrongType(name, "a plain object", value);
  return Object.entries(value as object);
}

export function checkOptions(name: string, options: unknown, known: string[]): void {
  const unknown = entries(name, options).find(([key]) => !known.includes(key));
  if (unknown) throw new TypeError(`unknown key "${unknown[0]}" in ${name}; the keys are ${known.join(", ")}`);
}

export function integer(name: string, value: unknown, min: number, max: number): number {
  if (typeof value !== "number") throw wrongType(name, "a number", value);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be an integer from ${min} to ${max}, not ${value}`);
}

export function optionalInteger(name: string, value: unknown, min: number, max: number): number | undefined {
  return value === undefined ? undefined : integer(name, value, min, max);
}

/** Checks the first of `count` consecutive ports, which may be 0. */
export function firstPort(name: string, value: unknown, count: number): number {
  if (typeof value === "number" && value > PORT_MAX) throw new RangeError(`${name} ${value}: ports end at ${PORT_MAX}`);

  const first = integer(name, value, 0, PORT_MAX);
  const last = first + count - 1;
  if (last <= PORT_MAX) return first;
  throw new RangeError(
    `${name} ${first}: ${count} brokers need the ports ${first} to ${last}, but ports end at ${PORT_MAX}. ` +
      `Use ${PORT_MAX + 1 - count} or lower.`,
  );
}

export function text(name: string, value: unknown): string {
  if (typeof value !== "string" || value === "") throw wrongType(name, "a non-empty string", value);
  return value;
}

export function oneOf<T>(name: string, value: T, allowed: T[]): T {
  if (!allowed.includes(value)) throw wrongType(name, `one of ${allowed.map(describe).join(", ")}`, value);
  return value;
}

export function properties(config: unknown): Record<string, string> {
  const asText = ([key, value]: [string, unknown]) => {
    if (["string", "number", "boolean"].includes(typeof value)) return [key, String(value)] as const;
    throw wrongType(`config["${key}"]`, "a string, a number or a boolean", value);
  };
  return Object.fromEntries(entries("config", config).map(asText));
}

const encoder = new TextEncoder();

/**
 * Rewraps bytes in this realm's `Uint8Array`, which is the only one that the engine accepts. Under jsdom and Jest,
 * `Buffer` and `TextEncoder` use the class of another realm.
 */
const inThisRealm = ({ buffer, byteOffset, length }: Uint8Array) => new Uint8Array(buffer, byteOffset, length);

/** Converts a key, a value or a header to bytes. The result `undefined` stands for Kafka's null. */
export function bytes(name: string, data: unknown): Uint8Array | undefined {
  if (data === null) return undefined;
  if (typeof data === "string") return inThisRealm(encoder.encode(data));
  if (isA("Uint8Array", data)) return inThisRealm(data as Uint8Array);
  throw wrongType(name, "a string, a Uint8Array or null", data);
}
