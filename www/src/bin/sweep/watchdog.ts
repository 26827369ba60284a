// Kills a command if the sweep itself is killed or crashes, and so cannot run any code of its own.

import { spawn } from "node:child_process";

/**
 * The script waits for the end of its input, which the system closes however the sweep ends. It then kills the process
 * group `$0`, and on Linux every other group in that session. After the name in /proc/PID/stat come the state, the
 * parent, the group and the session.
 */
const SCRIPT = `read -r line
kill -s KILL -- "-$0"
for file in /proc/[0-9]*/stat; do
  read -r line <"$file" && set -- \${line##*) } && [ "$4" = "$0" ] && kill -s KILL -- "-$3"
done`;

/** Watches the session that `leader` has begun. Returns a function that ends the watchdog without any effect. */
export function startWatchdog(leader: number): () => void {
  // The watchdog has its own session, so that it survives a signal to the sweep's process group.
  const watchdog = spawn("/bin/sh", ["-c", SCRIPT, String(leader)], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // A system may lack a shell, or have no process to spare. The sweep then still ends the command in every other case.
  watchdog.on("error", () => {});
  return () => watchdog.kill("SIGKILL");
}
