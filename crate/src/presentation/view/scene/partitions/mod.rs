//! Builds the partitions of the cluster view. A partition is drawn as a table, with a row for each replica.
//!
//! All rows share the same columns. A column is a *cell*, which shows the record at one offset, or a *gap*, which
//! stands for several offsets. Here are five columns of a partition whose follower lacks the last record:
//!
//! ```text
//! columns:    0    1..97   97   98   99
//! leader:     a     ...    x    y    z
//! follower:   a     ...    x    y
//! ```
//!
//! This file gathers a partition's data. Then [`columns`] chooses the columns, and [`rows`] fills them.

mod columns;
mod rows;

use std::ops::Range;

use self::columns::ColumnChooser;
pub(in crate::presentation::view) use self::rows::batch_view;
use super::elision::narrower_layouts;
use super::selection::TopicFilter;
use super::shares::{self, ShareView};
use super::tools::DrawnTool;
use super::types::{Column, PartitionView, PositionView, ReassignmentView, SceneOptions};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{CommittedPartition, LogEntry, PartitionLogs, ReplicaLog};
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::servers;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::Batch;
use crate::simulator::experiment::{Detail, Presentation};

/// The names of all partitions, in the order of `PartitionView::index`. The partitions that the sequence view lists
/// (`diagram.partitions`) come first, so that they have the same indices in both views.
pub(super) fn names(snapshot: &RunSnapshot<'_>) -> Vec<TopicPartition> {
    let listed = snapshot.diagram.partitions.iter();
    let mut names: Vec<_> = listed
        .map(|partition| TopicPartition { topic: partition.topic.clone(), partition: partition.partition })
        .collect();
    for name in snapshot.history.partitions.keys() {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
    names
}

pub(super) struct PartitionViewBuilder<'a, 'b> {
    pub observer: &'a Observer<'b>,
    pub presentation: &'a Presentation,
    /// The indices of the clients that are drawn.
    pub clients: &'a [usize],
    /// The console tools that are drawn.
    pub tools: &'a [DrawnTool<'b>],
    pub options: &'a SceneOptions,
}

/// Everything that the view of one partition is built from.
struct PartitionData<'a> {
    /// The partition's index in [`names`].
    index: usize,
    name: &'a TopicPartition,
    logs: &'a PartitionLogs,
    history: &'a PartitionHistory,
    replicas: Vec<ReplicaData<'a>>,
    /// The offsets that were deleted before the drawn consumers had read them.
    missed: &'a [Range<i64>],
    /// The offset that each drawn consumer reads next.
    positions: Vec<PositionView>,
    shares: Vec<ShareView>,
    last_stable_offset: Option<i64>,
}

struct ReplicaData<'a> {
    log: &'a ReplicaLog,
    /// What is known about each offset of `log`, such as that its record is a duplicate.
    entries: Vec<LogEntry>,
}

impl PartitionViewBuilder<'_, '_> {
    /// The views of those partitions in `names` that belong to `topics`.
    pub(super) fn build_all(&self, names: &[TopicPartition], topics: TopicFilter<'_>) -> Vec<PartitionView> {
        let mut positions_by_partition =
            if self.presentation.shows(Detail::Positions) { self.consumer_positions() } else { BTreeMap::new() };
        let missed_by_partition = self.observer.missed_offsets(self.clients);

        let mut views = Vec::new();
        for (index, name) in names
            .iter()
            .enumerate()
            .filter(|(_, name)| topics.includes(&name.topic))
        {
            let missed = missed_by_partition.get(name).map(Vec::as_slice).unwrap_or_default();
            let positions = positions_by_partition.remove(name).unwrap_or_default();
            if let Some(partition) = self.gather(index, name, missed, positions) {
                views.extend(self.build(partition));
            }
        }
        views
    }

