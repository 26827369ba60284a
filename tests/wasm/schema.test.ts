// The JSON Schema that editors use agrees with the reader of experiment files.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Ajv } from "ajv";
import { parse, stringify } from "smol-toml";

import { diagnose, setJavaLibrary, vocabulary } from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.js";

interface Schema {
  $ref?: string;
  anyOf?: [Schema, true];
  description?: string;
  definitions?: Record<string, Schema>;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | false;
  items?: Schema;
  enum?: string[];
}

type Table = Record<string, unknown>;

const read = (path: string): string => readFileSync(path, "utf8");
const schema = JSON.parse(read(join(root, "crate/src/native/cli/new/experiment.schema.json"))) as Schema;
const ajv = new Ajv({ strictTypes: false, allErrors: true });
const validate = ajv.compile(schema);

loadEngine();
setJavaLibrary(readJavaLibrary());

const schemaErrors = (file: unknown): string => (validate(file) ? "" : ajv.errorsText(validate.errors));
const readerErrors = (file: Table): string =>
  diagnose(stringify(file))
    .flatMap(({ message, isWarning }) => (isWarning ? [] : [message]))
    .join("\n");

/** What an editor sees: the definition of a value that is not a switch. */
function plain(node: Schema): Schema {
  const definition = schema.definitions?.[node.$ref?.split("/").at(-1) ?? ""] ?? node;
  return definition.anyOf?.[0] ?? definition;
}

/** By dotted path. A list has the entry of its items. */
const tables = new Map<string, Record<string, Schema>>();
const enums = new Map<string, string[]>();
const dotted = (path: string[]): string => path.filter((key) => !/^\d+$/.test(key)).join(".");

function collect(node: Schema, path: string[]): void {
  const { properties, additionalProperties, items, enum: words } = plain(node);
  if (words) enums.set(dotted(path), words);
  if (properties && additionalProperties === false) {
    tables.set(dotted(path), properties);
    for (const [key, value] of Object.entries(properties)) collect(value, [...path, key]);
  } else if (items) collect(items, path);
}
collect(schema, []);

/** Has every key but `only`, which a test adds. */
const EVERY_KEY: Table = parse(read(join(import.meta.dirname, "every-key.toml")));

const isTable = (value: unknown): value is Table => typeof value === "object" && !Array.isArray(value);

/** Every value with its path. Only the reader checks what is inside settings and other tables with free keys. */
function* values(value: unknown = EVERY_KEY, path: string[] = []): Generator<[string[], unknown]> {
  yield [path, value];
  if (Array.isArray(value) || (isTable(value) && tables.has(dotted(path))))
    for (const [key, inner] of Object.entries(value)) yield* values(inner, [...path, key]);
}

/** A copy of the file with another value at `path`, or without the key if `value` is undefined. */
function changed(path: string[], value: unknown): Table {
  const file = structuredClone(EVERY_KEY);
  const parent = path.slice(0, -1).reduce((table, key) => table[key] as Table, file);
  parent[path.at(-1) ?? ""] = value;
  return file;
}

function assertBoth(verdict: "accept" | "reject", path: string[], value: unknown): void {
  const file = changed(path, value);
  for (const [who, errors] of Object.entries({ schema: schemaErrors(file), reader: readerErrors(file) }))
    assert.equal(
      errors ? "reject" : "accept",
      verdict,
      `${who}: ${path.join(".")} = ${JSON.stringify(value)} ${errors}`,
    );
}

function filesIn(directory: string, suffix: string): string[] {
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(suffix));
  assert.ok(files.length > 0, directory);
  return files.map((file) => join(directory, file));
}

/** Too far from any word for "did you mean", so the reader lists the valid ones. */
const NONSENSE = "q".repeat(20);

test("every table has the reader's keys, each with a description", () => {
  // The vocabulary leaves out the tables that can stand for a plain value.
  const inline = { "fact.expected": ["min", "max"], "step.question.choices": ["value", "label", "only"] };
  assert.deepEqual(
    new Map([...tables].map(([path, keys]) => [path, new Set(Object.keys(keys))])),
    new Map(Object.entries({ ...vocabulary().tables, ...inline }).map(([path, keys]) => [path, new Set(keys)])),
  );
  for (const [path, keys] of tables)
    for (const [key, value] of Object.entries(keys)) assert.ok(plain(value).description, `${path}.${key}`);
});

