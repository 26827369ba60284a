// Lists the faults for the requests of a run, in an order whose every prefix is a useful sample.

/** APIs whose retry can write twice or lose progress, the most likely first. */
export const WRITES = ["Produce", "OffsetCommit", "EndTxn", "TxnOffsetCommit"];
/** Each kind of fault on a write gets this many runs for one on another API. */
const WRITE_WEIGHT = 3;

/** What a broker responds after a partition's leader or a coordinator has moved. Every client must handle it. */
const ERRORS: [error: string, apis: string[]][] = [
  ["NOT_LEADER_OR_FOLLOWER", ["Produce", "Fetch", "ListOffsets", "ShareFetch", "ShareAcknowledge"]],
  [
    "NOT_COORDINATOR",
    [
      "OffsetCommit",
      "OffsetFetch",
      "JoinGroup",
      "SyncGroup",
      "Heartbeat",
      "ConsumerGroupHeartbeat",
      "ShareGroupHeartbeat",
    ],
  ],
  ["NOT_COORDINATOR", ["AddPartitionsToTxn", "AddOffsetsToTxn", "TxnOffsetCommit", "EndTxn"]],
  ["COORDINATOR_LOAD_IN_PROGRESS", ["InitProducerId"]],
  ["COORDINATOR_NOT_AVAILABLE", ["FindCoordinator"]],
];

/** These change nothing in a broker, so `cut-before` would repeat `cut-after`. */
const READS = /^(ApiVersions|Metadata|FindCoordinator|OffsetForLeaderEpoch|OffsetFetch|Get|List)|Describe/;

export interface PlannedFault {
  api: string;
  /** It names no topic, group or client, because tests often choose random names. */
  text: string;
}

/** `requests` has the number of each API's. */
export function planFaults(requests: Map<string, number>): PlannedFault[] {
  const counts = new Map([...WRITES.map((api) => [api, 0] as const), ...requests]);
  const planned = [...counts].flatMap(([api, count]) => {
    const weight = WRITES.includes(api) ? WRITE_WEIGHT : 1;
    return faultsOn(api).flatMap((fault, kind) =>
      spread(count).map((skip, index) => ({
        api,
        text: skip === 0 ? fault : `${fault} skip=${skip}`,
        round: (index + 1) / weight,
        kind,
      })),
    );
  });
  return planned.sort((a, b) => a.round - b.round || a.kind - b.kind);
}

function faultsOn(api: string): string[] {
  return [
    `cut-after api=${api}`,
    ...ERRORS.flatMap(([error, apis]) => (apis.includes(api) ? `error api=${api} error=${error}` : [])),
    ...(READS.test(api) ? [] : [`cut-before api=${api}`]),
  ];
}

/** The numbers below `count`: the first, the last, and then the middle of each gap. */
function spread(count: number): number[] {
  const order = [0, count - 1].slice(0, count);
  const gaps: [number, number][] = [[0, count - 1]];
  // The loop also visits the gaps that it adds.
  for (const [low, high] of gaps) {
    if (high - low < 2) continue;
    const middle = Math.floor((low + high) / 2);
    order.push(middle);
    gaps.push([low, middle], [middle, high]);
  }
  return order;
}
