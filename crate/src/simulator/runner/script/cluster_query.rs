//! Runs an admin client's queries of the cluster, such as `x = describe(t-0)`, or those that the condition of
//! `wait until leader(t-0) == 1` needs. The latter are repeated until the condition holds.
//!
//! Each query is a [`Question`], and may take several requests:
//!
//! | Query      | Requests                                                                                         |
//! |------------|--------------------------------------------------------------------------------------------------|
//! | `describe` | Describe the partition                                                                           |
//! | `offsets`  | List the earliest offset, and then the latest                                                    |
//! | `logs`     | Describe the partition. Then, for each replica, list both offsets, and fetch all its records     |
//! | the quorum | Describe the quorum. This is the only query without a partition                                  |
//!
//! [`ClusterQuery`] sends the requests, and handles timeouts. [`Progress`] decides what follows each response.

use crate::basics::sorting::SharedSort;
use crate::protocol::node::{
    AdminCommand, CallId, Command, Duration, Exception, Instant, OffsetSource, ReplicaRead, Reply, TopicPartition,
};
use crate::protocol::record::Batches;
use crate::simulator::runner::context::Context;
use crate::simulator::script::expression::Value;
use crate::simulator::script::program::QUERY_INTERVAL;
use crate::simulator::script::question::{ClusterField, QueryKind, QueryResult, Question};
use crc32c::crc32c_append;

/// A node may be down or paused. After this long, the request is retried, or the replica counts as unavailable.
const REQUEST_TIMEOUT: Duration = Duration::from_ms(1_000);

/// The special timestamps of `ListOffsetsRequest`.
pub(super) const LATEST: i64 = -1;
pub(super) const EARLIEST: i64 = -2;

#[derive(Debug, Clone)]
pub(super) struct ClusterQuery {
    /// The questions, at least one, which run in order.
    questions: Vec<Question>,
    /// The index of the current question.
    current: usize,
    progress: Progress,
    /// The request that is in flight, or that will be sent after the backoff.
    command: AdminCommand,
    /// The call in flight; `None` during the backoff.
    call: Option<CallId>,
    /// When the request times out, or the backoff ends.
    until: Instant,
}

/// The partial result of one query.
#[derive(Debug, Clone, Default)]
struct Progress {
    result: QueryResult,
    /// The nodes of the partition's replicas, for `logs`.
    replicas: Vec<i32>,
    /// The logs that were read so far, in the order of `replicas`. The last one is still being read.
    logs: Vec<ReplicaLog>,
}

#[derive(Debug, Clone)]
struct ReplicaLog {
    log_start: i64,
    log_end: i64,
    high_watermark: i64,
    /// The CRC-32C of the batches that were read.
    digest: u32,
    /// Each leader epoch with its first offset.
    epochs: Vec<(i32, i64)>,
    /// The offset of the next fetch.
    next_offset: i64,
}

/// The log of a replica that does not respond. It is also the initial value, before anything is known.
const UNAVAILABLE: ReplicaLog =
    ReplicaLog { log_start: -1, log_end: -1, high_watermark: -1, digest: 0, epochs: Vec::new(), next_offset: -1 };

impl ReplicaLog {
    /// Each leader epoch with its first offset, such as `0@0 2@5`.
    fn epochs_text(&self) -> String {
        let epochs: Vec<String> = self
            .epochs
            .iter()
            .map(|(epoch, start)| format!("{epoch}@{start}"))
            .collect();
        epochs.join(" ")
    }
}

/// What a query does after a reply.
enum Next {
    Request(AdminCommand),
    Done,
    Failed(Exception),
}

impl ClusterQuery {
    /// Sends the first request of the first question. Returns `None` if there are no questions.
    pub(crate) fn start(questions: Vec<Question>, cx: &mut Context<'_>) -> Option<ClusterQuery> {
        let command = first_command(questions.first()?, cx);
        let call = Some(cx.order(Command::Admin(command.clone())));
        let until = cx.now + REQUEST_TIMEOUT;
        Some(ClusterQuery { questions, current: 0, progress: Progress::default(), command, call, until })
    }

    pub(crate) fn question(&self) -> &Question {
        &self.questions[self.current]
    }

    pub(crate) fn waits_for(&self, call: CallId) -> bool {
        self.call == Some(call)
    }

    pub(crate) fn next_timeout(&self) -> Instant {
        self.until
    }

