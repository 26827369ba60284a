//! `steplog run` for Java files: their programs, the cluster that they get, the simulated run, and how the command ends.

use std::sync::Arc;

use super::output::escape_controls;
use crate::experiment::java::{ClientListing, Compilation, JavaCheck, first_line};
use crate::experiment::reader::{DEFAULT_SEED, NODES_MAX, PARTITIONS_MAX, ReadError, check_new_topic_name, normalize};
use crate::experiment::{
    ADMIN, Client, ClientKind, Cluster, Experiment, Focus, INITIAL_REBALANCE_DELAY_KEY, KAFKA_INITIAL_REBALANCE_DELAY,
    Links, Opening, Role, RunMode, ServerNode, Text, Topic,
};
use crate::history::unplayable::RunError;
use crate::java::{CompileError, Source, Stream};
use crate::lab::{Lab, RUN_MAX};
use crate::message::{Language, Message, message};
use crate::node::{Duration, Instant, NewTopic};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::runner::{Activity, Ending, HOOKS_MAX, JavaSetup, Programs};
use crate::script::program::JavaProgram;
use crate::sim::{EPOCH_MS, LinkSpec, NoTrace};

/// With the default time limit, a loop that sends without a pause would run for many minutes. This is about two million sends.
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
    /// What it was supplied with, and its settings if it only has those.
    notes: Vec<Message>,
    /// The first name that it lacks and whose sample has a topic.
    invented_topic: Option<String>,
}

/// For a shared cluster, where a topic with a sample's name may be somebody else's.
pub(crate) fn refuse_invented_topics(files: &[CompiledFile]) -> Result<(), Message> {
    let found = files
        .iter()
        .find_map(|file| Some((&file.path, file.invented_topic.as_ref()?)));
    found.map_or(Ok(()), |(path, name)| Err(message!("run-java-invented-topic", path, name)))
}

/// `files` are paths and texts. A fragment can use the declarations of those before it. Each `main` gets the arguments.
pub(crate) fn compile_files(
    files: &[(String, String)],
    arguments: &[String],
) -> Result<Vec<CompiledFile>, Vec<ReadError>> {
    let source = |(path, text): &(String, String)| Source::new(file_name(path).to_owned(), &normalize(text), "");
    let all: Vec<Source> = files.iter().map(source).collect();
    let mut compiled = Vec::new();
    let mut errors = Vec::new();
    for (index, (path, _)) in files.iter().enumerate() {
        let mut ordered = all.clone();
        ordered[..=index].reverse();
        ordered[0].arguments = arguments.to_vec();
        let check = JavaCheck::in_text(ordered, Some(index));
        let notes = notes(&check, path);
        let sources = check.sources;
        for CompileError { source, line, column, message, .. } in check.errors {
            let file = all
                .iter()
                .position(|other| source > 0 && *other == sources[source])
                .unwrap_or(index);
            let error = ReadError { file: files[file].0.clone(), line, column, message };
            errors.extend((!errors.contains(&error)).then_some(error));
        }
        compiled.extend(check.compilation.map(|compilation| {
            CompiledFile {
                path: path.clone(),
                sources,
                compilation,
                notes,
                invented_topic: check
                    .supplied
                    .into_iter()
                    .find(|it| it.invents_topic)
                    .map(|it| it.name),
            }
        }));
    }
    if errors.is_empty() { Ok(compiled) } else { Err(errors) }
}

/// Each file that can run is the program of the client after which it is named. Also returns the notes on them.
pub(crate) fn client_listings(files: Vec<CompiledFile>) -> Result<(Vec<ClientListing>, Vec<Message>), Message> {
    let mut listings = Vec::<ClientListing>::new();
    let mut notes = Vec::new();
    for file in files.into_iter().filter(|file| file.compilation.can_run) {
        let client = file_name(&file.path).trim_end_matches(".java").to_owned();
        if listings.iter().any(|other| other.client == client) {
            return Err(message!("run-java-file-twice", path = file_name(&file.path)));
        }
        listings.push(ClientListing { client, files: file.sources });
        notes.extend(file.notes);
    }
    if listings.is_empty() { Err(message!("listing-none")) } else { Ok((listings, notes)) }
}

