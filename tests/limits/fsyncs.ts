// No fsync of a partition's files or directory runs on a node's thread, where it would delay every other request.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import * as install from "../support/install.mjs";
import type { Case } from "./harness.ts";

/** The thread and the path of a call, in strace's output. */
const PARTITION_SYNC = /^(\d+) +f(?:data)?sync\(\d+<(.*\/node-\d+\/(?!__cluster_metadata)[\w.-]+-\d+(?:\/[^/>]+)?)>/gm;

function inBackground(what: string, experiment: string): Case {
  return {
    name: `fsyncs for ${what} are in the background`,
    async run(harness) {
      install.strace();
      const file = join(harness.directory(), "calls");
      const options = ["--follow-forks", "--seccomp-bpf", "-y", "--trace=fsync,fdatasync,execve", `--output=${file}`];
      await promisify(execFile)("strace", [...options, harness.binary, "run", experiment, "--real"]);
      const calls = readFileSync(file, "utf8");
      const nodeThreads = Array.from(calls.matchAll(/^(\d+) +execve/gm), ([, thread]) => thread);
      const syncs = [...calls.matchAll(PARTITION_SYNC)];
      assert.ok(syncs.length > 0, "no partition was flushed");
      assert.deepEqual(
        syncs.filter(([, thread]) => nodeThreads.includes(thread)).map(([, , path]) => path),
        [],
      );
      return `${syncs.length} on other threads, none on a node's`;
    },
  };
}

export const cases: Case[] = [
  inBackground("flush.messages", "unflushed-leader-prevented"),
  inBackground("a follower's truncation", "leader-epoch-truncation"),
  inBackground("deleted segments", "follower-log-start"),
];