    /// Handles the end of the backoff, or a request timeout, by sending the request again. A replica that times out
    /// counts as unavailable instead. Returns the result of the current question if that completes it.
    pub(crate) fn on_timeout(&mut self, cx: &mut Context<'_>) -> Option<Result<QueryResult, Exception>> {
        let is_for_replica = matches!(
            self.command,
            AdminCommand::ListOffset { from: OffsetSource::Replica(_), .. } | AdminCommand::FetchReplica { .. }
        );
        let has_timed_out = self.call.is_some();
        if has_timed_out && is_for_replica {
            return self.on_reply(&Reply::Failed(Exception::new("TimeoutException", String::new())), cx);
        }

        self.request(self.command.clone(), cx);
        None
    }

    /// Returns the result of the current question, or sends its next request.
    pub(crate) fn on_reply(&mut self, reply: &Reply, cx: &mut Context<'_>) -> Option<Result<QueryResult, Exception>> {
        let question = &self.questions[self.current];
        let partition = question.of.as_ref().map(|partition| cx.suffix.partition(partition));
        match self.progress.on_reply(question.asks, partition, reply) {
            Next::Request(command) => {
                self.request(command, cx);
                None
            }
            Next::Done => Some(Ok(std::mem::take(&mut self.progress).result)),
            Next::Failed(exception) => Some(Err(exception)),
        }
    }

    /// Sends the first request of the next question. Returns false after the last question.
    pub(crate) fn start_next_question(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(question) = self.questions.get(self.current + 1) else { return false };
        let command = first_command(question, cx);
        self.current += 1;
        self.request(command, cx);
        true
    }

    /// Starts again with the first question after [`QUERY_INTERVAL`].
    pub(crate) fn back_off(self, cx: &Context<'_>) -> ClusterQuery {
        let command = first_command(&self.questions[0], cx);
        let until = cx.now + QUERY_INTERVAL;
        ClusterQuery { current: 0, progress: Progress::default(), command, call: None, until, ..self }
    }

    fn request(&mut self, command: AdminCommand, cx: &mut Context<'_>) {
        self.call = Some(cx.follow_up(Command::Admin(command.clone())));
        self.command = command;
        self.until = cx.now + REQUEST_TIMEOUT;
    }
}

fn first_command(question: &Question, cx: &Context<'_>) -> AdminCommand {
    let partition = question.of.as_ref().map(|partition| cx.suffix.partition(partition));
    match (question.asks, partition) {
        (QueryKind::Describe | QueryKind::Logs, Some(partition)) => AdminCommand::DescribePartition { partition },
        (QueryKind::Offsets, Some(partition)) => AdminCommand::list_offset(partition, EARLIEST, OffsetSource::Leader),
        _ => AdminCommand::DescribeQuorum,
    }
}

fn node_list(nodes: &[i32]) -> Value {
    Value::List(nodes.iter().map(|node| i64::from(*node)).collect())
}

fn sorted_node_list(nodes: &[i32]) -> Value {
    let mut nodes = nodes.to_vec();
    nodes.shared_sort();
    node_list(&nodes)
}

impl Progress {
    /// Handles one reply. `partition` has the run's suffix, and is `None` only for a query of the quorum.
    fn on_reply(&mut self, kind: QueryKind, partition: Option<TopicPartition>, reply: &Reply) -> Next {
        match (kind, reply) {
            (QueryKind::Logs, Reply::Partition(state)) => {
                self.replicas = state.replicas.clone();
                self.next_replica(partition)
            }
            (_, Reply::Partition(state)) => {
                self.result = vec![
                    (ClusterField::Leader, Value::Int(state.leader.into())),
                    (ClusterField::LeaderEpoch, Value::Int(state.leader_epoch.into())),
                    (ClusterField::Replicas, node_list(&state.replicas)),
                    (ClusterField::Isr, sorted_node_list(&state.isr)),
                    (ClusterField::Elr, sorted_node_list(&state.eligible_leader_replicas)),
                    (ClusterField::LastKnownElr, sorted_node_list(&state.last_known_elr)),
                ];
                Next::Done
            }
            (_, Reply::Quorum(state)) => {
                self.result = vec![
                    (ClusterField::Controller, Value::Int(state.leader.into())),
                    (ClusterField::ControllerEpoch, Value::Int(state.leader_epoch.into())),
                    (ClusterField::Voters, sorted_node_list(&state.voters)),
                    (ClusterField::Observers, sorted_node_list(&state.observers)),
                ];
                Next::Done
            }
            (QueryKind::Offsets, Reply::ListedOffset(found)) => self.add_partition_offset(partition, found.offset),
            (QueryKind::Logs, Reply::ListedOffset(found)) => self.add_replica_offset(partition, found.offset),
            (_, Reply::Replica(read)) => self.add_fetched(partition, read),
            // Once the replicas are being read, a failure only means that the current one is unavailable.
            (QueryKind::Logs, Reply::Failed(_)) if !self.logs.is_empty() => {
                if let Some(log) = self.logs.last_mut() {
                    *log = UNAVAILABLE;
                }
                self.next_replica(partition)
            }
            (_, Reply::Failed(exception)) => Next::Failed(exception.clone()),
            _ => Next::Failed(Exception::new("IllegalStateException", String::new())),
        }
    }

