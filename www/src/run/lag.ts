import type { GroupView } from "../engine/index.js";

/** Whether a group's lag leaves out a partition that has records but no committed offset, or whose end is not known. */
export const isLagPartial = ({ offsets, uncommitted }: GroupView): boolean =>
  uncommitted !== undefined || offsets.some(({ committed, lag }) => committed !== undefined && lag === undefined);
