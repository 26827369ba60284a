// The playground's budgets, measured on its wasm module in Node: memory, speed, and the cost of a frame and an action.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import type * as Engine from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.js";
import { root } from "../../www/scripts/root.mjs";
import type { Catalog } from "../../www/src/catalog/catalog.js";
import type { Row } from "./table.ts";

const SECOND_US = 1_000_000;
const FRAME_US = 16_667;
const SCENE = { columns: 12, chips: 6, topics: [] };
/** The page draws more than 24 replicas as tiles. */
const TILES = { ...SCENE, withoutCells: true };
const ACTIONS = 1000;
const NODES_MAX = 7;

let instances = 0;

/** A preset in its own instance of the module, whose memory is then the session's peak. */
async function open(preset: string) {
  const url = `${pathToFileURL(join(root, "www/pkg/steplog.js")).href}?${String(instances++)}`;
  const engine = (await import(url)) as typeof Engine;
  const { memory } = engine.initSync({ module: readFileSync(join(root, "www/pkg/steplog_bg.wasm")) });
  engine.setJavaLibrary(readJavaLibrary());
  const session = new engine.Session(readFileSync(join(root, `www/public/experiments/${preset}.bin`)), undefined, {});
  const runTo = (us: number): void => {
    session.runUntil(us);
    const { stopped } = session.work(Infinity);
    if (stopped !== undefined) throw new Error(stopped.en);
    session.seek(us);
  };
  runTo(0);
  return {
    engine,
    session,
    runFor: (us: number): void => {
      runTo(session.position().us + us);
    },
    megabytes: () => memory.buffer.byteLength / 1e6,
  };
}

function elapsedMs(run: () => void): number {
  const start = performance.now();
  run();
  return performance.now() - start;
}

function cpuSeconds(run: () => void): number {
  const start = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
}

const percentile = (values: number[], share: number): number =>
  [...values].sort((a, b) => a - b)[Math.floor(share * (values.length - 1))] ?? NaN;

async function longRun(
  name: string,
  preset: string,
  seconds: number,
  scene = SCENE,
  action?: Engine.UserAction,
): Promise<Row[]> {
  const { session, runFor, megabytes } = await open(preset);
  if (action) session.apply(action);
  const cpu = cpuSeconds(() => {
    runFor(seconds * SECOND_US);
  });
  const sample = (run: (index: number) => void): number[] =>
    Array.from({ length: 200 }, (_, index) =>
      elapsedMs(() => {
        run(index);
      }),
    );
  const frames = sample(() => {
    runFor(FRAME_US);
    session.scene(scene);
  });
  const { rewindFromUs, endUs } = session.timeline();
  const seeks = sample((index) => {
    session.seek(rewindFromUs + (((index * 37) % 200) / 200) * (endUs - rewindFromUs));
    session.scene(scene);
  });
  return [
    { what: `${name}: memory`, ours: megabytes(), unit: "MB", most: 300 },
    { what: `${name}: rewind reaches back`, ours: (endUs - rewindFromUs) / SECOND_US, unit: "s" },
    { what: `${name}: speed`, ours: seconds / cpu, unit: "× real time" },
    {
      what: `${name}: simulate a frame and read its scene, median`,
      ours: percentile(frames, 0.5),
      unit: "ms",
      most: 16,
    },
    { what: `${name}: rewind and read the scene, median`, ours: percentile(seeks, 0.5), unit: "ms" },
  ];
}

/** One of the actions that the page's menus offer at the position. */
function randomAction(session: Engine.Session, index: number, below: (count: number) => number): Engine.UserAction {
  const pick = <T>(items: T[]): T | undefined => items[below(items.length)];
  const { nodes, clients, topics } = session.controls();
  const topic = pick(topics)?.name ?? "orders";
  const client = pick(clients.filter(({ canSend }) => canSend))?.name;
  const choices: Engine.UserAction[][] = [
    nodes.flatMap(({ id, commands }) => commands.map((command) => ({ kind: "node" as const, node: id, command }))),
    nodes.flatMap(({ id, commands }) =>
      commands
        .filter((command) => ["start", "resume", "reconnect"].includes(command))
        .map((command) => ({ kind: "node" as const, node: id, command })),
    ),
    clients.flatMap(({ name, commands }) => commands.map((command) => ({ kind: "client" as const, name, command }))),
    client ? [{ kind: "send", client, topic, key: `k${String(below(5))}`, value: `v${String(index)}` }] : [],
    client ? [{ kind: "stream", client, topic, perSecond: 1 + below(10), keys: 5 }] : [],
  ];
  const name = `n${String(index)}`;
  const additions: Engine.UserAction[] = [
    { kind: "create-topic", name, partitions: 1 + below(3), replicationFactor: 1 + below(3), config: {} },
    { kind: "add-producer", name, config: {} },
    { kind: "add-consumer", name, topics: [topic], group: `g${String(below(3))}`, config: {} },
  ];
  if (nodes.length < NODES_MAX) additions.push({ kind: "add-broker" });
  const action = pick(index % 50 === 0 ? additions : (pick(choices.filter(({ length }) => length > 0)) ?? []));
  if (!action) throw new Error("the playground offers no action");
  return action;
}

