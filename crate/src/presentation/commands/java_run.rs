//! Implements `steplog run` for the Java files that `java_files` has compiled. It builds an experiment with a cluster
//! for them, simulates that, and decides the command's last lines and its exit status.
//!
//! Call [`JavaRun::new`], and then [`JavaRun::simulate`]. To run on a real cluster, the caller drives the programs of
//! [`JavaRun::load`] itself, and then calls [`JavaRun::conclude`].

use std::sync::Arc;

use super::java_files::{CompiledFile, refuse_invented_data};
use super::output::escape_controls;
use crate::basics::message::{Language, Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sh::file_name;
use crate::java::Stream;
use crate::lab::simulation::{Lab, RUN_MAX};
use crate::presentation::history::error::RunError;
use crate::protocol::node::{Duration, Instant, NewTopic};
use crate::simulator::experiment::reader::{DEFAULT_SEED, NODES_MAX, PARTITIONS_MAX, check_new_topic_name};
use crate::simulator::experiment::{
    ADMIN, Cluster, Experiment, Focus, INITIAL_REBALANCE_DELAY_KEY, KAFKA_INITIAL_REBALANCE_DELAY, Links, Opening,
    Role, RunMode, ServerNode, Text,
};
use crate::simulator::runner::{Activity, JavaSetup, ProcessExit, Programs, SHUTDOWN_HOOK_TIMEOUT};
use crate::simulator::script::program::{JavaProgram, Program};
use crate::simulator::script::{Client, ClientKind, Topic};
use crate::simulator::sim::{EPOCH_MS, LinkSpec, NoTrace};

/// The event limit of a run with the default time limit, which is about two million sends. Without it, a loop that
/// sends without a pause would run for many minutes.
const DEFAULT_EVENTS_MAX: u64 = 6_000_000;

/// A long loop of sends reports its progress after this many events, which take a few seconds.
const PROGRESS_EVENTS: u64 = 500_000;

/// Receives what the programs print, as they print it.
pub(crate) type Print<'a> = &'a mut dyn FnMut(Stream, &str);

/// The options of `steplog run` that apply to Java files.
#[derive(Debug)]
pub(crate) struct JavaOptions {
    /// The number of brokers to start, or `None` to use an existing cluster.
    pub brokers: Option<usize>,
    pub topics: Vec<NewTopic>,
    pub seed: u64,
    /// When the programs that are still running get Ctrl-C.
    pub until: Option<Duration>,
    pub language: Language,
}

impl JavaOptions {
    /// The options of a simulated run. It always has a time limit, because nobody can press Ctrl-C there.
    pub(crate) fn simulated(
        brokers: usize,
        topics: Vec<NewTopic>,
        seed: Option<u64>,
        until: Option<Duration>,
        language: Language,
    ) -> JavaOptions {
        let seed = seed.unwrap_or(DEFAULT_SEED);
        let until = until.or(Some(RUN_MAX));
        JavaOptions { brokers: Some(brokers), topics, seed, until, language }
    }

    fn check(&self) -> Result<(), Message> {
        let of_option = |option: &str, why: Message| Message::verbatim(option).with_detail(&why);
        if let Some(brokers) = self.brokers
            && !(1..=NODES_MAX).contains(&brokers)
        {
            return Err(of_option("--brokers", message!("run-java-broker-count", max = NODES_MAX)));
        }

        let mut names = BTreeSet::new();
        for NewTopic { name, replication_factor: replicas, .. } in &self.topics {
            check_new_topic_name(name, &mut names).map_err(|why| of_option("--topic", why))?;
            if let Some(brokers) = self.brokers
                && usize::try_from(*replicas).is_ok_and(|needed| needed > brokers)
            {
                return Err(of_option("--topic", message!("run-java-too-few-brokers", name, replicas)));
            }
        }

        let total: i64 = self.topics.iter().map(|topic| i64::from(topic.partitions)).sum();
        if total > PARTITIONS_MAX {
            return Err(of_option("--topic", message!("file-too-many-partitions", total, max = PARTITIONS_MAX)));
        }
        Ok(())
    }

    /// The cluster to start. Every broker is also a controller, as with `steplog cluster`.
    fn cluster(&self) -> Cluster {
        let delay_ms = KAFKA_INITIAL_REBALANCE_DELAY.as_ms();
        let node = |id| ServerNode {
            id,
            roles: vec![Role::Broker, Role::Controller],
            config: BTreeMap::from_iter([(INITIAL_REBALANCE_DELAY_KEY.to_owned(), delay_ms.to_string())]),
        };
        let nodes = (1..).take(self.brokers.unwrap_or(1)).map(node).collect();
        Cluster { nodes, features: BTreeMap::new(), rules_off: Vec::new() }
    }

    /// An experiment with these programs on that cluster. It has no faults, expected results or texts.
    fn experiment(&self, mut clients: Vec<Client>, programs: Vec<Program>) -> Experiment {
        // The admin client creates the topics.
        if !self.topics.is_empty() {
            clients.push(Client { name: ADMIN.to_owned(), kind: ClientKind::Admin, config: BTreeMap::new() });
        }

        let no_text = || Text { en: String::new(), zh: String::new() };
        let LinkSpec { delay, jitter, bytes_per_second, .. } = LinkSpec::default();
        Experiment {
            name: "java".to_owned(),
            title: no_text(),
            about: no_text(),
            seed: self.seed,
            focus: Focus::default(),
            opening: Opening { at: Duration::ZERO, question: no_text(), asks: Vec::new() },
            cluster: self.cluster(),
            topics: self.topics.iter().cloned().map(Topic::created_as).collect(),
            links: Links { delay, jitter, bytes_per_second },
            clients,
            programs,
            faults: Vec::new(),
            facts: Vec::new(),
            places: RunMode::ALL.into(),
            left_out: Vec::new(),
        }
    }
}

/// How the command ends, after the programs' own output.
#[derive(Debug)]
pub(crate) struct JavaRunOutcome {
    /// The text for standard error: whole lines, or nothing.
    pub stderr: String,
    pub status: u8,
}

/// How a program exited.
struct Exit<'a> {
    name: &'a String,
    /// The exit code, or `None` if the shutdown hooks did not finish.
    code: Option<i32>,
    /// Whether the program was still running at the `until` time, and exited on the Ctrl-C that it got then.
    is_stopped_by_until: bool,
}

