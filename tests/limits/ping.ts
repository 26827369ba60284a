// Sends ApiVersions to the address in its argument until its input ends, then prints the longest wait in milliseconds.
// It is a process of its own, so that the time which a test spends on its large requests does not count.
import { setTimeout as sleep } from "node:timers/promises";
import { Connection } from "./connection.ts";

const PING_MS = 5;

const connection = await Connection.open(String(process.argv[2]));
await connection.apiVersions();
console.log("ready");
let longest = 0;
for (process.stdin.resume(); !process.stdin.readableEnded; await sleep(PING_MS)) {
  const started = performance.now();
  await connection.apiVersions();
  longest = Math.max(longest, performance.now() - started);
}
console.log(longest);
connection.socket.destroy();
