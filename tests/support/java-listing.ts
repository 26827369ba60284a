// Runs a Java listing on the engine, as a page does.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import {
  type JavaCheck,
  type JavaProcess,
  Session,
  type Source,
  checkJava,
  setJavaLibrary,
} from "../../www/pkg/steplog.js";
import { readJavaLibrary } from "../../www/scripts/java-library.ts";
import { root } from "../../www/scripts/root.mjs";
import { loadEngine } from "../../www/src/engine/node.ts";

export const CLUSTER = "playground-single";
const RUN_US = 12_000_000;
const STOP_US = 3_000_000;

loadEngine();
setJavaLibrary(readJavaLibrary());
const cluster = readFileSync(join(root, `www/public/experiments/${CLUSTER}.bin`));

/** Checks the last of a page's blocks. */
export function checkLast(...blocks: (string | Partial<Source>)[]): JavaCheck {
  const sources = blocks.map((block) => ({
    name: "Listing.java",
    text: "",
    ...(typeof block === "string" ? { text: block } : block),
  }));
  return checkJava(sources.reverse(), blocks.length - 1);
}

/** Presses Run on a new cluster, and then Stop if the program has not ended. The others start with it. */
export function runListing(files: Source[], ...others: Source[][]): JavaProcess {
  const session = new Session(cluster, undefined, {});
  const name = "Listing";
  const processAt = (us: number): JavaProcess => {
    session.runUntil(us);
    session.work(Infinity);
    session.seek(us);
    return session.javaProcess(name) ?? assert.fail("it has not started");
  };
  try {
    session.runUntil(0);
    session.work(Infinity);
    for (const [index, files] of others.entries()) {
      session.apply({ kind: "run-java", name: `Other${index}`, files });
      session.work(Infinity);
    }
    session.apply({ kind: "run-java", name, files });
    if (processAt(RUN_US).state.kind === "running") session.apply({ kind: "client", name, command: "close" });
    return processAt(RUN_US + STOP_US);
  } finally {
    session.free();
  }
}
