// `npm test -- java -- [NAME…]`: runs the Java programs of every recorded experiment that has no faults.

import { buildSteplog } from "../support/binary.mjs";
import * as install from "../support/install.mjs";

install.java();
buildSteplog();
if (process.argv.length === 2) process.argv.push("--all");
await import("./run.test.js");
