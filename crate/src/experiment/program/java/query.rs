//! Queries as Java. `readMarkers` and `readTransactionLog` stand for code that reads a log; Kafka's Admin cannot.

use super::{java_partition, java_string};
use crate::experiment::program::{Program, QUERY_INTERVAL, Query, Step, What};

impl Program {
    pub(super) fn java_query(&self, step: &Step, depth: usize) -> Vec<String> {
        let What::Query { query, kept, until } = &step.what else { return Vec::new() };
        let name = self.kept.get(*kept as usize).map_or("", |(name, _)| name.as_str());
        let mut lines = vec![format!("var {name} = {};", java_call(query))];
        if let Query::Group(id) = query {
            let offsets = format!("admin.listConsumerGroupOffsets({})", java_string(id));
            lines.push(format!("var {name}Offsets = {offsets}.partitionsToOffsetAndMetadata().get();"));
        }
        if until.is_some() {
            let condition = self.java_condition(step, " until");
            lines.push(format!("// Repeated every {} ms until {condition}", QUERY_INTERVAL.as_ms()));
        }
        match query {
            Query::Group(_) | Query::Transaction(_) => self.java_called(lines, &step.callbacks, depth),
            _ => self.java_blocking_call(lines, &step.callbacks, depth),
        }
    }
}

fn java_call(query: &Query) -> String {
    match query {
        Query::Group(id) => format!("admin.describeConsumerGroups(List.of({0})).all().get().get({0})", java_string(id)),
        Query::Transaction(id) => {
            format!("admin.describeTransactions(List.of({0})).description({0}).get()", java_string(id))
        }
        Query::TransactionLog(id) => format!("readTransactionLog({})", java_string(id)),
        Query::Markers(of) => format!("readMarkers({})", java_partition(&of.topic, of.partition)),
        Query::Position(of) => format!("consumer.position({})", java_partition(&of.topic, of.partition)),
        Query::EndOffsets(topic) => format!("consumer.endOffsets(partitionsOf({}))", java_string(topic)),
        Query::GroupMetadata => "consumer.groupMetadata()".to_string(),
    }
}
