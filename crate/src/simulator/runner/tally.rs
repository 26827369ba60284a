//! Running totals of sends, so that a condition such as `count(ok) >= 1000` takes constant time after each event.

use std::sync::Arc;

use crate::basics::ordered::BTreeMap;
use crate::protocol::node::ConsumerRecord;
use crate::simulator::script::expression::{Context, Expr, Ids, Value};
use crate::simulator::script::{Measures, Sent};

/// The lists of send ids that depend on a send's outcome. A completed send can be in several of them.
const OUTCOMES: [Ids; 4] = [Ids::Ok, Ids::Failed, Ids::Thrown, Ids::OffsetMinusOne];

#[derive(Debug, Clone, Default)]
pub(super) struct Tally {
    by_client: BTreeMap<Arc<str>, ClientTally>,
}

#[derive(Debug, Clone, Default)]
struct ClientTally {
    /// The ids of its sends.
    sends: Vec<usize>,
    /// How many of its sends are in each of [`OUTCOMES`].
    outcomes: [usize; OUTCOMES.len()],
}

impl ClientTally {
    /// The length of a list of this client's sends. `None` for a list that has no running total.
    fn count(&self, ids: Ids) -> Option<usize> {
        match ids {
            Ids::Sent => Some(self.sends.len()),
            _ => OUTCOMES
                .iter()
                .zip(self.outcomes)
                .find(|(list, _)| **list == ids)
                .map(|(_, count)| count),
        }
    }
}

impl Tally {
    pub(crate) fn sent(&mut self, client: &str, id: usize) {
        self.by_client.entry(client.into()).or_default().sends.push(id);
    }

    pub(crate) fn completed(&mut self, sent: &Sent) {
        let tally = self.by_client.entry(sent.client.clone()).or_default();
        for (list, count) in OUTCOMES.iter().zip(&mut tally.outcomes) {
            if sent.is_in(*list) {
                *count += 1;
            }
        }
    }

    /// Evaluates a condition like [`Expr::holds`], but with the totals. `record` is a program's current record and its
    /// delivery count.
    pub(crate) fn holds(&self, condition: &Expr, measures: &Measures, record: Option<(&ConsumerRecord, i16)>) -> bool {
        condition.evaluate(&Tallied { tally: self, measures, record }) == Some(Value::Bool(true))
    }
}

/// The context of an expression, which takes the lengths of lists from the totals.
struct Tallied<'a> {
    tally: &'a Tally,
    measures: &'a Measures,
    record: Option<(&'a ConsumerRecord, i16)>,
}

impl Context for Tallied<'_> {
    fn measures(&self) -> &Measures {
        self.measures
    }

    fn known_length(&self, list: &Expr) -> Option<usize> {
        match list {
            // A list of all clients' sends, as in `count(ok)`.
            Expr::Ids(ids) if OUTCOMES.contains(ids) => {
                self.tally.by_client.values().map(|tally| tally.count(*ids)).sum()
            }
            // A list of one client's sends.
            Expr::By(inner, client) if let Expr::Ids(ids) = **inner => {
                match self.tally.by_client.get(client.as_str()) {
                    Some(tally) => tally.count(ids),
                    None => ClientTally::default().count(ids),
                }
            }
            _ => self.measures.known_length(list),
        }
    }

    fn record(&self) -> Option<&ConsumerRecord> {
        self.record.map(|(record, _)| record)
    }

    fn delivery_count(&self) -> i16 {
        self.record.map_or(0, |(_, count)| count)
    }

    fn nth_send(&self, client: &str, n: usize) -> Option<&Sent> {
        let id = self.tally.by_client.get(client)?.sends.get(n)?;
        self.measures.sends.get(*id)
    }
}
