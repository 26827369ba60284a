// What a run's Java programs are doing.

import type { ControlsView, JavaProcess, Source, UserAction } from "../engine/index.js";

export const isAlive = (process: Pick<JavaProcess, "state"> | undefined): boolean =>
  process?.state.kind === "running" || process?.state.kind === "stopping";

export const hasConsumer = ({ clients }: ControlsView, program: string): boolean =>
  clients.some(({ javaProgram, kind }) => javaProgram === program && kind !== "producer");

export const hasFiles = (process: JavaProcess | undefined, files: Source[]): boolean =>
  JSON.stringify(process?.files) === JSON.stringify(files);

/**
 * The action that starts a program, in place of an `earlier` process. If the files are unchanged it is a restart, so
 * that the share link does not get a second copy of the source.
 */
export const startAction = (name: string, files: Source[], earlier: JavaProcess | undefined): UserAction =>
  hasFiles(earlier, files) ? { kind: "client", name, command: "restart" } : { kind: "run-java", name, files };
