// Finds the process groups of a command. `timeout` and a shell with job control put their children in new ones.

import { existsSync, readFileSync, readdirSync } from "node:fs";

const hasProc = existsSync("/proc/self/stat");
const runningProcesses = () => (hasProc ? readdirSync("/proc").flatMap(readProcess) : []);

/**
 * The process groups in the session of `leader`, and those of all descendants of that session's processes.
 * Without Linux's /proc, this finds only the group of `leader` itself.
 */
export function processGroupsOf(leader: number): number[] {
  const all = runningProcesses();
  const found = new Set(all.filter(({ session }) => session === leader));
  // The loop also visits what it adds to the set, so it finds descendants at any depth.
  for (const { pid } of found) for (const other of all) if (other.parent === pid) found.add(other);
  return [leader, ...[...found].map(({ group }) => group)];
}

/**
 * The ids of the processes in these groups whose parent is outside the groups.
 * Without /proc, it returns each remaining group as a negative id, with which `kill` signals the whole group.
 */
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

/** Reads an entry of /proc. The list has one item for a running process, and is empty for anything else. */
function readProcess(name: string): { pid: number; parent: number; group: number; session: number }[] {
  if (!/^\d+$/.test(name)) return [];
  try {
    // The file begins with "pid (name) state parent group session". The name can have any character.
    // The state Z means that the process has exited.
    const fields = /^.*\) [^Z] (\d+) (\d+) (\d+) /s.exec(readFileSync(`/proc/${name}/stat`, "latin1"));
    const [, parent, group, session] = fields?.map(Number) ?? [];
    return parent && group && session ? [{ pid: Number(name), parent, group, session }] : [];
  } catch {
    // It has just exited.
    return [];
  }
}