async function manyActions(): Promise<Row[]> {
  const { session, runFor, megabytes } = await open("playground");
  let state = 1;
  const below = (count: number): number => (state = (state * 48271) % 2147483647) % count;
  const latencies = Array.from({ length: ACTIONS }, (_, index) => {
    runFor(below(2 * SECOND_US));
    const action = randomAction(session, index, below);
    return elapsedMs(() => {
      session.apply(action);
      runFor(0);
      session.scene(SCENE);
    });
  });
  const name = "1,000 random actions";
  return [
    { what: `${name}: memory`, ours: megabytes(), unit: "MB", most: 300 },
    { what: `${name}: action to scene, p95`, ours: percentile(latencies, 0.95), unit: "ms" },
  ];
}

const JAVA_PRODUCER = `for (int i = 0; i < 1000; i++) {
  var record = new ProducerRecord<String, String>("orders", "order " + i);
  System.out.println(producer.send(record).get());
}`;
const JAVA_CONSUMER = "while (running) for (var record : consumer.poll(Duration.ofMillis(100))) handle(record);";

async function javaRows(seconds: number): Promise<Row[]> {
  const { engine, session, runFor, megabytes } = await open("playground-single");
  const toFirstOutput = (name: string, text: string): number =>
    elapsedMs(() => {
      const { sources: files } = engine.checkJava([{ name: "Listing.java", text }]);
      session.apply({ kind: "run-java", name, files });
      while (!session.javaProcess(name)?.output.length) runFor(FRAME_US);
      session.scene(SCENE);
    });
  const first = toFirstOutput("p", JAVA_PRODUCER);
  const next = toFirstOutput("c", JAVA_CONSUMER);
  const checks = Array.from({ length: 15 }, (_, edit) =>
    elapsedMs(() => engine.checkJava([{ name: "Listing.java", text: `int edit = ${edit};\n${JAVA_PRODUCER}` }])),
  );
  runFor(5 * SECOND_US);
  const steps = (isBackward: boolean, length: number): number[] =>
    Array.from({ length }, () =>
      elapsedMs(() => {
        const stop = session.findStop({ program: "p", isBackward });
        if (!stop) throw new Error("the producer has too few lines");
        session.seekEvent(stop.event);
        session.javaProcessWithThreads("p");
        session.scene(SCENE);
      }),
    );
  const back = steps(true, 500);
  const forward = steps(false, 499);
  const afterAnHour = (): number => (runFor(seconds * SECOND_US), megabytes());
  const hour = afterAnHour();
  const twoHours = afterAnHour();
  const threeHours = afterAnHour();
  return [
    { what: "Java: the first Run to its first output", ours: first, unit: "ms" },
    { what: "Java: the next program's", ours: next, unit: "ms" },
    { what: "Java: the check of an edit, median", ours: percentile(checks, 0.5), unit: "ms" },
    { what: "Java: a step with its variables and scene, p95", ours: percentile(forward, 0.95), unit: "ms", most: 50 },
    { what: "Java: a step back, p95", ours: percentile(back, 0.95), unit: "ms", most: 50 },
    { what: "Java: memory after an hour of polling", ours: hour, unit: "MB", most: 300 },
    { what: "Java: after two hours, when the rewind's memory is full", ours: twoHours, unit: "MB", most: 300 },
    { what: "Java: growth in a third hour", ours: threeHours - twoHours, unit: "MB" },
  ];
}

/** A pass tries every run, so it takes longest. The class library is parsed by then, as it is in an editor. */
async function exerciseRows(): Promise<Row[]> {
  const catalog = readFileSync(join(root, "www/public/experiments/index.json"), "utf8");
  const rows: Row[] = [];
  for (const { name } of (JSON.parse(catalog) as Catalog).experiments.filter(({ isExercise }) => isExercise)) {
    const { session } = await open(name);
    const ours = elapsedMs(() => {
      const { verdict } = session.checker(session.exercise()?.solution ?? "").work(Infinity);
      if (!verdict || verdict.failure) throw new Error(`the solution of ${name} does not pass`);
    });
    rows.push({ what: `Check of the solution of ${name}`, ours, unit: "ms" });
  }
  return rows;
}

/** `timeScale` multiplies the cluster time of the long runs. */
export async function playgroundRows({ timeScale }: { timeScale: number }): Promise<Row[]> {
  const stream = { kind: "stream", client: "Producer", topic: "orders", perSecond: 5, keys: 5 } as const;
  return [
    ...(await longRun("default playground, 1 hour", "playground", 3600 * timeScale)),
    ...(await longRun("with 5 records/s, 1 hour", "playground", 3600 * timeScale, SCENE, stream)),
    ...(await longRun("5 brokers, 30 partitions, 100 records/s, 10 min", "playground-large", 600 * timeScale, TILES)),
    ...(await manyActions()),
    ...(await javaRows(3600 * timeScale)),
    ...(await exerciseRows()),
  ];
}
