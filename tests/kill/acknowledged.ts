// No acknowledged record is lost.
//
// Each round lets the producer run (load.rs: our client with acks=all and idempotence), kills a node, checks that the
// others continue, restarts it on its directory, and reads back with kcat what was acknowledged. At the end everything
// is read again, and every replica must hold the same bytes.
import { setTimeout as sleep } from "node:timers/promises";
import { type Acknowledgement, type Harness, type Options, PARTITIONS, startHarness } from "./harness.ts";

const TOPIC = "kill";
const RECORDS_PER_SECOND = 2000;
const VISIBLE_MS_MAX = 60_000;

export async function run(options: Options) {
  const harness = await startHarness(options, {}, [TOPIC]);
  const { cluster, draw, report } = harness;
  const load = harness.startLoad(TOPIC, RECORDS_PER_SECOND);
  const untilMoreThan = (count: number) =>
    harness.until("nothing was acknowledged", () => load.acknowledged().length > count);

  let checked = 0;
  for (let round = 1; round <= options.rounds; round += 1) {
    const node = harness.pick(harness.ids);
    const upMs = 200 + draw() * 500;
    const downMs = draw() * 2000;
    await untilMoreThan(checked);
    await sleep(upMs);
    await cluster.ask(`kill ${node}`);
    if (options.nodes > 1) {
      await untilMoreThan(load.acknowledged().length);
      await sleep(downMs);
    }
    const recent = load.acknowledged().slice(checked);
    checked += recent.length;
    await cluster.ask(`start ${node}`);
    report(`round ${round}, node ${node}`, await lost(harness, recent), `${checked} acknowledged`);
  }
  await load.stop();
  report("after the last", await lost(harness, load.acknowledged()), `${load.acknowledged().length} acknowledged`);
  await harness.stop();
  harness.compareReplicas([TOPIC]);
  harness.exit();
}

/** Retries, because a new leader shows committed records only after its followers have fetched from it. */
async function lost(harness: Harness, acknowledged: Acknowledgement[]) {
  const deadline = Date.now() + VISIBLE_MS_MAX;
  for (;;) {
    const records = missing(harness, acknowledged);
    if (records.length === 0 || Date.now() > deadline) return records;
    await sleep(200);
  }
}

/** Records that are not at their acknowledged offset. */
function missing({ kcat }: Harness, acknowledged: Acknowledgement[]) {
  return Array.from({ length: PARTITIONS }, (_, partition) => {
    const own = acknowledged.filter((record) => record.partition === partition);
    const wanted = new Map(own.map(({ offset, id }) => [offset, id]));
    if (wanted.size === 0) return [];
    const offsets = [...wanted.keys()];
    const first = offsets.reduce((a, b) => Math.min(a, b));
    const count = offsets.reduce((a, b) => Math.max(a, b)) + 1 - first;
    const range = ["-o", String(first), "-c", String(count), "-e"];
    for (const line of kcat("-C", "-t", TOPIC, "-p", String(partition), ...range, "-q", "-f", "%o %s\n").split("\n")) {
      const [offset, id, text] = line.split(" ");
      const expected = String(wanted.get(Number(offset)));
      if (id === expected && text === expected.repeat(20)) wanted.delete(Number(offset));
    }
    return Array.from(wanted, ([offset, id]) => `record ${id} at offset ${offset} of partition ${partition}`);
  }).flat();
}
