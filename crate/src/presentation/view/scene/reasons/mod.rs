//! Explains what each client and topic is waiting for, so that a user of the playground can tell why nothing happens.
//!
//! A [`WaitReason`] is one sentence, shown on a topic or on a client's *card*, its box in the cluster view. It can have
//! [`Level`]s, which are progress bars towards the setting that ends the wait, such as a batch's age against
//! `linger.ms`. The submodules find the reasons of consumers, of producers and of log cleanup.

mod cleanup;
mod consumer;
mod producer;

use serde::Serialize;

use super::gauges::{Gauge, Level};
use super::selection::TopicFilter;
use crate::basics::message::Message;
use crate::kafka::client::Timer;
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;

/// A metadata refresh that is due sooner than this gets no reason, because the wait is about to end.
const REFRESH_MS_MIN: i64 = 1_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct WaitReason {
    /// The name of a client's card, or of a topic.
    subject: String,
    is_topic: bool,
    why: Message,
    bytes: Vec<Level>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ms: Option<Level>,
}

/// A [`WaitReason`] without its subject.
struct Wait {
    why: Message,
    bytes: Vec<Level>,
    ms: Option<Level>,
}

impl Wait {
    fn new(why: Message) -> Wait {
        Wait { why, bytes: Vec::new(), ms: None }
    }

    fn with_time(why: Message, ms: Level) -> Wait {
        Wait { ms: Some(ms), ..Wait::new(why) }
    }

    /// A wait with the levels of a gauge, if there is one.
    fn with_gauge(why: Message, gauge: Option<Gauge>) -> Wait {
        match gauge {
            Some(gauge) => Wait { why, bytes: gauge.bytes, ms: gauge.ms },
            None => Wait::new(why),
        }
    }

    /// A wait for a client's next metadata refresh, unless that refresh is imminent.
    fn until_refresh(observer: &Observer<'_>, why: Message, refresh: Timer) -> Option<Wait> {
        let now = observer.snapshot.lab.world().now();
        let now_ms = (now.0 / 1000).cast_signed();
        if refresh.due_ms <= now_ms + REFRESH_MS_MIN {
            return None;
        }
        Some(Wait::with_time(why, Level::of_timer("metadata.max.age.ms", refresh, now)))
    }

    fn on_card(self, name: &str) -> WaitReason {
        WaitReason { subject: name.to_owned(), is_topic: false, why: self.why, bytes: self.bytes, ms: self.ms }
    }

    fn on_topic(self, topic: &str) -> WaitReason {
        WaitReason { is_topic: true, ..self.on_card(topic) }
    }
}

/// At most one reason for each of the `cards`, given by name and client, and for each of the `topics`.
pub(super) fn wait_reasons(
    observer: &Observer<'_>,
    cards: &[(&String, ClientRef)],
    topics: TopicFilter<'_>,
) -> Vec<WaitReason> {
    let mut reasons = Vec::new();
    for (name, client_ref) in cards {
        reasons.extend(client_wait(observer, *client_ref, topics).map(|wait| wait.on_card(name)));
    }

    // A topic gets the reason of its first partition that has one. The partitions of one topic are consecutive.
    for partition in observer.history.partitions.keys() {
        let topic = &partition.topic;
        let has_reason = reasons
            .last()
            .is_some_and(|last| last.is_topic && last.subject == *topic);
        if topics.includes(topic) && !has_reason {
            reasons.extend(cleanup::cleanup_wait(observer, partition).map(|wait| wait.on_topic(topic)));
        }
    }
    reasons
}

fn client_wait(observer: &Observer<'_>, client_ref: ClientRef, topics: TopicFilter<'_>) -> Option<Wait> {
    // A client that has ended keeps the reason that it had last.
    if let Some(why) = observer.last_reason_if_ended(client_ref) {
        return Some(Wait::new(why));
    }
    consumer::consumer_wait(observer, client_ref).or_else(|| producer::producer_wait(observer, client_ref, topics))
}
