// Seeded random Java programs that javac accepts. They mix every primitive type, boxes, operators and control flow.

const NUMERIC = ["byte", "short", "char", "int", "long", "float", "double"];
const INTEGRAL = NUMERIC.slice(0, 5);
const BOXES: Record<string, string> = { char: "Character", int: "Integer", long: "Long", double: "Double" };
const LITERALS: Record<string, string[]> = {
  byte: ["(byte) 0", "(byte) -128", "(byte) 127", "(byte) 5"],
  short: ["(short) -1", "(short) 32767", "(short) 300"],
  char: ["'a'", "'0'", "'\\u4e2d'"],
  int: ["0", "1", "2", "-7", "31", "33", "97", "70000", "0x7fffffff", "-2147483648"],
  long: ["0L", "3L", "-1L", "65L", "4294967296L", "0x8000000000000000L"],
  float: ["0f", "-0f", "0.1f", "2.5f", "1e10f", "16777217f"],
  double: ["0.0", "0.1", "-2.75", "1e-7", "1e19", "1.7976931348623157E308"],
};
const BLOCKS = 7;

export class Random {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed + 1, 0x9e3779b1) >>> 0;
  }

  below(bound: number): number {
    this.#state = (Math.imul(this.#state, 1664525) + 1013904223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * bound);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}

class Generator extends Random {
  #names = 0;

  condition(depth: number): string {
    if (depth <= 0) return this.pick(["b", "!b", "(b ^= true)"]);
    return this.pick([
      () => `${this.number(depth - 1)} ${this.pick(["<", "<=", ">", ">="])} ${this.number(depth - 1)}`,
      () => `${this.int(depth - 1)} ${this.pick(["==", "!="])} ${this.number(depth - 1)}`,
      () => `(${this.condition(depth - 1)}) ${this.pick(["&&", "||", "&", "^", "=="])} (${this.condition(depth - 1)})`,
    ])();
  }

  variable(type: string): string {
    return this.pick([`${type}1`, `${type}Field`, `${type}s[int1++ & 1]`]);
  }

  int(depth: number): string {
    return `(int) +${this.number(depth)}`;
  }

  /** Of any of the types, or of a wider one that their promotion gives. */
  number(depth: number, types = NUMERIC): string {
    const type = this.pick(types);
    const inner = (of = types): string => this.number(depth - 1, of);
    if (depth <= 0)
      return this.pick([this.pick(LITERALS[type] ?? []), this.variable(type), BOXES[type] ? `${type}Box` : `${type}1`]);
    const text = this.pick([
      () => `${inner()} ${this.pick(["+", "-", "*", "/", "%"])} ${inner()}`,
      () => `${inner()} ${this.pick(["+", "-", "*"])} ${inner()} ${this.pick(["-", "*"])} ${inner()}`,
      () => `${inner(INTEGRAL)} ${this.pick(["&", "|", "^", "<<", ">>", ">>>"])} ${inner(INTEGRAL)}`,
      () => `${this.pick(["-", "+"])} ${inner()}`,
      () => `~${inner(INTEGRAL)}`,
      () => `(${type}) +${inner(NUMERIC)}`,
      () => `${this.condition(depth - 1)} ? ${inner()} : ${inner()}`,
      () => `${this.variable(type)} ${this.pick(["+=", "-=", "*=", "/="])} ${inner(NUMERIC)}`,
      () => this.pick([`${this.variable(type)}++`, `--${this.variable(type)}`]),
      () => `switch (int1 & 3) { case 0 -> ${inner()}; case 1 -> ${inner()}; default -> { yield ${inner()}; } }`,
      () => `same(${inner()})`,
    ])();
    return `(${text})`;
  }

  /** `exits` are the jumps that are allowed. */
  statement(depth: number, exits: string[]): string {
    const body = (more = exits): string =>
      `{ ${Array.from({ length: 1 + this.below(3) }, () => this.statement(depth - 1, more)).join("\n")} }`;
    const name = `n${this.#names++}`;
    const others = ["null", '"text"', `generic(${this.number(0)})`];
    const simple = [
      () => `show(${this.number(3)});`,
      () => `boxed(${this.number(2)});`,
      () => {
        const condition = this.condition(1);
        const number = this.number(1);
        const other = this.pick(others);
        // javac 17 compiles a numeric `switch` beside `null` to code that can throw a ClassCastException.
        return `boxed(${condition} ? ${number} : ${other === "null" && number.startsWith("(switch") ? '"text"' : other});`;
      },
      () =>
        `System.out.println("" + ${this.number(1)} + (${this.condition(2)}) + (${this.number(1)} + ${this.number(1)}));`,
      () => `if (${this.condition(1)}) ${this.pick(exits)};`,
    ];
    if (depth <= 0) return this.pick(simple)();
    const inLoop = [...exits, "break", "continue", `break ${name}`, `continue ${name}`];
    return this.pick([
      ...simple,
      () => `if (${this.condition(2)}) ${body()} else ${body()}`,
      () => `${name}: for (int ${name} = 0; ${name} < 3; ${name}++) ${body(inLoop)}`,
      () => `${name}: for (long ${name} : ints) ${body(inLoop)}`,
      () => `try ${body()} catch (ArithmeticException ${name}) ${body()}`,
      () => `try ${body()} finally ${body()}`,
      () => `try (Closing ${name} = new Closing()) ${body()}`,
      () => `synchronized (ints) ${body()}`,
      () => `switch (${this.int(1)} & 3) { case 0: ${body()} default: ${body([...exits, "break"])} case 2: ${body()} }`,
    ])();
  }
}

export function randomProgram(name: string, seed: number): string {
  const generator = new Generator(seed);
  const each = (line: (type: string, value: () => string) => string): string =>
    NUMERIC.map((type) => line(type, () => generator.pick(LITERALS[type] ?? []))).join("\n");
  const exits = ["return", "throw new IllegalStateException()"];
  const blocks = Array.from({ length: BLOCKS }, () => generator.statement(3, exits) + generator.statement(3, exits));
  return `public class ${name} {
static boolean b;
${each((type, value) => `static ${type} ${type}Field = ${value()}; static ${type}[] ${type}s = {${value()}, ${value()}};`)}
${each((type, value) => (BOXES[type] ? `static ${BOXES[type]} ${type}Box = ${value()};` : ""))}
${each((type) => `static void show(${type} value) { System.out.println("${type} " + ${type === "char" ? "+" : ""}value); }`)}
${each((type) => `static ${type} same(${type} value) { return value; }`)}
static <T> T generic(T value) { return value; }
static void boxed(Object value) { System.out.println(value instanceof Character c ? "Character " + +c : value == null ? null : value.getClass() + " " + value); }
static class Closing implements AutoCloseable { public void close() { show(intField++); } }
${blocks.map((block, index) => `static void block${index}() {\n${each((type, value) => `${type} ${type}1 = ${value()};`)}\n${block}\n}`).join("\n")}
public static void main(String[] args) {
${blocks.map((_, index) => `try { block${index}(); } catch (RuntimeException e) { System.out.println(e); }`).join("\n")}
}
}
`;
}
