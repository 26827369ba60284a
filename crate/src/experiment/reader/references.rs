//! Checks what a program says about other parts of the file: the producer it uses, the ids it queries, and the settings
//! it restarts with.

use crate::experiment::program::{Program, Query, StatementKind};
use crate::experiment::syntax::{SyntaxError, did_you_mean};
use crate::experiment::{ClientKind, Experiment, Member};

pub(super) fn check(experiment: &Experiment, program: &Program) -> Vec<SyntaxError> {
    let mut errors = Vec::new();
    for step in &program.steps {
        let problem = match &step.what {
            StatementKind::Use { client } => check_producer(experiment, client),
            StatementKind::Query { query: Query::Group(id), .. } => check_id(experiment, "group.id", id),
            StatementKind::Query { query: Query::Transaction(id) | Query::TransactionLog(id), .. } => {
                check_id(experiment, "transactional.id", id)
            }
            StatementKind::Restart { config, .. } => experiment
                .client(&program.client)
                .and_then(|client| Member::client(experiment, &client.with_overrides(config)).err())
                .map(|error| error.why),
            _ => None,
        };
        errors.extend(problem.map(|message| program.error_at(step, message)));
    }
    errors
}

fn check_producer(experiment: &Experiment, name: &str) -> Option<String> {
    let is_producer = experiment.client(name).is_some_and(|client| client.kind == ClientKind::Producer);
    if !is_producer || experiment.program_of(name).is_some() {
        return Some(format!("`{name}` must be a client with `kind = \"producer\"` and no `program`"));
    }
    let users = experiment.programs.iter().filter(|program| program.used_producer() == Some(name)).count();
    (users > 1).then(|| format!("another program also uses `{name}`: give each program its own producer"))
}

fn check_id(experiment: &Experiment, key: &str, id: &str) -> Option<String> {
    let ids = experiment.client_values(key);
    (!ids.contains(&id)).then(|| format!("no client has the {key} `{id}`{}", did_you_mean(id, ids)))
}
