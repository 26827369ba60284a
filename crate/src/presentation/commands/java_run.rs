//! Implements `steplog run` for Java files: it compiles them, builds an experiment with a cluster for them, simulates
//! that, and decides what the command prints at the end and its exit status.
//!
//! A file may be a *fragment*: statements without a class, which can use names that it does not declare, such as
//! `producer`. steplog then *supplies* a sample declaration for each such name.
//!
//! The steps are [`check_arguments`], [`compile_files`], [`JavaRun::new`] and [`JavaRun::simulate`]. To run on a real
//! cluster, the caller drives the programs of [`JavaRun::load`] itself, and then calls [`JavaRun::conclude`]. Java
//! files that are given together with an experiment file go from [`compile_files`] to [`client_listings`] instead.

use std::sync::Arc;

use super::input_kind::InputKind;
use super::output::escape_controls;
use crate::basics::message::{Language, Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sh::file_name;
use crate::java::{CompileError, Source, Stream};
use crate::lab::simulation::{Lab, RUN_MAX};
use crate::presentation::history::error::RunError;
use crate::protocol::node::{Duration, Instant, NewTopic};
use crate::simulator::experiment::java::{ClientListing, Compilation, JavaCheck, first_line};
use crate::simulator::experiment::reader::{
    DEFAULT_SEED, FileError, NODES_MAX, PARTITIONS_MAX, check_new_topic_name, normalize,
};
use crate::simulator::experiment::{
    ADMIN, Cluster, Experiment, Focus, INITIAL_REBALANCE_DELAY_KEY, KAFKA_INITIAL_REBALANCE_DELAY, Links, Opening,
    Role, RunMode, ServerNode, Text,
};
use crate::simulator::runner::{Activity, Ending, HOOKS_MAX, JavaSetup, Programs};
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

/// A file of the command line, compiled with the others whose classes it uses.
pub(crate) struct CompiledFile {
    path: String,
    pub sources: Vec<Source>,
    pub compilation: Arc<Compilation>,
    /// The notes to print about the file, such as the names that steplog supplied to it.
    notes: Vec<Message>,
    /// The first supplied name whose sample a client can pass on to the cluster.
    name_with_invented_data: Option<String>,
}

/// Fails if a supplied declaration has such a sample. On an existing cluster, a made-up name may be somebody else's
/// topic or group, and a made-up offset or record would change real data.
fn refuse_invented_data(files: &[CompiledFile]) -> Result<(), Message> {
    for file in files {
        if let Some(name) = &file.name_with_invented_data {
            return Err(message!("run-java-invented-data", path = file.path, name));
        }
    }
    Ok(())
}

/// Compiles each file, given as a path and a text. A fragment can use the declarations of the files before it. Each
/// `main` gets the `arguments`.
pub(crate) fn compile_files(
    files: &[(String, String)],
    arguments: &[String],
) -> Result<Vec<CompiledFile>, Vec<FileError>> {
    let no_setup = "";
    let as_source =
        |(path, text): &(String, String)| Source::new(file_name(path).to_owned(), &normalize(text), no_setup);
    // The sources in the order of `files`.
    let all_sources: Vec<Source> = files.iter().map(as_source).collect();

    let mut compiled = Vec::new();
    let mut errors = Vec::new();
    for (index, (path, _)) in files.iter().enumerate() {
        let check = check_file(&all_sources, index, arguments);
        let notes = notes(&check, path);

        // The check's own sources begin with the compiled file, and its errors have an index into them.
        let sources = check.sources;
        for CompileError { source: source_index, line, column, message, .. } in check.errors {
            let is_in_compiled_file = source_index == 0;
            let file_index = if is_in_compiled_file {
                index
            } else {
                all_sources
                    .iter()
                    .position(|other| *other == sources[source_index])
                    .unwrap_or(index)
            };
            let (file, _) = &files[file_index];
            let error = FileError { file: file.clone(), line, column, message };
            // A file is compiled again with each file that uses it, but its errors are reported once.
            if !errors.contains(&error) {
                errors.push(error);
            }
        }

        if let Some(compilation) = check.compilation {
            let sample = check.supplied.into_iter().find(|supplied| supplied.is_invented_data);
            let name_with_invented_data = sample.map(|supplied| supplied.name);
            compiled.push(CompiledFile { path: path.clone(), sources, compilation, notes, name_with_invented_data });
        }
    }

    if errors.is_empty() { Ok(compiled) } else { Err(errors) }
}

/// Compiles the file at `index`, which may use the others.
fn check_file(all_sources: &[Source], index: usize, arguments: &[String]) -> JavaCheck {
    // Put the file to compile first, then the earlier files from the nearest one, then the later files. For the third
    // of A, B, C and D, that gives C, B, A, D.
    let mut ordered = all_sources.to_vec();
    ordered[..=index].reverse();
    ordered[0].arguments = arguments.to_vec();

    let earlier_count = index;
    JavaCheck::in_text(ordered, Some(earlier_count))
}

/// Prepares Java files that are run together with an experiment file. Each runnable file becomes the program of the
/// client with the file's name, so `orders.java` replaces the program of `orders`. Also returns the files' notes.
pub(crate) fn client_listings(files: Vec<CompiledFile>) -> Result<(Vec<ClientListing>, Vec<Message>), Message> {
    let mut listings = Vec::<ClientListing>::new();
    let mut notes = Vec::new();
    for file in files.into_iter().filter(|file| file.compilation.can_run) {
        let client = file_stem(&file.path).to_owned();
        if listings.iter().any(|other| other.client == client) {
            return Err(message!("run-java-file-twice", path = file_name(&file.path)));
        }
        listings.push(ClientListing { client, files: file.sources });
        notes.extend(file.notes);
    }
    if listings.is_empty() { Err(message!("listing-none")) } else { Ok((listings, notes)) }
}

fn notes(check: &JavaCheck, file: &str) -> Vec<Message> {
    let mut notes = Vec::new();
    for supplied in &check.supplied {
        notes.push(message!("fragment-supplied", file, name = supplied.name, code = first_line(&supplied.code)));
    }
    for setting in &check.settings {
        notes.push(message!("fragment-setting", key = setting.key, value = setting.value, default = setting.default));
    }
    for note in check.notes.iter().chain(&check.mistakes) {
        notes.push(Message::verbatim(file).with_detail(note));
    }
    notes
}

fn file_stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Whether `path` is a Java file. A directory whose name ends in `.java` holds an experiment.
pub(crate) fn is_java_file(path: &str, is_directory: bool) -> bool {
    InputKind::of(path) == Some(InputKind::Java) && !is_directory
}

/// Checks a command line that has at least one Java file. `experiment_options` are the given options that apply only to
/// experiment files, and so are errors here.
pub(crate) fn check_arguments(paths: &[String], experiment_options: &[&str]) -> Result<(), Message> {
    match experiment_options.first() {
        Some(&"--time-limit") => return Err(message!("run-java-time-limit")),
        Some(option) => return Err(message!("run-java-option-for-experiments", option)),
        None => {}
    }

    for (index, path) in paths.iter().enumerate() {
        if InputKind::of(path) != Some(InputKind::Java) {
            return Err(message!("run-java-other-file", path));
        } else if paths[..index].contains(path) {
            return Err(message!("run-java-file-twice", path));
        }
    }

    Ok(())
}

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

    /// An experiment with these programs on that cluster. It has no faults, facts or texts.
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
pub(crate) struct Conclusion {
    /// The text for standard error: whole lines, or nothing.
    pub stderr: String,
    pub status: u8,
}

/// How a program exited.
struct Exit<'a> {
    name: &'a String,
    /// The exit code, or `None` if the shutdown hooks did not finish.
    code: Option<i32>,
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

            // On an existing cluster, the usual `my-group` may be somebody else's.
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
            experiment.check_own_topics()?;
        }

        let notes = steplog_lines(&Vec::from_iter(files.into_iter().flat_map(|file| file.notes)), options.language);
        Ok(JavaRun { experiment, options, notes, tests })
    }

    /// The programs before their start. `epoch_ms` is the wall clock at [`Instant::ZERO`].
    pub(crate) fn load(&self, epoch_ms: i64) -> Programs {
        let setup = JavaSetup {
            seed: self.options.seed,
            epoch_ms,
            stops_at_lines: false,
            is_command: true,
            is_external: self.options.brokers.is_none(),
        };
        Programs::with_java_setup(Arc::clone(&self.experiment), setup)
    }

    /// Runs the programs in the simulator until they have ended, and passes on what they print.
    pub(crate) fn simulate(&self, print: Print<'_>) -> Result<Conclusion, RunError> {
        let mut lab = Lab::for_programs(self.load(EPOCH_MS), self.options.seed).map_err(RunError::Config)?;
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

    fn conclude_at_event_limit(&self, lab: &Lab) -> Conclusion {
        let time = seconds(lab.elapsed());
        let millions = DEFAULT_EVENTS_MAX / 1_000_000;
        let why = message!("run-java-too-many-events", time, millions).text(self.options.language);
        Conclusion { stderr: format!("steplog: {why}\n"), status: 1 }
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
        clients.filter_map(move |(index, client)| Some((&client.name, programs.inspect(index)?.activity)))
    }

    /// The notices to print after the programs have ended, and the command's exit status.
    pub(crate) fn conclude(&self, programs: &Programs, mode: RunMode) -> Conclusion {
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
            lines.push(message!("run-java-hooks-unfinished", name = exit.name, time = seconds(HOOKS_MAX)));
        }
        lines.extend_from_slice(programs.failure_messages());

        // An exit status has only one byte, and the operating system would truncate the code in the same way.
        let status = self.exit_code(programs, &exits) as u8;
        Conclusion { stderr: steplog_lines(&lines, self.options.language), status }
    }

    fn exits(&self, programs: &Programs) -> Vec<Exit<'_>> {
        let mut exits = Vec::new();
        for (index, client) in self.experiment.clients.iter().enumerate() {
            if let Some(&Ending::Exited { code, is_timed }) = programs.lifecycle(index).ending {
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
            // Being stopped by `until` is no failure, except for tests, which must finish before that.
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
