//! Checks what a program says about other parts of the file: the producer it uses, the ids it names, and the settings
//! that it needs or restarts with.

use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::ConfigResource;
use crate::simulator::experiment::Experiment;
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::{AdminCall, ConsumerCall, On, Program, Query, StatementKind};
use crate::simulator::script::syntax::ParseError;

pub(super) fn check(experiment: &Experiment, program: &Program) -> Vec<ParseError> {
    let mut errors = Vec::new();
    for (index, step) in program.steps.iter().enumerate() {
        let problem = match &step.what {
            StatementKind::Use { client } => check_producer(experiment, client),
            StatementKind::Query { query: Query::Group(id), .. }
            | StatementKind::Admin(AdminCall::AlterConfigs { resource: ConfigResource::Group(id), .. }) => {
                check_id(experiment, "group.id", id)
            }
            StatementKind::Query { query: Query::Transaction(id) | Query::TransactionLog(id), .. } => {
                check_id(experiment, "transactional.id", id)
            }
            StatementKind::Restart { config, .. } => check_restart(experiment, program, config),
            StatementKind::Consumer(ConsumerCall::Acknowledge(_)) => {
                // Acknowledging in the implicit mode throws. A program that handles the exception may be meant to
                // show that, so it is not checked.
                let is_caught = program.catch_body(index).is_some()
                    || step.callbacks.iter().any(|callback| callback.on == On::Error);
                if is_caught { None } else { check_explicit(experiment, program) }
            }
            _ => None,
        };
        errors.extend(problem.map(|message| program.error_at(step, message)));
    }
    errors
}

/// Checks the settings with which a program restarts its client.
fn check_restart(
    experiment: &Experiment,
    program: &Program,
    overrides: &BTreeMap<String, Option<String>>,
) -> Option<Message> {
    let client = experiment.client(&program.client)?.with_overrides(overrides);
    let error = experiment.simulated_client_config(&client).err()?;
    Some(error.why)
}

/// Checks that `name` is a producer without a program of its own, and that only one program uses it.
pub(super) fn check_producer(experiment: &Experiment, name: &str) -> Option<Message> {
    let is_producer = experiment
        .client(name)
        .is_some_and(|client| client.kind == ClientKind::Producer);
    if !is_producer || experiment.program_of(name).is_some() {
        return Some(message!("file-use-needs-producer", name));
    }

    let users = experiment
        .programs
        .iter()
        .filter(|program| program.producer() == Some(name))
        .count();
    (users > 1).then(|| message!("file-producer-used-twice", name))
}

/// Checks that a program which acknowledges records has the explicit mode, at least after a restart.
fn check_explicit(experiment: &Experiment, program: &Program) -> Option<Message> {
    const KEY: &str = "share.acknowledgement.mode";
    let is_implicit = experiment
        .client(&program.client)?
        .config
        .get(KEY)
        .is_none_or(|mode| mode.trim() == "implicit");
    let mut statements = program.steps.iter().map(|step| &step.what);
    let changes_mode =
        statements.any(|what| matches!(what, StatementKind::Restart { config, .. } if config.contains_key(KEY)));
    (is_implicit && !changes_mode).then(|| message!("file-acknowledge-needs-explicit", key = KEY))
}

/// Checks that some client has `id` as its value of `key`.
fn check_id(experiment: &Experiment, key: &str, id: &str) -> Option<Message> {
    let ids = experiment.client_values(key);
    (!ids.contains(&id)).then(|| message!("file-unknown-id", key, id).suggesting(id, ids))
}