    /// The offset that each drawn consumer and console tool reads next, in each partition.
    fn consumer_positions(&self) -> BTreeMap<TopicPartition, Vec<PositionView>> {
        let mut positions: BTreeMap<TopicPartition, Vec<PositionView>> = BTreeMap::new();
        for &index in self.clients {
            for (partition, offset) in self.observer.positions(index) {
                let client = self.observer.snapshot.lab.experiment().clients[index].name.clone();
                positions
                    .entry(partition)
                    .or_default()
                    .push(PositionView { client, offset });
            }
        }

        for DrawnTool { name, consumer, .. } in self.tools {
            for (partition, offset) in consumer.iter().flat_map(|consumer| &consumer.positions) {
                let position = offset.map(|offset| PositionView { client: name.clone(), offset });
                positions.entry(partition.clone()).or_default().extend(position);
            }
        }
        positions
    }

    /// Returns `None` if the partition does not exist.
    fn gather<'p>(
        &'p self,
        index: usize,
        name: &'p TopicPartition,
        missed: &'p [Range<i64>],
        positions: Vec<PositionView>,
    ) -> Option<PartitionData<'p>> {
        let observer = self.observer;
        let history = observer.history.partitions.get(name)?;
        let logs = observer.logs().partitions.get(name)?;

        let replicas = logs.replicas.iter().map(|log| ReplicaData {
            log,
            entries: if self.options.without_cells {
                Vec::new()
            } else {
                logs.entries_of(observer.logs(), log, history)
            },
        });
        // The reference replica, which is usually the leader, decides the partition's high watermark and LSO.
        let reference = logs.reference_replica();
        Some(PartitionData {
            index,
            name,
            logs,
            history,
            replicas: replicas.collect(),
            missed,
            positions,
            shares: shares::of_partition(observer, name, reference.high_watermark),
            last_stable_offset: last_stable_offset(observer, name, reference, history),
        })
    }

    /// Returns `None` if the partition has no replica.
    fn build(&self, partition: PartitionData<'_>) -> Option<PartitionView> {
        let PartitionViewBuilder { observer, presentation, options, .. } = *self;
        let chooser = ColumnChooser::new(observer, &partition, options)?;
        let columns = if options.without_cells { Vec::new() } else { chooser.columns(options.max_columns) };
        let replicas = rows::replica_rows(observer, presentation, &partition, &columns);

        let metadata = &partition.logs.metadata;
        let leadership = metadata.leadership.clone();
        Some(PartitionView {
            index: partition.index,
            topic: partition.name.topic.clone(),
            partition: partition.name.partition,
            leader: leadership.leader,
            leader_epoch: leadership.leader_epoch,
            isr: leadership.isr,
            elr: if presentation.shows(Detail::Elr) { leadership.elr } else { Vec::new() },
            min_isr: metadata.min_isr,
            reassignment: reassignment(metadata),
            columns: columns
                .iter()
                .map(|column| Column { from: column.start, to: column.end })
                .collect(),
            last_stable_offset: partition.last_stable_offset,
            replicas,
            shares: partition.shares,
            positions: partition.positions,
            rejection: if presentation.shows(Detail::SequenceNumbers) { partition.history.rejection } else { None },
            narrower: if options.is_narrowable {
                narrower_layouts(&columns, |width| chooser.columns(width))
            } else {
                None
            },
        })
    }
}

/// The last stable offset of a log, if it has transactional data.
fn last_stable_offset(
    observer: &Observer<'_>,
    name: &TopicPartition,
    log: &ReplicaLog,
    history: &PartitionHistory,
) -> Option<i64> {
    // In a long run, only the end of a log is read. Only the broker knows of a transaction that began before that part.
    let is_wholly_read = log.read_from == log.start;
    if !is_wholly_read
        && let Some((_, server)) = servers(observer.snapshot.lab).find(|(node, _)| *node == log.node)
        && let Some(transactions) = server.partition_transactions(&name.topic, name.partition)
    {
        let has_markers = history
            .offsets_by_epoch
            .values()
            .any(|offsets| !offsets.markers.is_empty());
        return (has_markers || !transactions.open.is_empty()).then_some(transactions.last_stable_offset);
    }

    let is_transactional = log.batches.iter().any(Batch::is_transactional);
    is_transactional.then(|| log.last_stable_offset())
}

/// The reassignment that is in progress, if any.
fn reassignment(metadata: &CommittedPartition) -> Option<ReassignmentView> {
    if metadata.adding.is_empty() && metadata.removing.is_empty() {
        return None;
    }
    Some(ReassignmentView { adding: metadata.adding.clone(), removing: metadata.removing.clone() })
}