fn notes(check: &JavaCheck, file: &str) -> Vec<Message> {
    let supplied = check
        .supplied
        .iter()
        .map(|it| message!("fragment-supplied", file, name = it.name, code = first_line(&it.code)));
    let settings = check
        .settings
        .iter()
        .map(|it| message!("fragment-setting", key = it.key, value = it.value, default = it.default));
    let notes = check.notes.iter().chain(&check.mistakes);
    supplied
        .chain(settings)
        .chain(notes.map(|note| Message::verbatim(file).with_detail(note)))
        .collect()
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// A directory of such a name holds an experiment.
pub(crate) fn is_java_file(path: &str, is_directory: bool) -> bool {
    path.ends_with(".java") && !is_directory
}

/// Checks a command line that has at least one Java file. `others` are its options that only experiments have.
pub(crate) fn check_arguments(paths: &[String], others: &[&str]) -> Result<(), Message> {
    match others.first() {
        Some(&"--time-limit") => return Err(message!("run-java-time-limit")),
        Some(option) => return Err(message!("run-java-option-for-experiments", option)),
        None => {}
    }
    for (index, path) in paths.iter().enumerate() {
        if !path.ends_with(".java") {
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
    /// `None` for an existing cluster.
    pub brokers: Option<usize>,
    pub topics: Vec<NewTopic>,
    pub seed: u64,
    /// When the programs that are still running get Ctrl-C.
    pub until: Option<Duration>,
    pub language: Language,
}

impl JavaOptions {
    /// With the defaults of the simulator, where nobody can press Ctrl-C.
    pub fn simulated(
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
        if self
            .brokers
            .is_some_and(|brokers| !(1..=NODES_MAX).contains(&brokers))
        {
            return Err(of_option("--brokers", message!("run-java-broker-count", max = NODES_MAX)));
        }
        let mut names = BTreeSet::new();
        for NewTopic { name, replication_factor: replicas, .. } in &self.topics {
            check_new_topic_name(name, &mut names).map_err(|why| of_option("--topic", why))?;
            if self
                .brokers
                .is_some_and(|brokers| usize::try_from(*replicas).is_ok_and(|needed| needed > brokers))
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

    /// Every broker is also a controller, as with `steplog cluster`.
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
}

/// How the command ends, after the programs' own output.
#[derive(Debug)]
pub(crate) struct Conclusion {
    /// Empty, or whole lines.
    pub stderr: String,
    pub status: u8,
}

/// Java programs that start together on one cluster.
#[derive(Debug)]
pub(crate) struct JavaRun {
    experiment: Arc<Experiment>,
    options: JavaOptions,
    /// For standard error, before the programs start. Empty, or whole lines.
    pub notes: String,
    /// The programs that run tests.
    tests: Vec<String>,
}

impl JavaRun {
    /// Each file with a `main` or statements is a program. The error names an invalid option, or says that there is none.
    pub fn new(files: Vec<CompiledFile>, options: JavaOptions) -> Result<JavaRun, Message> {
        options.check()?;
        let mut clients = Vec::new();
        let mut programs = Vec::new();
        let mut tests = Vec::new();
        for CompiledFile { path, sources, compilation, .. } in files.iter().filter(|file| file.compilation.can_run) {
            let is_unique = files
                .iter()
                .filter(|other| file_name(&other.path) == file_name(path))
                .count()
                == 1;
            let name = if is_unique { file_name(path) } else { path };
            tests.extend(compilation.has_tests.then(|| name.to_owned()));
            clients.push(Client { name: name.to_owned(), kind: compilation.kind, config: BTreeMap::new() });
            programs
                .push(JavaProgram { stop_at: options.until, ..JavaProgram::new(sources.clone()) }.into_program(name));
        }
        if programs.is_empty() {
            let paths = Message::list(files.iter().map(|file| Message::verbatim(&file.path)).collect());
            return Err(message!("run-java-no-main", paths));
        }
        let admin = Client { name: ADMIN.to_owned(), kind: ClientKind::Admin, config: BTreeMap::new() };
        clients.extend((!options.topics.is_empty()).then_some(admin));
        let no_text = || Text { en: String::new(), zh: String::new() };
        let LinkSpec { delay, jitter, bytes_per_second, .. } = LinkSpec::default();
        let experiment = Arc::new(Experiment {
            name: "java".to_owned(),
            title: no_text(),
            about: no_text(),
            seed: options.seed,
            focus: Focus::default(),
            opening: Opening { at: Duration::ZERO, question: no_text(), asks: Vec::new() },
            cluster: options.cluster(),
            topics: options.topics.iter().cloned().map(Topic::created_as).collect(),
            links: Links { delay, jitter, bytes_per_second },
            clients,
            programs,
            faults: Vec::new(),
            facts: Vec::new(),
            places: RunMode::ALL.into(),
            left_out: Vec::new(),
        });
        if options.brokers.is_none() {
            refuse_invented_topics(&files)?;
            experiment.check_own_topics()?;
        }
        let notes = own_lines(&Vec::from_iter(files.into_iter().flat_map(|file| file.notes)), options.language);
        Ok(JavaRun { experiment, options, notes, tests })
    }

    /// The programs before their start. `epoch_ms` is the wall clock at [`Instant::ZERO`].
    pub fn load(&self, epoch_ms: i64) -> Programs {
        let setup = JavaSetup {
            seed: self.options.seed,
            epoch_ms,
            stops_at_lines: false,
            is_command: true,
            is_external: self.options.brokers.is_none(),
        };
        Programs::with_java_setup(Arc::clone(&self.experiment), setup)
    }

    pub fn simulate(&self, print: Print<'_>) -> Result<Conclusion, RunError> {
        let mut lab = Lab::for_programs(self.load(EPOCH_MS), self.options.seed).map_err(RunError::Config)?;
        while lab.step_warm_up(&mut NoTrace).map_err(RunError::WarmUp)? {}
        loop {
            lab.take_written()
                .iter()
                .for_each(|(stream, text)| print(*stream, text));
            if lab.world().next_ordinal().is_multiple_of(PROGRESS_EVENTS) {
                self.report_progress(&lab, print);
            }
            if !lab.step_within_limits(Instant(u64::MAX), &mut NoTrace) {
                return Ok(self.conclude(lab.programs(), RunMode::Run));
            } else if self.options.until == Some(RUN_MAX) && lab.world().next_ordinal() > DEFAULT_EVENTS_MAX {
                let time = seconds(lab.elapsed());
                let millions = DEFAULT_EVENTS_MAX / 1_000_000;
                let why = message!("run-java-too-many-events", time, millions).text(self.options.language);
                return Ok(Conclusion { stderr: format!("steplog: {why}\n"), status: 1 });
            }
        }
    }

    fn report_progress(&self, lab: &Lab, print: Print<'_>) {
        let count: u64 = self
            .activities(lab.programs())
            .map(|(_, activity)| activity.sent)
            .sum();
        if count > 0 {
            let progress = message!("run-java-progress", time = seconds(lab.elapsed()), count);
            print(Stream::Error, &own_lines(&[progress], self.options.language));
        }
    }

    /// Each with the name of its program.
    fn activities<'a>(&'a self, programs: &'a Programs) -> impl Iterator<Item = (&'a String, &'a Activity)> {
        let clients = self.experiment.clients.iter().enumerate();
        clients.filter_map(|(index, client)| Some((&client.name, programs.inspect(index, false)?.activity)))
    }

    /// The exit code is 1 after a limit or something unsupported. Otherwise it is that of the first program that has not
    /// exited with 0 or been stopped by `until`. Tests must finish before that.
    pub fn conclude(&self, programs: &Programs, mode: RunMode) -> Conclusion {
        let exit = |(client, program): (usize, &Client)| match *programs.lifecycle(client).ending? {
            Ending::Exited { code, is_timed } => Some((program.name.clone(), code, is_timed)),
            Ending::Killed | Ending::Stopped { .. } => None,
        };
        let exits: Vec<_> = self.experiment.clients.iter().enumerate().filter_map(exit).collect();
        let mut lines = Vec::new();
        for (name, activity) in self.activities(programs) {
            let notices = [activity.problems(), activity.notices()].concat();
            lines.extend(
                notices
                    .iter()
                    .map(|notice| Message::verbatim(name).with_detail(notice)),
            );
        }
        let stopped = exits.iter().filter(|(.., is_timed)| *is_timed);
        let stopped: Vec<Message> = stopped.map(|(name, ..)| Message::verbatim(name)).collect();
        if let Some(until) = self.options.until.filter(|_| !stopped.is_empty()) {
            let names = Message::list(stopped);
            let time = seconds(until);
            lines.push(match mode {
                RunMode::Page | RunMode::Run => message!("run-java-stopped-virtual", names, time),
                RunMode::Real | RunMode::Bootstrap => message!("run-java-stopped", names, time),
            });
        }
        for (name, ..) in exits.iter().filter(|(_, code, _)| code.is_none()) {
            lines.push(message!("run-java-hooks-unfinished", name, time = seconds(HOOKS_MAX)));
        }
        lines.extend_from_slice(programs.failure_messages());
        let own = exits
            .iter()
            .filter(|(name, _, is_timed)| !is_timed || self.tests.contains(name))
            .map(|(_, code, _)| code.unwrap_or(1));
        let exit_code = programs
            .failure_messages()
            .iter()
            .map(|_| 1)
            .chain(own)
            .find(|code| *code != 0)
            .unwrap_or(0);
        // Like the operating system, it keeps the lowest byte.
        Conclusion { stderr: own_lines(&lines, self.options.language), status: exit_code as u8 }
    }
}

fn own_lines(lines: &[Message], language: Language) -> String {
    escape_controls(&String::from_iter(lines.iter().map(|line| format!("steplog: {}\n", line.text(language)))))
}

/// Without trailing zeros.
fn seconds(span: Duration) -> String {
    let exact = format!("{}.{:06}", span.0 / 1_000_000, span.0 % 1_000_000);
    format!("{} s", exact.trim_end_matches('0').trim_end_matches('.'))
}