test("both accept a file with every key", () => {
  assert.equal(schemaErrors(EVERY_KEY) + readerErrors(EVERY_KEY), "");
  const used = new Set([...values()].map(([path]) => dotted(path)));
  for (const [path, keys] of tables)
    for (const key of Object.keys(keys).filter((key) => key !== "only"))
      assert.ok(used.has(path ? `${path}.${key}` : key), `add ${path}.${key} to every-key.toml`);
});

test("every list of words is the reader's", () => {
  const namesOfTheFile = /\.(topics|clients)$/;
  const expected = new Map<string, Set<string>>();
  for (const [path, value] of values()) {
    if (typeof value !== "string" || namesOfTheFile.test(dotted(path))) continue;
    const words = /^invalid value `q+`.*expected one of (.*?)( \(with .*)?$/m.exec(
      readerErrors(changed(path, NONSENSE)),
    );
    if (!words) continue;
    expected.set(dotted(path), new Set(words[1]?.split(", ")));
    assert.ok(schemaErrors(changed(path, NONSENSE)), dotted(path));
  }
  assert.deepEqual(new Map([...enums].map(([path, words]) => [path, new Set(words)])), expected);
});

test("both reject an unknown key, and the reader then names only keys of the schema", () => {
  for (const [path, value] of values()) {
    const keys = tables.get(dotted(path));
    if (!keys || !isTable(value)) continue;
    const file = changed([...path, NONSENSE], 1);
    assert.ok(schemaErrors(file), dotted(path));
    const named = /its keys are (.*)/.exec(readerErrors(file))?.[1];
    assert.ok(named, dotted(path));
    for (const key of named.split(", ")) assert.ok(key in keys, `${dotted(path)}.${key}`);
  }
  assertBoth("reject", ["title"], { en: "A", cn: "甲" });
});

test("both reject a wrong type, and the schema rejects nothing that the reader accepts", () => {
  const seen = new Set<string>();
  for (const [path, value] of [...values()].slice(1)) {
    const kind = `${dotted(path)} ${Array.isArray(value)}`;
    if (seen.has(kind)) continue;
    seen.add(kind);
    assertBoth("reject", path, 0.5);
    const absent = /^\d+$/.test(path.at(-1) ?? "") ? [] : [undefined];
    for (const other of [...absent, 1, "1 s", true, [], {}]) {
      const file = changed(path, other);
      if (schemaErrors(file)) assert.ok(readerErrors(file), schemaErrors(file));
    }
  }
  assertBoth("reject", ["topic"], { name: "t" });
  assertBoth("reject", ["topic", "0", "partitions"], "1");
  assertBoth("reject", ["links", "delay"], "5");
  assertBoth("reject", ["client", "0", "kind"], undefined);
});

test("any value outside `knob` and `twin` can be a switch, and any table in a list can have `only`", () => {
  for (const [path, value] of [...values()].slice(1)) {
    if (path[0] === "knob" || path[0] === "twin") continue;
    assertBoth("accept", path, { knob: "k", en: value, else: { knob: "k", min: value } });
    assert.ok(schemaErrors(changed(path, { knob: "k", else: 0.5 })), path.join("."));
    if (isTable(value) && /^\d+$/.test(path.at(-1) ?? ""))
      assertBoth("accept", [...path, "only"], { k: ["en", "min"] });
  }
});

test("the built-in and released experiments and the templates are valid", (t) => {
  const directories = ["book/experiments", "crate/src/native/cli/new", "tests/java"].map((path) => join(root, path));
  for (const archive of filesIn(join(root, "tests/fixtures"), "experiments.tar.gz")) {
    const directory = mkdtempSync(join(tmpdir(), "steplog-schema-"));
    t.after(() => {
      rmSync(directory, { recursive: true });
    });
    execFileSync("tar", ["-xzf", archive, "-C", directory]);
    directories.push(directory);
  }
  for (const file of directories.flatMap((directory) => filesIn(directory, ".toml")))
    assert.equal(schemaErrors(parse(read(file))), "", file);
});

test("every fixture and documented example that the reader accepts is valid", () => {
  const pages = ["docs", "book/en/src", "book/zh/src"].flatMap((path) => filesIn(join(root, path), ".md"));
  const examples = pages.flatMap((page) => read(page).match(/(?<=```toml\n).*?(?=```)/gs) ?? []);
  for (const texts of [examples, filesIn(join(root, "tests/fixtures"), ".toml").map(read)]) {
    const accepted = texts.filter((text) => diagnose(text).every(({ isWarning }) => isWarning));
    assert.ok(accepted.length >= 5);
    for (const text of accepted) assert.equal(schemaErrors(parse(text)), "", text);
  }
});
