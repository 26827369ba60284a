//! Decides which of the experiment's topics a script needs. Its Java program creates those topics when it starts.

use crate::protocol::node::ConfigResource;
use crate::simulator::script::Question;
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::{AdminCall, ConsumerCall, Offsets, Query, StatementKind, TransactionCall};

pub(super) fn needs_topic(statement: &StatementKind, name: &str) -> bool {
    let in_question = |question: &Question| question.of.as_ref().is_some_and(|of| of.topic == name);
    let in_condition = |condition: &Expr| {
        let mut questions = Vec::new();
        condition.questions(&mut questions);
        questions.iter().any(in_question)
    };

    match statement {
        StatementKind::Send(send) => send.topic == name,
        StatementKind::Assign { topic, .. }
        | StatementKind::Seek { topic, .. }
        | StatementKind::Drain { topic }
        | StatementKind::Query { query: Query::EndOffsets(topic), .. }
        | StatementKind::Admin(
            AdminCall::AlterConfigs { resource: ConfigResource::Topic(topic), .. }
            | AdminCall::CreatePartitions { topic, .. },
        ) => topic == name,
        StatementKind::Query { query: Query::Position(partition), .. }
        | StatementKind::Transaction(TransactionCall::SendOffsets(Offsets::Explicit(partition, _)))
        | StatementKind::Consumer(
            ConsumerCall::SeekToTimestamp { partition, .. }
            | ConsumerCall::CommitSync(Offsets::Explicit(partition, _))
            | ConsumerCall::CommitAsync(Offsets::Explicit(partition, _)),
        )
        | StatementKind::Admin(
            AdminCall::ElectLeaders { partition, .. }
            | AdminCall::DeleteRecords { partition, .. }
            | AdminCall::Reassign { partition, .. },
        ) => partition.topic == name,
        StatementKind::Consumer(ConsumerCall::Subscribe(topics))
        | StatementKind::Admin(AdminCall::DeleteTopics { topics }) => topics.iter().any(|topic| topic == name),
        StatementKind::Consumer(ConsumerCall::SubscribePattern(_)) => true,
        // In the experiment, creating a declared topic fails because it exists. So it must exist in Java too.
        StatementKind::Admin(AdminCall::CreateTopics { topics }) => topics.iter().any(|topic| topic.name == name),
        StatementKind::Ask { question, .. } => in_question(question),
        StatementKind::WaitUntil(condition) => in_condition(condition),
        _ => false,
    }
}
