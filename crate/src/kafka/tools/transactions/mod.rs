//! kafka-transactions (TransactionsCommand).

mod producers;

use super::admin::{Admin, REQUEST_TIMEOUT_MS, check};
use super::console::{Invocation, Step, Stop, rethrow};
use super::java::java_hash_map_order;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, Subcommand, Usage};
use super::table::{join, row, tabbed};
use crate::kafka::client::topics::{display, flatten};
use crate::protocol::node::{Exception, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::describe_transactions::{
    self, DescribeTransactionsRequest, DescribeTransactionsResponse,
};
use crate::protocol::wire::messages::init_producer_id::{InitProducerIdRequest, InitProducerIdResponse};
use crate::protocol::wire::messages::list_transactions::{self, ListTransactionsRequest, ListTransactionsResponse};

pub(crate) const USAGE: Usage = Usage {
    name: "transactions",
    about: "Inspect transactions and producers, or abort a transaction.",
    subcommands: &[
        Subcommand {
            name: "list",
            flags: &["duration-filter", "transactional-id-pattern"],
            help: "List transactions.",
        },
        Subcommand {
            name: "describe",
            flags: &["transactional-id"],
            help: "Describe the transaction of --transactional-id.",
        },
        Subcommand {
            name: "describe-producers",
            flags: &["topic", "partition", "broker-id"],
            help: "Describe the producers of --topic and --partition.",
        },
        Subcommand {
            name: "find-hanging",
            flags: &["topic", "partition", "broker-id", "max-transaction-timeout"],
            help: "Find open transactions that no coordinator knows.",
        },
        Subcommand {
            name: "abort",
            flags: &["topic", "partition", "start-offset"],
            help: "Abort the transaction at --topic, --partition and --start-offset.",
        },
        Subcommand {
            name: "forceTerminateTransaction",
            flags: &["transactionalId"],
            help: "Fence the producer of --transactionalId.",
        },
    ],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("transactional-id", "ID", "The transaction to describe."),
        Flag("transactionalId", "ID", "The transaction to terminate."),
        Flag("transactional-id-pattern", "REGEX", "List only matching ids."),
        Flag("duration-filter", "MS", "List only transactions older than this."),
        Flag("topic", "NAME", "The topic."),
        Flag("partition", "N", "The partition."),
        Flag("broker-id", "ID", "Query this replica instead of the leader."),
        Flag("start-offset", "OFFSET", "The first offset of the transaction."),
        Flag("max-transaction-timeout", "MINUTES", "Ignore younger transactions. Default: 15."),
        COMMAND_CONFIG,
    ],
    unsupported: &["producer-id", "producer-epoch", "coordinator-epoch"],
};

pub(crate) fn main(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let options = &invocation.options;
    match options.subcommand {
        Some("list") => list(options, admin),
        Some("describe") => describe(options.required("transactional-id")?, admin),
        Some("forceTerminateTransaction") => terminate(options.required("transactionalId")?, admin),
        Some(subcommand) => producers::run(subcommand, options, admin),
        None => {
            Err(format!("Missing command: {}", join(USAGE.subcommands.iter().map(|subcommand| subcommand.name), ", "))
                .into())
        }
    }
}

fn failed_to(action: &str, cause: &Exception) -> Stop {
    Stop::error(format!("Failed to {action}: {}. Enable debug logging for additional detail.", cause.message))
}

/// The transactions of all brokers, each with the id of its coordinator.
fn list_transactions(
    request: &ListTransactionsRequest,
    admin: &mut Admin<'_>,
) -> Step<Vec<(i32, list_transactions::TransactionState)>> {
    let listed = admin.call("listTransactions", |attempt| {
        let mut listed = Vec::new();
        for broker in attempt.brokers()?.values() {
            let response: ListTransactionsResponse = attempt.send(Some(broker), request.clone())?;
            check(response.error_code, None)?;
            for state in response.transaction_states {
                listed.push((broker.id, state));
            }
        }
        Ok(listed)
    });
    rethrow(listed, |cause| failed_to("list transactions", &cause))
}

