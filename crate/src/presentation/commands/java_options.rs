//! The options of `steplog run` that apply to Java files.

use crate::basics::message::Language;
use crate::lab::simulation::RUN_MAX;
use crate::protocol::node::{Duration, NewTopic};
use crate::simulator::experiment::reader::DEFAULT_SEED;

/// The time at which a simulated run stops its programs, unless `--until` is given.
const DEFAULT_UNTIL: Duration = RUN_MAX;

#[derive(Debug)]
pub(crate) struct JavaOptions {
    /// The number of brokers to start, or `None` to use an existing cluster.
    pub brokers: Option<usize>,
    pub topics: Vec<NewTopic>,
    pub seed: u64,
    /// When the programs that are still running get Ctrl-C.
    pub until: Option<Duration>,
    /// Whether the run also ends after a fixed number of events.
    pub has_event_limit: bool,
    pub language: Language,
}

impl JavaOptions {
    /// The options of a simulated run. It always has a time limit, because nobody can press Ctrl-C there.
    pub(crate) fn simulated(
        brokers: usize,
        topics: Vec<NewTopic>,
        seed: Option<u64>,
        until: Option<Duration>,
        language: Language,
    ) -> JavaOptions {
        let seed = seed.unwrap_or(DEFAULT_SEED);
        let has_event_limit = until.is_none();
        let until = until.or(Some(DEFAULT_UNTIL));
        JavaOptions { brokers: Some(brokers), topics, seed, until, has_event_limit, language }
    }

    pub(super) fn uses_existing_cluster(&self) -> bool {
        self.brokers.is_none()
    }
}