    /// Records the partition's earliest offset, or on the second call its latest offset.
    fn add_partition_offset(&mut self, partition: Option<TopicPartition>, offset: i64) -> Next {
        let is_earliest = self.result.is_empty();
        let field = if is_earliest { ClusterField::Earliest } else { ClusterField::Latest };
        self.result.push((field, Value::Int(offset)));
        match partition {
            Some(partition) if is_earliest => {
                Next::Request(AdminCommand::list_offset(partition, LATEST, OffsetSource::Leader))
            }
            _ => Next::Done,
        }
    }

    /// Starts reading the next replica, or completes the result after the last one.
    fn next_replica(&mut self, partition: Option<TopicPartition>) -> Next {
        if let Some(partition) = partition
            && let Some(node) = self.replicas.get(self.logs.len())
        {
            self.logs.push(UNAVAILABLE);
            return Next::Request(AdminCommand::list_offset(partition, EARLIEST, OffsetSource::Replica(*node)));
        }

        let column = |field: fn(&ReplicaLog) -> i64| Value::List(self.logs.iter().map(field).collect());
        self.result = vec![
            (ClusterField::LogStart, column(|log| log.log_start)),
            (ClusterField::LogEnd, column(|log| log.log_end)),
            (ClusterField::HighWatermark, column(|log| log.high_watermark)),
            (ClusterField::Digest, column(|log| log.digest.into())),
            (ClusterField::Epochs, Value::Texts(self.logs.iter().map(ReplicaLog::epochs_text).collect())),
        ];
        Next::Done
    }

    /// The node of the replica that is being read, and what is known of its log.
    fn current_replica(&mut self) -> Option<(i32, &mut ReplicaLog)> {
        let index = self.logs.len().checked_sub(1)?;
        Some((*self.replicas.get(index)?, &mut self.logs[index]))
    }

    /// Records a replica's log start offset, or on the second call its log end offset.
    fn add_replica_offset(&mut self, partition: Option<TopicPartition>, offset: i64) -> Next {
        // Neither `else` is expected: a `logs` query has a partition, and lists only its current replica's offsets.
        let Some(partition) = partition else { return self.next_replica(None) };
        let Some((node, log)) = self.current_replica() else { return self.next_replica(Some(partition)) };

        let is_start_known = log.log_start >= 0;
        if !is_start_known {
            log.log_start = offset;
            return Next::Request(AdminCommand::list_offset(partition, LATEST, OffsetSource::Replica(node)));
        }

        log.log_end = offset;
        log.next_offset = log.log_start;
        Next::Request(AdminCommand::FetchReplica { partition, offset: log.next_offset, of: node })
    }

    /// Adds one fetch response to the replica's digest and leader epochs.
    fn add_fetched(&mut self, partition: Option<TopicPartition>, read: &ReplicaRead) -> Next {
        // Neither `else` is expected: a `logs` query has a partition, and fetches only from its current replica.
        let Some(partition) = partition else { return self.next_replica(None) };
        let Some((node, log)) = self.current_replica() else { return self.next_replica(Some(partition)) };

        log.high_watermark = read.high_watermark;
        for batch in Batches::new(read.records.clone()).map_while(Result::ok) {
            let epoch = batch.partition_leader_epoch();
            if log.epochs.last().is_none_or(|(last, _)| *last != epoch) {
                log.epochs.push((epoch, batch.base_offset()));
            }
            log.digest = crc32c_append(log.digest, batch.bytes());
            log.next_offset = batch.next_offset();
        }

        if read.records.is_empty() || log.next_offset >= log.high_watermark {
            return self.next_replica(Some(partition));
        }
        Next::Request(AdminCommand::FetchReplica { partition, offset: log.next_offset, of: node })
    }
}
