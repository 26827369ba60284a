//! Our side of a listing: the experiment's run in the simulator, and what the console prints after it.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value as Json;
use steplog::experiment::expression::{self, Value};
use steplog::experiment::{Control, Lab, Names, TerminalLineKind};
use steplog::native::experiment;
use steplog::sim::NoTrace;
use steplog::view::UserAction;
use steplog::view::session::Session;

use crate::Result;

/// Simulated time after the programs' end for their last requests, and then for the command.
const SETTLE_US: i64 = 1_000_000;
const COMMAND_US: i64 = 10_000_000;

pub struct FinishedRun(Lab);

impl FinishedRun {
    pub fn of(name: &str) -> Result<FinishedRun> {
        let mut lab = Lab::new(Arc::new(experiment::find(name)?), None).map_err(|error| error.to_string())?;
        lab.warm_up(&mut NoTrace).map_err(|error| error.0)?;
        lab.run(None, &mut NoTrace);
        Ok(FinishedRun(lab))
    }

    /// Null if the expression has no value.
    pub fn value(&self, text: &str) -> Result<Json> {
        let experiment = self.0.experiment();
        let kept = experiment.programs.iter().flat_map(|program| &program.kept);
        let names = Names {
            clients: experiment.clients.iter().map(|client| client.name.as_str()).collect(),
            topics: experiment.topics.iter().map(|topic| (topic.name.as_str(), topic.partitions)).collect(),
            kept: kept.map(|(name, asks)| (name.as_str(), *asks)).collect(),
            ..Names::default()
        };
        let expression = expression::parse(text, &names).map_err(|error| format!("{text}: {}", error.message))?;
        Ok(match expression.value(self.0.programs().measures()) {
            Some(Value::Int(int)) => int.into(),
            Some(Value::Bool(bool)) => bool.into(),
            Some(Value::List(list)) => list.into(),
            Some(Value::Text(text)) => text.into(),
            Some(Value::Texts(texts)) => texts.into(),
            None => Json::Null,
        })
    }

    /// The standard output of a command, as a reader would get it in the playground at the end of the experiment.
    pub fn console(&self, command: &str) -> Result<String> {
        let lesson = experiment::find_lesson(&self.0.experiment().name)?;
        let mut session = Session::new(lesson, None, &BTreeMap::new())?;
        let end_us = i64::try_from(self.0.elapsed().0)? + SETTLE_US;
        go_to(&mut session, end_us)?;
        session.apply(UserAction::Control(Control::Console { terminal: 0, line: command.into() }))?;
        go_to(&mut session, end_us + COMMAND_US)?;
        let terminal = session.terminal(0)?;
        if terminal.running {
            return Err(format!("`{command}` did not end").into());
        }
        let stdout = terminal.lines.into_iter().filter(|line| line.kind == TerminalLineKind::Stdout);
        Ok(stdout.map(|line| line.text + "\n").collect())
    }
}

fn go_to(session: &mut Session, us: i64) -> Result {
    session.run_until(us);
    session.work(&mut || false)?;
    Ok(session.seek(us)?)
}