/// Java programs that start together on one cluster.
#[derive(Debug)]
pub(crate) struct JavaRun {
    experiment: Arc<Experiment>,
    options: JavaOptions,
    /// The text for standard error before the programs start: whole lines, or nothing.
    pub notes: String,
    /// The names of the programs that run tests.
    tests: Vec<String>,
}

impl JavaRun {
    /// Makes a program of each file that has a `main` or statements. Fails if there is none, or if an option is
    /// invalid.
    pub(crate) fn new(files: Vec<CompiledFile>, options: JavaOptions) -> Result<JavaRun, Message> {
        options.check()?;

        let mut clients = Vec::new();
        let mut programs = Vec::new();
        let mut tests = Vec::new();
        for CompiledFile { path, sources, compilation, .. } in files.iter().filter(|file| file.compilation.can_run) {
            // A program is named after its file, or after its whole path if another file has the same name.
            let namesakes = files.iter().filter(|other| file_name(&other.path) == file_name(path));
            let name = if namesakes.count() == 1 { file_name(path) } else { path };
            if compilation.has_tests {
                tests.push(name.to_owned());
            }

            // A program that uses steplog's sample settings would join `my-group`. On an existing cluster, that group
            // may be somebody else's.
            let mut config = BTreeMap::new();
            if options.brokers.is_none() && compilation.takes_config() {
                config.insert("group.id".to_owned(), format!("steplog-{:016x}", options.seed));
            }
            clients.push(Client { name: name.to_owned(), kind: compilation.kind, config });
            let program = JavaProgram { stop_at: options.until, ..JavaProgram::new(sources.clone()) };
            programs.push(program.into_program(name));
        }

        if programs.is_empty() {
            let paths = Message::list(files.iter().map(|file| Message::verbatim(&file.path)).collect());
            return Err(message!("run-java-no-main", paths));
        }

        let experiment = Arc::new(options.experiment(clients, programs));

        // Without `brokers`, the programs run on an existing cluster, whose other data they must not touch.
        if options.brokers.is_none() {
            refuse_invented_data(&files)?;
            experiment.check_consumer_topics()?;
        }

        let notes = steplog_lines(&Vec::from_iter(files.into_iter().flat_map(|file| file.notes)), options.language);
        Ok(JavaRun { experiment, options, notes, tests })
    }

    /// The programs before their start. `epoch_ms` is the wall clock at [`Instant::ZERO`].
    pub(crate) fn create_programs(&self, epoch_ms: i64) -> Programs {
        let setup = JavaSetup {
            seed: self.options.seed,
            epoch_ms,
            stops_at_lines: false,
            is_from_command_line: true,
            is_external: self.options.brokers.is_none(),
        };
        Programs::with_java_setup(Arc::clone(&self.experiment), setup)
    }

