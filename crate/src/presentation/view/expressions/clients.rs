//! The expression functions that read one client, such as `buffered(producer)` or `position(consumer, t-0)`, and the
//! totals over all clients, such as `total_sent()`.
//!
//! A [`Party`] is an argument that names a client or a node. Elsewhere a client is its index in the experiment.

use super::{number, text_or_null};
use crate::kafka::client::topics;
use crate::presentation::history::accumulated::{ClientRef, SendState};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::consumption::Consumed;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::Party;
use crate::simulator::script::expression::{ClientObservation, TotalObservation, Value};

/// The index of the client that `party` names. A node has none.
pub(super) fn client_index(observer: &Observer<'_>, party: &Party) -> Option<usize> {
    let Party::Client(name) = party else { return None };
    let clients = &observer.snapshot.lab.experiment().clients;
    clients.iter().position(|client| client.name == *name)
}

/// The value of a key in a client's configuration, which is empty if the key is not set.
pub(super) fn setting(observer: &Observer<'_>, party: &Party, key: &str) -> Option<Value> {
    let mut config = observer.config(client_index(observer, party)?);
    Some(Value::Text(config.remove(key).unwrap_or_default()))
}

pub(super) fn status(observer: &Observer<'_>, party: &Party) -> Option<Value> {
    let status = match party {
        Party::Node(node) => observer.node_status(*node)?,
        Party::Client(_) => observer.client_status(client_index(observer, party)?),
    };
    Some(Value::Text(status.name().to_string()))
}

/// One of the run's totals. With a `group`, the counts of consumption cover only that group's consumers.
pub(super) fn total(observer: &Observer<'_>, wanted: TotalObservation, group: Option<&String>) -> Option<Value> {
    let is_counted = |client: &usize| group.is_none() || observer.config(*client).get("group.id") == group;
    let clients: Vec<usize> = (0..observer.history.clients.len()).filter(is_counted).collect();
    let totals = observer.totals(&clients);
    number(match wanted {
        TotalObservation::Sent => totals.sent,
        TotalObservation::Acknowledged => totals.acknowledged,
        TotalObservation::Failed => totals.failed,
        TotalObservation::LostWithAcksAll => totals.lost_with_acks_all,
        TotalObservation::Processed => totals.processed,
        TotalObservation::Repeated => totals.repeated,
        TotalObservation::Missed => totals.missed,
    })
}

pub(super) fn client_value(
    observer: &Observer<'_>,
    wanted: ClientObservation,
    party: &Party,
    partition: Option<&TopicPartition>,
) -> Option<Value> {
    let client = client_index(observer, party)?;
    let history = observer.history.clients.get(client)?;
    let texts = |texts: Vec<String>| Some(Value::Texts(texts));

    match wanted {
        ClientObservation::Buffered => texts(values_of_sends(observer, client, SendState::Buffered)),
        ClientObservation::InFlight => texts(values_of_sends(observer, client, SendState::InFlight)),
        ClientObservation::Received => {
            let records = history.records.received.iter();
            texts(records.map(|record| text_or_null(&record.value)).collect())
        }
        ClientObservation::Processed | ClientObservation::Skipped | ClientObservation::Repeated => {
            let records = observer.consumed(client)?.into_iter();
            texts(records.filter_map(|record| consumed_value(wanted, record)).collect())
        }
        ClientObservation::Assigned => texts(observer.assignment(client).iter().map(topics::display).collect()),
        ClientObservation::Position => number(*history.positions.get(partition?)?),
        ClientObservation::Restarts => number(history.restarts),
        ClientObservation::Error => Some(Value::Text(history.error.unwrap_or_default().to_string())),
    }
}

/// The record values of a producer's sends that are in this state.
fn values_of_sends(observer: &Observer<'_>, client: usize, state: SendState) -> Vec<String> {
    let sends = observer.history.sends.retained().iter();
    let matching = sends.filter(|send| send.sender == Some(ClientRef::Declared(client)) && send.state == state);
    matching.map(|send| text_or_null(&send.value)).collect()
}

/// The value of a consumed record, if it is of the kind that is wanted.
fn consumed_value(wanted: ClientObservation, record: Consumed<'_>) -> Option<String> {
    let value = match (wanted, record) {
        (ClientObservation::Processed, Consumed::Processed(processed)) => &processed.record.value,
        (ClientObservation::Repeated, Consumed::Processed(processed)) if processed.is_repeated => {
            &processed.record.value
        }
        (ClientObservation::Skipped, Consumed::Skipped(record)) => &record.value,
        _ => return None,
    };
    Some(text_or_null(value))
}
