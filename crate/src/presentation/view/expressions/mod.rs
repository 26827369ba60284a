//! Evaluates the functions in a lesson's expressions, such as `leader(t-0)` or `lag(group)`, on a snapshot of the run.
//!
//! The expression language reads a run through its [`Context`] trait. This file implements that trait for [`Observer`],
//! the cached reader of a snapshot, and dispatches each function to a submodule. `None` always means that the function
//! has no value at this point of the run. `docs/reference/narration.md` describes each function.

mod clients;
mod cluster;
mod groups;
mod sends;
mod traffic;

use bytes::Bytes;

use super::files;
use crate::presentation::history::diagram::FrameKind;
use crate::presentation::history::observer::Observer;
use crate::protocol::node::{FetchedBatch, TopicPartition};
use crate::protocol::record::payload::display_text;
use crate::simulator::script::expression::{Argument, ClientObservation, Context, Ids, Observation, Texts, Value};
use crate::simulator::script::{Measures, Party};

impl Context for Observer<'_> {
    fn measures(&self) -> &Measures {
        self.snapshot.lab.programs().measures()
    }

    fn ids(&self, ids: Ids) -> Option<Vec<i64>> {
        sends::id_list(self, ids)
    }

    fn texts(&self, texts: Texts) -> Option<Vec<String>> {
        let records_in_logs = || {
            let logs = self.whole_logs()?.partitions.values();
            Some(logs.flat_map(|log| log.reference_replica().records()))
        };
        match texts {
            Texts::Printed => Context::texts(self.measures(), texts),
            Texts::LandedKeys => Some(records_in_logs()?.map(|record| text_or_null(&record.key)).collect()),
            Texts::LandedValues => Some(records_in_logs()?.map(|record| text_or_null(&record.value)).collect()),
        }
    }

    fn batches(&self) -> Option<&[FetchedBatch]> {
        self.leader_batches()
    }

    /// Evaluates one call. The first arm that matches wins, so a special form comes before the general one.
    fn observe(&self, function: Observation, arguments: &[Argument]) -> Option<Value> {
        use Argument::{ApiKey, MarkKind, Name};
        let partition = partition_argument(arguments);
        let party = party_argument(arguments);

        match (function, arguments) {
            (Observation::Now, _) => number(self.snapshot.lab.elapsed().as_ms()),

            (Observation::Cluster(field), []) => cluster::quorum_value(self, field),
            (Observation::Cluster(field), _) => cluster::partition_value(self, field, partition?),
            (Observation::Log(wanted), [_, Argument::Value(node)]) => {
                cluster::log_value(self, wanted, partition?, Some(node.node_id(self)?))
            }
            (Observation::Log(wanted), _) => cluster::log_value(self, wanted, partition?, None),
            (Observation::Files(wanted), _) => files::narration::observe(self, wanted, arguments),

            (Observation::Group(wanted), [Name(id), ..]) => groups::group_value(self, wanted, id, partition),
            (Observation::Share(wanted), [Name(id), .., last_argument]) => {
                groups::share_value(self, wanted, id, partition?, last_argument)
            }
            (Observation::Transaction(wanted), [Name(id)]) => groups::transaction_value(self, wanted, id),

            (Observation::Status, _) => clients::status(self, party?),
            (Observation::Setting, [_, Name(key)]) => clients::setting(self, party?, key),
            // `restarts` is the only function of a client that also accepts a node.
            (Observation::Client(ClientObservation::Restarts), [Argument::Party(Party::Node(node))]) => {
                cluster::restart_count(self, *node)
            }
            (Observation::Client(wanted), _) => clients::client_value(self, wanted, party?, partition),
            (Observation::Total(wanted), [Name(group)]) => clients::total(self, wanted, Some(group)),
            (Observation::Total(wanted), _) => clients::total(self, wanted, None),
            (Observation::RowValues, [Name(table)]) => {
                let rows = self.measures().tables.get(table)?;
                Some(Value::Texts(rows.iter().map(|(_, value)| value.clone()).collect()))
            }

            (Observation::Sends(wanted), []) => sends::sends_value(self, wanted, &[]),
            (Observation::Sends(wanted), [Argument::Value(ids)]) => {
                let Value::List(ids) = ids.evaluate(self)? else { return None };
                sends::sends_value(self, wanted, &ids)
            }

            (Observation::Events, [MarkKind(kind), ..]) => traffic::count_marks(self, *kind, party),
            (Observation::Requests, [ApiKey(api), ..]) => traffic::count_frames(self, FrameKind::Request, *api, party),
            (Observation::Responses, [ApiKey(api), ..]) => {
                traffic::count_frames(self, FrameKind::Response, *api, party)
            }
            _ => None,
        }
    }
}

fn partition_argument(arguments: &[Argument]) -> Option<&TopicPartition> {
    arguments.iter().find_map(|argument| match argument {
        Argument::Partition(partition) => Some(partition),
        _ => None,
    })
}

/// The node or client that a call names, wherever it is among the arguments.
fn party_argument(arguments: &[Argument]) -> Option<&Party> {
    arguments.iter().find_map(|argument| match argument {
        Argument::Party(party) => Some(party),
        _ => None,
    })
}

fn number(number: impl TryInto<i64>) -> Option<Value> {
    number.try_into().ok().map(Value::Int)
}

fn list(numbers: impl IntoIterator<Item: Into<i64>>) -> Option<Value> {
    Some(Value::List(numbers.into_iter().map(Into::into).collect()))
}

/// A record's key or value as text.
fn text_or_null(bytes: &Option<Bytes>) -> String {
    display_text(bytes.as_deref().unwrap_or(b"null"))
}
