// `npm run test:java [-- NAME…]`: runs the Java programs of every recorded experiment that has no faults.
import { execFileSync } from "node:child_process";

import * as install from "../support/install.mjs";

install.java();
install.rust();
if (!process.env.STEPLOG_BINARY)
  execFileSync("cargo", ["build", "--release", "--bin", "steplog"], { cwd: install.root, stdio: "inherit" });
if (process.argv.length === 2) process.argv.push("--all");
await import("./run.test.js");