    /// Runs the programs in the simulator until they have ended, and passes on what they print.
    pub(crate) fn simulate(&self, print: Print<'_>) -> Result<JavaRunOutcome, RunError> {
        let mut lab = Lab::for_programs(self.create_programs(EPOCH_MS), self.options.seed).map_err(RunError::Config)?;
        lab.warm_up(&mut NoTrace).map_err(RunError::WarmUp)?;

        loop {
            for (stream, text) in &lab.take_written() {
                print(*stream, text);
            }

            let event_count = lab.world().next_ordinal();
            if event_count.is_multiple_of(PROGRESS_EVENTS) {
                self.report_progress(&lab, print);
            }

            let has_stepped = lab.step_within_limits(Instant(u64::MAX), &mut NoTrace);
            if !has_stepped {
                return Ok(self.conclude(lab.programs(), RunMode::Run));
            }

            let has_default_limit = self.options.until == Some(RUN_MAX);
            if has_default_limit && lab.world().next_ordinal() > DEFAULT_EVENTS_MAX {
                return Ok(self.conclude_at_event_limit(&lab));
            }
        }
    }

    fn conclude_at_event_limit(&self, lab: &Lab) -> JavaRunOutcome {
        let time = seconds(lab.elapsed());
        let millions = DEFAULT_EVENTS_MAX / 1_000_000;
        let why = message!("run-java-too-many-events", time, millions).text(self.options.language);
        JavaRunOutcome { stderr: format!("steplog: {why}\n"), status: 1 }
    }

    fn report_progress(&self, lab: &Lab, print: Print<'_>) {
        let count: u64 = self
            .activities(lab.programs())
            .map(|(_, activity)| activity.sent)
            .sum();
        if count > 0 {
            let progress = message!("run-java-progress", time = seconds(lab.elapsed()), count);
            print(Stream::Error, &steplog_lines(&[progress], self.options.language));
        }
    }

    /// The name and the activity of each program.
    fn activities<'a>(&'a self, programs: &'a Programs) -> impl Iterator<Item = (&'a String, &'a Activity)> {
        let clients = self.experiment.clients.iter().enumerate();
        clients.filter_map(move |(index, client)| Some((&client.name, programs.inspect_java(index)?.activity)))
    }

    /// The notices to print after the programs have ended, and the command's exit status.
    pub(crate) fn conclude(&self, programs: &Programs, mode: RunMode) -> JavaRunOutcome {
        let mut lines = Vec::new();
        for (name, activity) in self.activities(programs) {
            for notice in [activity.problems(), activity.notices()].concat() {
                lines.push(Message::verbatim(name).with_detail(&notice));
            }
        }

        let exits = self.exits(programs);
        let stopped = exits.iter().filter(|exit| exit.is_stopped_by_until);
        let stopped: Vec<Message> = stopped.map(|exit| Message::verbatim(exit.name)).collect();
        if let Some(until) = self.options.until
            && !stopped.is_empty()
        {
            let names = Message::list(stopped);
            let time = seconds(until);
            lines.push(match mode {
                RunMode::Page | RunMode::Run => message!("run-java-stopped-virtual", names, time),
                RunMode::Real | RunMode::Bootstrap => message!("run-java-stopped", names, time),
            });
        }

        for exit in exits.iter().filter(|exit| exit.code.is_none()) {
            lines.push(message!("run-java-hooks-unfinished", name = exit.name, time = seconds(SHUTDOWN_HOOK_TIMEOUT)));
        }
        lines.extend_from_slice(programs.failure_messages());

        // An exit status has only one byte, and the operating system would truncate the code in the same way.
        let status = self.exit_code(programs, &exits) as u8;
        JavaRunOutcome { stderr: steplog_lines(&lines, self.options.language), status }
    }

    fn exits(&self, programs: &Programs) -> Vec<Exit<'_>> {
        let mut exits = Vec::new();
        for (index, client) in self.experiment.clients.iter().enumerate() {
            if let Some(&ProcessExit::Exited { code, is_timed }) = programs.lifecycle(index).ending {
                exits.push(Exit { name: &client.name, code, is_stopped_by_until: is_timed });
            }
        }
        exits
    }

    /// The exit code is 1 if the runner has recorded a failure, such as an exceeded limit or an unsupported feature.
    /// Otherwise it is the programs' first non-zero code.
    fn exit_code(&self, programs: &Programs, exits: &[Exit<'_>]) -> i32 {
        if !programs.failure_messages().is_empty() {
            return 1;
        }

        for exit in exits {
            // Getting Ctrl-C at the `until` time is no failure, except for tests, which must finish before that.
            if exit.is_stopped_by_until && !self.tests.contains(exit.name) {
                continue;
            }

            let code = exit.code.unwrap_or(1);
            if code != 0 {
                return code;
            }
        }
        0
    }
}

/// The messages as lines that begin with `steplog:`, to tell them from the programs' output.
fn steplog_lines(lines: &[Message], language: Language) -> String {
    escape_controls(&String::from_iter(lines.iter().map(|line| format!("steplog: {}\n", line.text(language)))))
}

/// A duration such as `1.5 s`, without trailing zeros.
fn seconds(span: Duration) -> String {
    let exact = format!("{}.{:06}", span.0 / 1_000_000, span.0 % 1_000_000);
    format!("{} s", exact.trim_end_matches('0').trim_end_matches('.'))
}
