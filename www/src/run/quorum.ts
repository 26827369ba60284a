// Whether the controllers of a scene can change the cluster's metadata.

import type { NodeView, Scene } from "../engine/index.js";

export interface Quorum {
  /** The number of controllers. */
  voters: number;
  running: number;
  /** The largest number of running controllers that one of them reaches, including itself. */
  connected: number;
  /** An active controller is not enough: one that has lost its majority stays active for some seconds, but commits nothing. */
  isWorking: boolean;
}

export function quorumOf({ nodes, cutLinks }: Scene): Quorum {
  const controllers = nodes.filter(({ controller }) => controller);
  // A node is "starting" until its broker serves, which its controller does not wait for.
  const running = controllers.filter(({ status }) => status === "running" || status === "starting");

  const isCut = (one: NodeView, other: NodeView): boolean =>
    one !== other && cutLinks.some((ends) => ends.includes(String(one.id)) && ends.includes(String(other.id)));
  const reachOf = (node: NodeView): number => running.filter((other) => !isCut(node, other)).length;

  return {
    voters: controllers.length,
    running: running.length,
    connected: Math.max(0, ...running.map(reachOf)),
    isWorking: running.some((node) => node.activeController && 2 * reachOf(node) > controllers.length),
  };
}
