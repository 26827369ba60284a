//! `steplog run`: runs an experiment in one of three run modes, and checks its facts. `run_java` has the same
//! command for Java files.

use std::path::PathBuf;
use std::sync::Arc;

use super::knobs::Knobs;
use super::run_java::is_java_file;
use super::{Outcome, print_output, remark};
use crate::basics::message::{Argument, Language, Message, message};
use crate::lab::simulation::RUN_MAX;
use crate::native::experiment;
use crate::native::run_mode::{self, Hooks, RunModeError};
use crate::presentation::commands::input_kind::InputKind;
use crate::presentation::commands::java_files::client_listings;
use crate::presentation::commands::output::escape_controls;
use crate::presentation::commands::report::{self, RunOptions, RunResults};
use crate::presentation::commands::topic_option::parse_topic;
use crate::protocol::node::{Address, Duration, NewTopic};
use crate::simulator::experiment::{Ran, Report, RunMode, Variant};
use crate::simulator::script::syntax::duration;

const AFTER_HELP: &str = "\
Examples:
  steplog run acks-0                            in the simulator
  steplog run my.toml --real                    with broker processes on this machine
  steplog run hello --bootstrap localhost:9092  against a Kafka cluster
  steplog run my.toml Ledger.java               with a Java file as the program of the client Ledger
  steplog run Producer.java Consumer.java       Java programs, on a simulated broker

Exit status:
  0  every fault began, and every structural fact for these knob values holds
  1  a fact does not hold, a program failed or reached the time limit, or the run is incomplete
  2  the command line or the file is invalid
  3  the run mode cannot run this experiment
A Java program exits with its own status, or with 0 if --until stops it.

The file format is described in docs/reference/experiments.md.";

#[derive(Debug, clap::Args)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct Arguments {
    pub name: String,
    pub more: Vec<String>,
    #[command(flatten)]
    pub knobs: Knobs,
    #[arg(long)]
    pub seed: Option<u64>,
    #[arg(long, value_parser = parse_instant)]
    pub until: Option<Duration>,
    #[arg(long, value_parser = parse_instant)]
    pub time_limit: Option<Duration>,
    #[arg(long)]
    pub brokers: Option<usize>,
    #[arg(long = "topic", value_parser = parse_topic)]
    pub topics: Vec<NewTopic>,
    #[arg(long = "arg")]
    pub args: Vec<String>,
    #[arg(long)]
    pub real: bool,
    #[arg(long, value_parser = parse_bootstrap)]
    pub bootstrap: Option<String>,
    #[arg(long = "on")]
    pub on: Vec<String>,
    #[arg(long)]
    pub full: bool,
    #[arg(long)]
    pub json: bool,
    #[arg(long, value_enum)]
    pub lang: Language,
}

impl Arguments {
    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.name).chain(&self.more)
    }

    pub(crate) fn begins_with_java(&self) -> bool {
        is_java_file(&self.name)
    }

    /// Rejects the arguments and options that apply only to a run of Java files.
    fn check_for_experiment(&self) -> Result<(), Message> {
        match self.more.iter().find(|path| !is_java_file(path)) {
            Some(path) if InputKind::of(path) == Some(InputKind::Chapter) => {
                Err(message!("cli-chapter-needs-npm", path))
            }
            Some(argument) => Err(message!("cli-unexpected-argument", argument)),
            None if self.brokers.is_some() => Err(message!("run-java-option-for-java", option = "--brokers")),
            None if !self.args.is_empty() => Err(message!("run-java-option-for-java", option = "--arg")),
            None if !self.topics.is_empty() => Err(message!("run-java-option-for-java", option = "--topic")),
            None => Ok(()),
        }
    }

    /// The chosen variant of the experiment, with the Java files as the programs of its clients.
    fn variant(&self) -> Result<Variant, Message> {
        let files = experiment::compile_java(&self.more, &[])?;
        let (listings, notes) = if files.is_empty() { Default::default() } else { client_listings(files)? };
        for note in &notes {
            remark(&escape_controls(&note.text(self.lang)));
        }

        self.knobs
            .choose(&experiment::load(&self.name, &listings, self.lang)?)
            .cloned()
    }

    fn options(&self) -> RunOptions {
        let Arguments { seed, until, time_limit, full, json, .. } = *self;
        RunOptions { seed, until, time_limit: time_limit.unwrap_or(RUN_MAX), full, json, language: self.lang }
    }
}

pub(super) fn parse_instant(text: &str) -> Result<Duration, Message> {
    duration(text).ok_or_else(|| message!("cli-expected-duration"))
}

/// Checks a value in the form of `bootstrap.servers`: one address, or several separated by commas.
fn parse_bootstrap(text: &str) -> Result<String, Message> {
    for address in text.split(',') {
        let why = match Address::parse(address) {
            Ok(Address { host, port: 1.. }) if !host.is_empty() => continue,
            Ok(_) => message!("cli-incomplete-address"),
            Err(why) => why,
        };
        return Err(message!("cli-expected-addresses", why));
    }
    Ok(text.to_string())
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let variant = arguments.check_for_experiment().and_then(|()| arguments.variant());
    let variant = variant.map_err(|error| Outcome::Wrong(error.text(arguments.lang)))?;

    if arguments.real {
        run_in_real_time(&arguments, &variant, RunMode::Real)
    } else if arguments.bootstrap.is_some() {
        run_in_real_time(&arguments, &variant, RunMode::Bootstrap)
    } else {
        print_output(report::simulate(&variant, &arguments.options()))
    }
}

/// The binary that runs the nodes of `--real`.
pub(super) fn own_executable(language: Language) -> Result<PathBuf, Outcome> {
    std::env::current_exe().map_err(|error| Outcome::Failed(message!("run-mode-no-executable", error).text(language)))
}

/// Runs the experiment on our nodes as processes, or on an existing cluster.
fn run_in_real_time(arguments: &Arguments, variant: &Variant, mode: RunMode) -> Result<(), Outcome> {
    let language = arguments.lang;
    if let Some(error) = report::unsupported_mode_error(&variant.experiment, mode, language) {
        return print_output(error);
    }

    let options = arguments.options();
    let experiment = Arc::new(variant.experiment.clone());
    let seed = arguments.seed.unwrap_or(experiment.seed);
    let limit = Some(options.limit());

    let ran = if let Some(address) = &arguments.bootstrap {
        experiment
            .check_consumer_topics()
            .map_err(|why| Outcome::Wrong(why.text(language)))?;
        let hooks = Hooks::parse(&arguments.on).map_err(|error| Outcome::Wrong(error.to_message().text(language)))?;
        run_mode::run_on_cluster(Arc::clone(&experiment), seed, limit, address, hooks)
    } else {
        run_mode::run_processes(Arc::clone(&experiment), seed, limit, &own_executable(language)?)
    };

    let run_mode::Outcome { ran, unfinished, failure_messages } = ran.map_err(|error| match error {
        RunModeError::CannotDo(why) => Outcome::CannotDo(why.text(language)),
        error => Outcome::Failed(error.to_message().text(language)),
    })?;
    let summary = Ran { seed, place: mode, trace_hash: 0, elapsed: ran.elapsed, judged: ran.ended };
    let results = RunResults {
        report: Report::of(&experiment, &ran.measures, summary),
        measures: &ran.measures,
        ended: ran.ended,
        unfinished: &unfinished,
        failure_messages: &failure_messages,
        remarks: &ran.remarks,
    };
    print_output(report::render(variant, &options, results))
}
