// Experiments that are too large, or that grow without end.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Case } from "./harness.ts";

const FAILED = 1;
const INVALID = 2;

function producer(program: string): string {
  return `[[topic]]\nname = "t"\n[[client]]\nname = "p"\nkind = "producer"\nprogram = """\n${program}\n"""\n`;
}

/** `command` must end with this status and error. */
function refused(name: string, command: string, text: string, status: number, error: RegExp): Case {
  return {
    name: `${command}, ${name}`,
    async run(harness) {
      const file = join(harness.directory(), "large.toml");
      writeFileSync(file, text);
      const output = await harness.steplog([...command.split(" "), file]);
      const found = error.exec(output.stderr + output.stdout.slice(-10_000));
      assert.ok(output.status === status && found, `status ${output.status}: ${output.stderr.slice(-300)}`);
      return found[0];
    },
  };
}

const nodes = Array.from({ length: 1000 }, (_, index) => `[[cluster.node]]\nid = ${index + 1}\n`).join("");
const largeValue = "await send(t, v{i} of 1000000 bytes)";
const sum = `${producer("await send(t, v)")}[[fact]]\nis = "${"1 + ".repeat(100_000)}1"\nexpected = 1\n`;
const never = "repeat until count(ok) < 0:";
const largeValues = producer(`${never}\n  ${largeValue}`);
const smallValues = producer(`${never}\n  repeat 1000:\n    send(t, v{i})`);
const prints = producer(`${never}\n  repeat 1000000:\n    print "line {i}"`);
const busy = producer(`${never}\n  repeat 1000000:\n    reach here`);
const waiting = '[[client]]\nname = "q"\nkind = "producer"\nprogram = "wait 9 min"\n';
const endless = producer(`repeat forever:\n  ${largeValue}`) + waiting;
function consumer(config: string, program: string): string {
  return `[[topic]]\nname = "t"\n[[client]]\nname = "c"\nkind = "consumer"\nconfig = { ${config} }\nprogram = """\nassign(t-0, earliest)\n${program}\n"""\n`;
}

const noLatency = '[links]\ndelay = "0 ms"\njitter = "0 ms"\nbytes_per_second = 0\n';
const emptyFetches = noLatency + consumer("fetch.max.wait.ms = 0", "poll 1 s");
const withoutCleaning = "[cluster]\nconfig = { log.cleaner.backoff.ms = 3600000 }\n";
/** Every commit stores the group's name, which does not count as the program's data. */
const largeCommits =
  withoutCleaning + consumer(`group.id = "${"g".repeat(30_000)}"`, `${never}\n  commit_sync(t-0, 0)`);
const rollingSegments = `
[[topic]]
name = "t"
partitions = 100
config = { segment.ms = 1 }
[[client]]
name = "p"
kind = "producer"
config = { linger.ms = 0, partitioner.class = "org.apache.kafka.clients.producer.RoundRobinPartitioner" }
program = """
${never}
  repeat 100:
    send(t, v)
  wait 5 ms
"""`;
const fullDisks = /its nodes hold more than 1 GiB or 500,000 files/;
const stopped = /the run stopped because[^\n.:]*/;

export const cases: Case[] = [
  refused("1,000 nodes", "run", nodes, INVALID, /[^:\n]*\b50\b.*/),
  refused("5,000 values of 1 MB", "run", producer(`repeat 5000:\n  ${largeValue}`), INVALID, /the limit is 512 MiB/),
  refused("a sum of 100,000 terms", "run", sum, INVALID, /[^:\n]*256 operators/),
  // `explain` keeps a run as the page does.
  ...["run", "run --real", "trace", "explain"].map((command) =>
    refused("1 MB values in a loop without a count", command, largeValues, FAILED, stopped),
  ),
  ...["run", "trace", "explain"].map((command) =>
    refused("small values in a loop without a count", command, smallValues, FAILED, stopped),
  ),
  refused("prints in a loop without a count", "run", prints, FAILED, stopped),
  refused("a busy loop without a count", "run", busy, FAILED, stopped),
  refused("1 MB values in `repeat forever`", "run", endless, FAILED, stopped),
  refused("events without end at one instant", "run", emptyFetches, FAILED, /more than 50,000,000 events/),
  refused("commits that fill the disk", "run", largeCommits, FAILED, fullDisks),
  refused("a segment for every record", "run", rollingSegments, FAILED, fullDisks),
];
