//! What an error affects in a real broker: the whole request, or some of its topics or partitions.

use super::share;
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, Uuid};

/// Partition indexes by topic. A topic is identified as in the request: by `(id, "")` or by `(Uuid::ZERO, name)`. Its
/// set of partitions may be empty.
#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize)]
pub(crate) struct Partitions(pub BTreeMap<(Uuid, String), BTreeSet<i32>>);

impl Partitions {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The partitions of a topic, looked up by its id and then by its name.
    pub(crate) fn of_topic(&self, id: Uuid, name: &str) -> Option<&BTreeSet<i32>> {
        self.0
            .get(&(id, String::new()))
            .or_else(|| self.0.get(&(Uuid::ZERO, name.to_owned())))
    }

    pub(crate) fn contains(&self, id: Uuid, name: &str, index: i32) -> bool {
        self.of_topic(id, name)
            .is_some_and(|indexes| indexes.contains(&index))
    }

    pub(crate) fn insert(&mut self, topic: &(Uuid, String), index: i32) {
        self.0.entry(topic.clone()).or_default().insert(index);
    }

    /// Removes a partition, and its topic if no other partition is left.
    pub(crate) fn remove(&mut self, topic: &(Uuid, String), index: i32) {
        let Some(indexes) = self.0.get_mut(topic) else { return };
        if indexes.remove(&index) && indexes.is_empty() {
            self.0.remove(topic);
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    Request,
    /// Some partitions, or some topics if the API has no partitions.
    Partitions,
    /// The acknowledgements of some partitions in a ShareFetch, but not their fetch.
    Acknowledgements,
}

impl Scope {
    /// The scope of `error` in a response of `api`, according to `KafkaApis` and the response classes of Kafka 4.3.0.
    pub(crate) fn of(api: ApiKey, error: ErrorCode) -> Scope {
        use ErrorCode as E;
        let is_of_topic =
            matches!(error, E::TOPIC_AUTHORIZATION_FAILED | E::UNKNOWN_TOPIC_OR_PARTITION | E::UNKNOWN_TOPIC_ID);

        let is_partial = match api {
            ApiKey::PRODUCE => !matches!(error, E::TRANSACTIONAL_ID_AUTHORIZATION_FAILED | E::INVALID_REQUIRED_ACKS),
            ApiKey::FETCH => !matches!(
                error,
                E::FETCH_SESSION_ID_NOT_FOUND | E::INVALID_FETCH_SESSION_EPOCH | E::FETCH_SESSION_TOPIC_ID_ERROR
            ),
            ApiKey::SHARE_FETCH if error == E::INVALID_RECORD_STATE => return Scope::Acknowledgements,
            ApiKey::SHARE_FETCH | ApiKey::SHARE_ACKNOWLEDGE => {
                !share::is_session_error(error)
                    && !matches!(error, E::GROUP_AUTHORIZATION_FAILED | E::UNSUPPORTED_VERSION)
            }
            ApiKey::METADATA => error != E::REBOOTSTRAP_REQUIRED,
            ApiKey::LIST_OFFSETS | ApiKey::OFFSET_FOR_LEADER_EPOCH => true,
            ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT => is_of_topic || error == E::OFFSET_METADATA_TOO_LARGE,
            ApiKey::OFFSET_FETCH => is_of_topic || error == E::UNSTABLE_OFFSET_COMMIT,
            ApiKey::ADD_PARTITIONS_TO_TXN => is_of_topic,
            ApiKey::CREATE_TOPICS | ApiKey::DELETE_TOPICS => !matches!(error, E::NOT_CONTROLLER | E::REQUEST_TIMED_OUT),
            _ => false,
        };
        if is_partial { Scope::Partitions } else { Scope::Request }
    }

    /// Narrows the `selected` partitions to those that fail in this scope. An empty result means that the whole request
    /// fails. `None` means that the error cannot be injected, because it would apply to no partition.
    pub(crate) fn failing(self, request: &RequestFrame, selected: Partitions) -> Option<Partitions> {
        let failing = match self {
            Scope::Request => return Some(Partitions::default()),
            Scope::Partitions => selected,
            Scope::Acknowledgements => share::acknowledged(&request.read()?, &selected),
        };
        (!failing.is_empty()).then_some(failing)
    }
}
