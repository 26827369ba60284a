// Groups, transactions and application state at one position. crate/src/view/state defines and documents the same types.

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface StateView {
  groups: GroupView[];
  transactions: TransactionView[];
  /** Parallel to `Meta.partitions`. Null without a leader, or before the first transactional write. */
  logs: (TransactionalLogView | null)[];
  /** Parallel to `Meta.programs`. */
  applications: ApplicationView[];
  /** Committed rows. */
  database: RowView[];
}

export interface CoordinatorView {
  node: number;
  /** Of `__consumer_offsets` or `__transaction_state`. */
  partition: number;
  running: boolean;
}

export interface GroupView {
  id: string;
  coordinator: CoordinatorView;
  protocol: "classic" | "consumer";
  state: "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Assigning" | "Reconciling" | "Stable" | "Dead";
  assignor: string | null;
  generation: number;
  members: MemberView[];
  offsets: OffsetView[];
}

export interface MemberView {
  id: string;
  clientId: string;
  instanceId: string | null;
  epoch: number;
  assignment: TopicPartition[];
  targetAssignment: TopicPartition[];
}

export interface OffsetView {
  partition: TopicPartition;
  committed: number | null;
  /** Sent to a transaction that is still open. */
  pending: number | null;
  lag: number | null;
}

export interface TransactionView {
  id: string;
  coordinator: CoordinatorView;
  state: "Empty" | "Ongoing" | "PrepareCommit" | "PrepareAbort" | "CompleteCommit" | "CompleteAbort";
  producerId: number;
  producerEpoch: number;
  timeoutMs: number;
  partitions: TopicPartition[];
}

export interface TransactionalLogView {
  lastStableOffset: number;
  markers: MarkerView[];
  /** Offsets of aborted records. */
  aborted: number[];
  /** Offsets of records whose transaction has no marker yet. */
  open: number[];
}

export interface MarkerView {
  offset: number;
  committed: boolean;
  producerId: number;
  producerEpoch: number;
  leaderEpoch: number;
}

export interface ApplicationView {
  name: string;
  processed: ProcessedView[];
  uncommittedRows: RowView[];
}

export interface ProcessedView {
  partition: TopicPartition;
  offset: number;
  key: string | null;
  value: string | null;
  us: number;
  restarts: number;
  repeated: boolean;
}

export interface RowView {
  table: string;
  key: string;
  /** Null for an uncommitted delete. */
  value: string | null;
}