/// A transaction's coordinator and state, unless its id is unknown.
fn describe_transaction(
    id: &str,
    admin: &mut Admin<'_>,
) -> Step<Option<(i32, describe_transactions::TransactionState)>> {
    admin.call("describeTransactions", |attempt| {
        let coordinator = attempt.transaction_coordinator(id)?;
        let request = DescribeTransactionsRequest { transactional_ids: vec![id.to_owned()], ..Default::default() };
        let mut response: DescribeTransactionsResponse = attempt.send(Some(&coordinator), request)?;

        let Some(state) = response.transaction_states.pop() else { return Ok(None) };
        if ErrorCode(state.error_code) == ErrorCode::TRANSACTIONAL_ID_NOT_FOUND {
            return Ok(None);
        }
        check(state.error_code, None)?;
        Ok(Some((coordinator.id, state)))
    })
}

fn partitions(state: &describe_transactions::TransactionState) -> Vec<TopicPartition> {
    let topics = state
        .topics
        .iter()
        .map(|topic| (topic.topic.clone(), topic.partitions.clone()));
    flatten(topics)
}

fn list(options: &Options, admin: &mut Admin<'_>) -> Step<()> {
    const NO_DURATION_FILTER: i64 = -1;
    let request = ListTransactionsRequest {
        duration_filter: options.number("duration-filter")?.unwrap_or(NO_DURATION_FILTER),
        transactional_id_pattern: options.value("transactional-id-pattern").map(str::to_owned),
        ..Default::default()
    };

    let rows = list_transactions(&request, admin)?.into_iter();
    let rows = rows.map(|(coordinator, state)| {
        row![state.transactional_id, coordinator, state.producer_id, state.transaction_state]
    });
    admin
        .console
        .println(tabbed(&["TransactionalId", "Coordinator", "ProducerId", "TransactionState"], rows.collect()));
    Ok(())
}

fn describe(id: &str, admin: &mut Admin<'_>) -> Step<()> {
    let failed = |cause| failed_to(&format!("describe transaction state of transactional-id `{id}`"), &cause);
    let Some((coordinator, state)) = rethrow(describe_transaction(id, admin), failed)? else {
        let message =
            format!("DescribeTransactions request for transactionalId `{id}` failed because the ID could not be found");
        return Err(failed(Exception::new("TransactionalIdNotFoundException", message)));
    };

    let (start, duration) = match state.transaction_start_time_ms {
        ..0 => ("None".to_owned(), "None".to_owned()),
        start_ms => (start_ms.to_string(), (admin.console.wall_ms - start_ms).to_string()),
    };
    let partitions = java_hash_map_order(partitions(&state), |partition| partition);
    let partitions = join(partitions.iter().map(display), ",");

    let headers = [
        "CoordinatorId",
        "TransactionalId",
        "ProducerId",
        "ProducerEpoch",
        "TransactionState",
        "TransactionTimeoutMs",
        "CurrentTransactionStartTimeMs",
        "TransactionDurationMs",
        "TopicPartitions",
    ];
    let row = row![
        coordinator,
        id,
        state.producer_id,
        state.producer_epoch,
        state.transaction_state,
        state.transaction_timeout_ms,
        start,
        duration,
        partitions
    ];
    admin.console.println(tabbed(&headers, vec![row]));
    Ok(())
}

/// Sends InitProducerId, which aborts the open transaction and fences its producer.
fn terminate(id: &str, admin: &mut Admin<'_>) -> Step<()> {
    let fenced = admin.call("fenceProducer", |attempt| {
        let coordinator = attempt.transaction_coordinator(id)?;
        let request = InitProducerIdRequest {
            transactional_id: Some(id.to_owned()),
            transaction_timeout_ms: REQUEST_TIMEOUT_MS,
            ..Default::default()
        };
        let response: InitProducerIdResponse = attempt.send(Some(&coordinator), request)?;
        check(response.error_code, None)
    });
    rethrow(fenced, |cause| failed_to(&format!("force terminate transactionalId `{id}`"), &cause))
}
