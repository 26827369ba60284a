// Finds the process groups of a command. `timeout` and a shell with job control put their children in new ones.

import { existsSync, readFileSync, readdirSync } from "node:fs";

const hasProc = existsSync("/proc/self/stat");
const runningProcesses = () => (hasProc ? readdirSync("/proc").flatMap(readProcess) : []);

/**
 * The groups in the session of `leader`, and those of their descendants. Without Linux's /proc, only the leader's own.
 */
export function processGroupsOf(leader: number): number[] {
  const all = runningProcesses();
  const found = new Set(all.filter(({ session }) => session === leader));
  for (const { pid } of found) for (const other of all) if (other.parent === pid) found.add(other);
  return [leader, ...[...found].map(({ group }) => group)];
}

/** The targets for `kill` in these groups that have no parent in them. Without /proc, each whole group. */
export function rootsOf(groups: ReadonlySet<number>): number[] {
  if (!hasProc) return [...groups].map((group) => -group).filter((target) => sendSignal(target, 0));
  const members = runningProcesses().filter(({ group }) => groups.has(group));
  const pids = new Set(members.map(({ pid }) => pid));
  return members.filter(({ parent }) => !pids.has(parent)).map(({ pid }) => pid);
}

/** Returns whether the target still has a process. */
export function sendSignal(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

function readProcess(name: string): { pid: number; parent: number; group: number; session: number }[] {
  if (!/^\d+$/.test(name)) return [];
  try {
    // The program's name, in parentheses, can have any character. Z is the state of one that has exited.
    const fields = /^.*\) [^Z] (\d+) (\d+) (\d+) /s.exec(readFileSync(`/proc/${name}/stat`, "latin1"));
    const [, parent, group, session] = fields?.map(Number) ?? [];
    return parent && group && session ? [{ pid: Number(name), parent, group, session }] : [];
  } catch {
    // It has just exited.
    return [];
  }
}
