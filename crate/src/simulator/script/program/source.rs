//! A client's program is either a script or Java. This file tells them apart, and defines [`JavaProgram`].
//!
//! A Java program is stored as the only step of its [`Program`], and only this file reads or writes that step. A field
//! would be simpler, but would break users' code that constructs [`Program`] and `Experiment` field by field.

use serde::{Deserialize, Serialize};

use super::{Program, StatementKind, Step};
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::protocol::node::Duration;

#[derive(Clone, Copy)]
pub(crate) enum ProgramSource<'a> {
    Script(&'a Program),
    Java(&'a JavaProgram),
}

impl<'a> ProgramSource<'a> {
    pub(crate) fn script(self) -> Option<&'a Program> {
        if let ProgramSource::Script(script) = self { Some(script) } else { None }
    }

    pub(crate) fn java(self) -> Option<&'a JavaProgram> {
        if let ProgramSource::Java(java) = self { Some(java) } else { None }
    }
}

/// The files of a program in Java, and how its process is run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JavaProgram {
    /// The program's own listing, then those whose classes it uses.
    pub(crate) files: Vec<Source>,
    /// When the process starts, since t = 0.
    pub(crate) start_at: Duration,
    /// When the process gets Ctrl-C, since t = 0.
    pub(crate) stop_at: Option<Duration>,
    /// The run does not wait for the program to end.
    pub(crate) is_endless: bool,
    /// For each exit with an error, in order, the delay until the program starts again. If there are any, such an exit
    /// does not fail the run.
    pub(crate) restart_after: Vec<Duration>,
    /// How long the supplied `handle` takes for a record. The record's offset selects one of these times, in a cycle.
    pub(crate) processing: Vec<Duration>,
    /// A poll that finds no record waits at least this long.
    pub(crate) min_poll: Duration,
    /// The name of a declared producer that has no program. It represents the first producer that this program creates.
    pub(crate) producer: Option<String>,
    /// The database's tables that are known from the start.
    pub(crate) tables: Vec<String>,
    /// Client settings that replace the program's own: the file's `fixed`, and the reader's.
    pub(crate) fixed: BTreeMap<String, String>,
}

impl JavaProgram {
    /// A program that starts at once, and runs until it ends.
    pub(crate) fn new(files: Vec<Source>) -> JavaProgram {
        JavaProgram {
            files,
            start_at: Duration::ZERO,
            stop_at: None,
            is_endless: false,
            restart_after: Vec::new(),
            processing: Vec::new(),
            min_poll: Duration::ZERO,
            producer: None,
            tables: Vec::new(),
            fixed: BTreeMap::new(),
        }
    }

    pub(crate) fn with_fixed(&self, config: &BTreeMap<String, String>) -> BTreeMap<String, String> {
        let mut config = config.clone();
        config.extend(self.fixed.clone());
        config
    }

    pub(crate) fn into_program(self, client: &str) -> Program {
        let text = self.files.first().map_or("", |file| &file.text);
        let lines = text.lines().map(str::to_owned).collect();
        let tables = self.tables.clone();
        let steps = vec![Step { line: 0, what: StatementKind::Java(self), callbacks: Vec::new() }];
        Program { client: client.to_owned(), lines, steps, tables, ..Program::default() }
    }
}

impl Program {
    pub(crate) fn source(&self) -> ProgramSource<'_> {
        match self.steps.first().map(|step| &step.what) {
            Some(StatementKind::Java(java)) => ProgramSource::Java(java),
            _ => ProgramSource::Script(self),
        }
    }

    /// Whether the program creates, configures and closes its clients itself. Otherwise the run mode starts them.
    pub(crate) fn creates_clients(&self) -> bool {
        self.source().java().is_some()
    }

    /// Another declared client that receives the program's sends.
    pub(crate) fn producer(&self) -> Option<&str> {
        match self.source() {
            ProgramSource::Script(script) => script.used_producer(),
            ProgramSource::Java(java) => java.producer.as_deref(),
        }
    }

    pub(crate) fn java_mut(&mut self) -> Option<&mut JavaProgram> {
        match &mut self.steps.first_mut()?.what {
            StatementKind::Java(java) => Some(java),
            _ => None,
        }
    }
}
