// Makes some blocks of one cluster self-contained, so that a reader can run them on their own machine.
// What the plan would prepare or complete in the page becomes explicit set-up scripts and code.

import { textOf, type Block, type Chapter } from "../blocks.js";
import { commandsOf, dueSteps } from "../plan/description.js";
import { planOf, type BlockPlan, type PlanHost } from "../plan/plan.js";
import type { Step } from "../plan/steps.js";

export interface PlannedBlock {
  block: Block;
  /** The scripts that run before it: the plan's, and then the author's. */
  setups: string[];
  /** The reader's edit, or else the author's text with sample lines and without what cannot run. */
  code: string;
  plan: BlockPlan;
}

/** Plans each block, and leaves out those that are skipped. `corrections` replace the commands that Kafka 4 refuses. */
export async function plannedBlocks(
  host: PlanHost,
  chapter: Chapter,
  blocks: Block[],
  corrections?: Map<string, string>,
): Promise<PlannedBlock[]> {
  const planned: PlannedBlock[] = [];
  const done = new Set<Step>();
  for (const block of blocks) {
    const clusterPlan = planOf(host, chapter, block);
    if (block.edited === undefined && (await clusterPlan.limitOf(block))) continue;

    const plan = await clusterPlan.of(block);
    const steps = dueSteps(plan, done);
    for (const step of steps) done.add(step);
    for (const step of plan.undoneSteps) done.delete(step);

    planned.push({
      block,
      setups: [commandsOf(steps).join("\n"), ...block.shellSetup.map(textOf)].filter(Boolean),
      code: plannedCode(block, plan, corrections),
      plan,
    });
  }
  return planned;
}

function plannedCode(block: Block, { commands }: BlockPlan, corrections?: Map<string, string>): string {
  const isEdited = textOf(block) !== block.text;
  if (isEdited || !commands?.lines.length) return textOf(block);

  const lines = commands.lines.map(({ line }) => corrections?.get(line) ?? line);
  const samples = commands.offeredLines?.map((line) => `>${line}`) ?? [];
  return [...lines, ...samples].join("\n");
}
