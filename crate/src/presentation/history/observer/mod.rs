//! [`Observer`] answers queries about a run at one point between two events, such as "which records are lost?". The
//! page's pictures and the expressions in a lesson's text both ask it, so they agree.
//!
//! | file | contents |
//! |---|---|
//! | `logs` | the replicas' logs, and which records are lost, duplicated, reordered or aborted |
//! | `consumption` | which records are processed, repeated or skipped |
//! | `status` | whether a node or a client is running, paused or down |
//! | `reasons` | why a client makes no progress, as a sentence for the user |
//! | `stalled` | why a producer cannot send |
//! | `idle`, `readable`, `unassigned` | why a consumer has nothing to read |
//! | `unavailable` | which fault keeps a client from a broker |

pub(crate) mod consumption;
pub(crate) mod idle;
pub(crate) mod logs;
mod readable;
mod reasons;
mod stalled;
mod status;
mod unassigned;
mod unavailable;

pub(crate) use reasons::current_reason;

use std::cell::OnceCell;

use self::logs::{CommittedPartition, Logs};
use super::accumulated::{ClientHistory, ClientRef, History, MissedRange};
use super::run::RunSnapshot;
use super::state::GroupView;
use super::status::ProcessStatus;
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::Client;
use crate::kafka::tools::Tool;
use crate::protocol::node::{FetchedBatch, TopicPartition};

/// The queries about one snapshot of a run. An observer is cheap to create. It reads the logs and groups on first use,
/// and caches them.
pub(crate) struct Observer<'a> {
    pub snapshot: RunSnapshot<'a>,
    pub history: &'a History,
    /// In a long run only the end of each log is read, and the page draws the rest as a gap. If the user has opened a
    /// gap, this is the offset from which that partition's log is read. Set it before the first call of `logs`.
    pub opened_gap: Option<(TopicPartition, i64)>,
    logs: OnceCell<Logs<'a>>,
    groups: OnceCell<Vec<GroupView>>,
    leader_batches: OnceCell<Vec<FetchedBatch>>,
    /// For each client, the offsets that were deleted before it had read them.
    missed: OnceCell<Vec<Vec<MissedRange>>>,
}

impl<'a> Observer<'a> {
    pub(crate) fn new(snapshot: RunSnapshot<'a>) -> Observer<'a> {
        Observer {
            snapshot,
            history: snapshot.history,
            opened_gap: None,
            logs: OnceCell::new(),
            groups: OnceCell::new(),
            leader_batches: OnceCell::new(),
            missed: OnceCell::new(),
        }
    }

    pub(crate) fn logs(&self) -> &Logs<'a> {
        self.logs
            .get_or_init(|| Logs::read(self.snapshot.lab, self.history, self.opened_gap.as_ref()))
    }

    /// The logs, unless the run is so long that only their ends are read.
    pub(crate) fn whole_logs(&self) -> Option<&Logs<'a>> {
        (!self.history.is_summarized).then(|| self.logs())
    }

    /// The batches of every partition's leader, unless only the logs' ends are read.
    pub(crate) fn leader_batches(&self) -> Option<&[FetchedBatch]> {
        let logs = self.whole_logs()?;
        Some(self.leader_batches.get_or_init(|| {
            let all = logs.partitions.iter().flat_map(|(partition, log)| {
                let batches = log.reference_replica().batches.iter();
                batches.map(|batch| FetchedBatch { partition: partition.clone(), bytes: batch.bytes().clone() })
            });
            all.collect()
        }))
    }

    /// The newest metadata of a partition, if the partition exists.
    fn metadata(&self, partition: &TopicPartition) -> Option<CommittedPartition> {
        CommittedPartition::read(self.snapshot.lab, self.history, partition)
    }

    pub(crate) fn groups(&self) -> &[GroupView] {
        self.groups.get_or_init(|| self.history.groups(self.snapshot.lab))
    }

    pub(crate) fn group(&self, id: &str) -> Option<&GroupView> {
        self.groups().iter().find(|group| group.id == id)
    }

    /// The current settings of the experiment's client with this index.
    pub(crate) fn config(&self, client: usize) -> BTreeMap<String, String> {
        let lab = self.snapshot.lab;
        lab.experiment()
            .clients
            .get(client)
            .map(|client| lab.config_of(client))
            .unwrap_or_default()
    }

    pub(crate) fn history_of(&self, client_ref: ClientRef) -> Option<&'a ClientHistory> {
        match client_ref {
            ClientRef::Declared(client) => self.history.clients.get(client),
            _ => self.history.undeclared_clients.get(&client_ref),
        }
    }

    /// The state machine of a client, if that client is running.
    pub(crate) fn running_client(&self, client_ref: ClientRef) -> Option<&'a Client> {
        let lab = self.snapshot.lab;
        if let ClientRef::Declared(client) = client_ref {
            if self.client_status(client) != ProcessStatus::Running {
                return None;
            }
            return lab.running_client(client);
        }

        self.running_tool(client_ref)?.client()
    }

    /// The console tool that owns a client, unless another tool has since started in its terminal.
    pub(crate) fn running_tool(&self, client_ref: ClientRef) -> Option<&'a Tool> {
        let tool = self
            .history
            .tools
            .iter()
            .find(|tool| tool.is_latest && tool.client_ref() == client_ref)?;
        self.snapshot.lab.world().machine(tool.terminal)?.as_tool()
    }
}
