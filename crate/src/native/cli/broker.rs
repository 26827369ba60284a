//! `steplog broker`: one node from a Kafka `server.properties`, until a signal ends it.
//!
//! stdout gets one line, `ready HOST:PORT`, once clients are served; stderr what went wrong.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::process::Pid;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{mpsc, oneshot, watch};

use super::{Outcome, topics};
use crate::broker::{Server, ServerConfig};
use crate::controller::SUPPORTED_FEATURES;
use crate::disk::{DiskError, FileId, MemoryDisk};
use crate::experiment::syntax::did_you_mean;
use crate::native::file_disk::FileDisk;
use crate::native::nodes::{choose_port, end_with};
use crate::native::power_cut::FlushLog;
use crate::native::server_settings;
use crate::native::shell::{self, Clock, End, FlushJob, Flusher, Order, Parts, Report, Routes};
use crate::node::{Address, CallId, Command, ExitReason, NewTopic, Node, Note};

/// What takes longer than this is explained. A broker that was killed may wait for its own dead session, which is over
/// after `broker.session.timeout.ms`: nine seconds.
const PATIENCE: Duration = Duration::from_secs(10);

/// Serve one node from a Kafka server.properties file.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// A Kafka server.properties file. Without it: one node for itself on 127.0.0.1:9092.
    file: Option<PathBuf>,
    /// Set or override one key of the file.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Keep everything in memory; nothing survives the process.
    #[arg(long)]
    memory: bool,
    /// Create this topic if it does not exist.
    #[arg(long = "topic", value_name = topics::FORM, value_parser = topics::parse)]
    topics: Vec<NewTopic>,
    /// The level of a feature in an empty cluster, as for Kafka's `kafka-storage format`.
    #[arg(long = "feature", value_name = "NAME=LEVEL", value_parser = parse_feature)]
    features: Vec<(String, i16)>,
    /// The id of the cluster that an empty directory shall belong to, as for Kafka's `kafka-storage format`. Without it
    /// nodes with the same controller.quorum.voters agree on one.
    #[arg(long, value_name = "ID", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    cluster_id: Option<String>,
    /// Connect to the second address where the first is meant: somebody stands between.
    #[arg(long = "route", value_name = "HOST:PORT=HOST:PORT", value_parser = parse_route, hide = true)]
    routes: Vec<(Address, Address)>,
    /// Write down in this file what has been flushed, so that a power cut can be emulated.
    #[arg(long = "flushes", value_name = "FILE", hide = true)]
    flushes: Option<PathBuf>,
    /// End as soon as the process PID does, which has started this one; so nothing is left behind if that is killed.
    #[arg(long, value_name = "PID")]
    parent: Option<i32>,
}

fn parse_feature(text: &str) -> Result<(String, i16), String> {
    let (name, level) = text.split_once('=').ok_or("expected NAME=LEVEL")?;
    let Some(feature) = SUPPORTED_FEATURES.iter().find(|feature| feature.name == name) else {
        return Err(format!(
            "there is no feature {name}{}",
            did_you_mean(name, SUPPORTED_FEATURES.map(|feature| feature.name))
        ));
    };
    let level = level.parse().ok().filter(|level| (feature.min..=feature.max).contains(level));
    let level = level.ok_or_else(|| format!("{name} has a level from {} to {}", feature.min, feature.max))?;
    Ok((name.to_owned(), level))
}

fn parse_route(text: &str) -> Result<(Address, Address), String> {
    let address = |text: &str| {
        let (host, port) = text.rsplit_once(':')?;
        Some(Address { host: host.to_owned(), port: port.parse().ok()? })
    };
    let both = text.split_once('=').and_then(|(from, to)| Some((address(from)?, address(to)?)));
    both.ok_or_else(|| "expected HOST:PORT=HOST:PORT".to_owned())
}

pub fn execute(arguments: Arguments) -> Outcome {
    let mut config = match server_settings::load(arguments.file.as_deref(), &arguments.set) {
        Ok(config) => config,
        Err(error) => return Outcome::Wrong(error.to_string()),
    };
    match arguments.parent.map(follow) {
        Some(Err(text)) => return Outcome::Failed(text),
        // Whoever starts nodes has the keys, and tells it once.
        Some(Ok(())) => {}
        None => tell_without_effect(&config),
    }
    allow_many_files();
    config.features.extend(arguments.features);
    config.cluster_id = arguments.cluster_id;
    if let Err(error) = name_in_full(&mut config) {
        return Outcome::Failed(format!("cannot tell where log.dirs are: {error}"));
    }
    // A broker tells the others where it listens before it does.
    let _held: Vec<_> = config.listeners.iter_mut().map(|listener| choose_port(&mut listener.address)).collect();
    let routes: Routes = arguments.routes.into_iter().collect();
    let promise = Promise::of(&config, arguments.topics);
    let seed = super::random_seed();
    if arguments.memory {
        let server = Server::new(config, MemoryDisk::new(), seed);
        return serve(server, Box::new(|_, _| Box::new(|| Ok(()))), routes, promise);
    }
    let mut disk = match open_disk(&config) {
        Ok(disk) => disk,
        Err(DiskError::Locked { path }) => {
            return Outcome::Failed(format!(
                "another process is using {path}; end it, or choose another directory with --set log.dirs=DIR"
            ));
        }
        Err(error) => return Outcome::Failed(format!("cannot use log.dirs={}: {error}", config.metadata_log_dir)),
    };
    if let Some(file) = arguments.flushes {
        disk = match FlushLog::open(&file) {
            Ok(flush_log) => disk.telling_flushes(flush_log),
            Err(error) => return Outcome::Failed(format!("cannot use {}: {error}", file.display())),
        };
    }
    serve(Server::new(config, disk, seed), Box::new(flush_on_file), routes, promise)
}

/// Known keys that are accepted and not obeyed are no error; that they are not is told.
pub(super) fn tell_without_effect(config: &ServerConfig) {
    let keys = config.without_effect();
    if !keys.is_empty() {
        eprintln!("steplog: known keys that change nothing here: {}", keys.join(", "));
    }
}

fn follow(parent: i32) -> Result<(), String> {
    match Pid::from_raw(parent).map(end_with) {
        Some(Ok(true)) => Ok(()),
        Some(Err(error)) => Err(format!("--parent {parent}: {error}")),
        Some(Ok(false)) | None => Err(format!("--parent {parent}: this is not the process that has started this one")),
    }
}

/// Each segment holds three files open, and shells allow 1024 unless more are asked for, as a JVM does.
fn allow_many_files() {
    let maximum = getrlimit(Resource::Nofile).maximum;
    // Where that is refused, the error of the first file too many says so.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
}

/// The core knows directories apart by their full names, which are also what tools are told.
fn name_in_full(config: &mut ServerConfig) -> io::Result<()> {
    for path in config.log_dirs.iter_mut().chain([&mut config.metadata_log_dir]) {
        *path = std::path::absolute(&path)?.display().to_string();
    }
    Ok(())
}

/// Without the directory of the metadata log there is no broker. Any other may have failed: the node will see that, and go
/// on without it.
fn open_disk(config: &ServerConfig) -> Result<FileDisk, DiskError> {
    let mut disk = FileDisk::open(Path::new(&config.metadata_log_dir))?;
    for path in config.log_dirs.iter().filter(|path| **path != config.metadata_log_dir) {
        if let Err(error @ DiskError::Locked { .. }) = disk.hold(Path::new(path)) {
            return Err(error);
        }
    }
    Ok(disk)
}

fn flush_on_file(server: &Server<FileDisk>, file: FileId) -> FlushJob {
    let shared = server.disk().shared(file);
    Box::new(move || shared?.flush())
}

fn serve<N: Node + 'static>(node: N, flusher: Flusher<N>, routes: Routes, promise: Promise) -> Outcome {
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return Outcome::Failed(format!("cannot start: {error}")),
    };
    let (orders, receiver) = mpsc::unbounded_channel();
    let end: io::Result<End> = runtime.block_on(async {
        // Until the first signal is waited for, it would end the process at once.
        let signals = Signals::install()?;
        tokio::spawn(signals.handle_command(orders.clone()));
        let (serving, served) = oneshot::channel();
        let (leads, leader) = watch::channel(None);
        tokio::spawn(promise.keep(served, leader, orders));
        let report = Box::new(until_serving(serving, leads));
        Ok(shell::drive(Parts { node, flusher, clock: Clock::starting_now(), routes, report }, receiver).await)
    });
    // What still syncs must not delay the end: it is the kernel's by now.
    runtime.shutdown_background();
    match end {
        Ok(end) => outcome_of(end),
        Err(error) => Outcome::Failed(format!("cannot wait for signals: {}", error)),
    }
}

fn outcome_of(end: End) -> Outcome {
    match end {
        End::Exited { why: ExitReason::Shutdown, .. } => Outcome::Success,
        End::Exited { why: ExitReason::BadDirectory(text), .. } => Outcome::Failed(text),
        End::Exited { why: ExitReason::StorageFailed(text), .. } => Outcome::Failed(format!("storage failed: {text}")),
        End::ListenFailed { address: Address { host, port }, error } => Outcome::Failed(format!(
            "cannot listen on {host}:{port}: {}; choose another with --set listeners=PLAINTEXT://HOST:PORT (port 0: any \
             free one)",
            if error.kind() == io::ErrorKind::AddrInUse { "the port is in use".to_owned() } else { error.to_string() }
        )),
        End::Stopped => Outcome::Failed(String::new()),
    }
}

/// Hears the node's reports and tells who leads the controllers and, once, where the first listener is when the node serves.
fn until_serving(serving: oneshot::Sender<Address>, leads: watch::Sender<Option<i32>>) -> impl FnMut(Report) {
    let mut serving = Some(serving);
    let mut listening = BTreeMap::new();
    move |report| match report {
        Report::Listening { listener, address } => {
            listening.insert(listener, address);
        }
        Report::Note { note: Note::Serving { .. }, .. } => {
            if let (Some(serving), Some((_, address))) = (serving.take(), listening.pop_first()) {
                let _ = serving.send(address);
            }
        }
        Report::Note { note: Note::LogDirFailed { log_dir, error }, .. } => {
            eprintln!("steplog: the log directory {log_dir} has failed: {error}");
        }
        Report::Note { note: Note::StrayLog { directory }, .. } => {
            eprintln!("steplog: a log that is no replica of this broker is put aside as {directory}");
        }
        Report::Note { note: Note::InternalTopicNotCreated { topic, error, replication_factor_key }, .. } => {
            let advice = replication_factor_key.map(|key| format!(" Start more brokers, or lower {key}."));
            eprintln!(
                "steplog: no coordinator is available: cannot create {topic}. {error}{}",
                advice.unwrap_or_default()
            );
        }
        Report::Note { note: Note::CoordinatorLoadFailed { partition, error }, .. } => {
            eprintln!("steplog: cannot load the coordinator of {}-{}: {error}", partition.topic, partition.partition);
        }
        Report::Note { note: Note::QuorumLeader { leader, .. }, .. } => {
            leads.send_replace(leader);
        }
        Report::Note { .. } | Report::Reply(..) => {}
    }
}

/// The line `ready HOST:PORT`: what has to be done before it is said, and what may keep the node from it.
struct Promise {
    node_id: i32,
    /// As `controller.quorum.voters` has them.
    voters: String,
    topics: Vec<NewTopic>,
}

impl Promise {
    fn of(config: &ServerConfig, topics: Vec<NewTopic>) -> Promise {
        let voters = config.voters.iter().map(|(id, address)| format!("{id}@{}:{}", address.host, address.port));
        Promise { node_id: config.node_id, voters: voters.collect::<Vec<_>>().join(","), topics }
    }

    /// Creates the topics that were asked for, then says that the broker is ready.
    async fn keep(
        self,
        mut served: oneshot::Receiver<Address>,
        leader: watch::Receiver<Option<i32>>,
        orders: mpsc::UnboundedSender<Order>,
    ) {
        let served = match tokio::time::timeout(PATIENCE, &mut served).await {
            Ok(served) => served,
            Err(_) => {
                eprintln!("steplog: node {} does not serve yet: {}", self.node_id, self.obstacle(*leader.borrow()));
                served.await
            }
        };
        let Ok(address) = served else {
            return;
        };
        if !self.topics.is_empty()
            && let Err(text) = topics::create(format!("{}:{}", address.host, address.port), self.topics).await
        {
            eprintln!("steplog: --topic: {text}");
            let _ = orders.send(Order::Stop);
            return;
        }
        // Whoever started us may have closed the pipe; that ends nothing.
        let mut stdout = io::stdout();
        let _ = writeln!(stdout, "ready {}:{}", address.host, address.port);
        let _ = stdout.flush();
    }

    fn obstacle(&self, leader: Option<i32>) -> String {
        let Promise { node_id, voters, .. } = self;
        match leader {
            Some(leader) => format!(
                "the active controller, node {leader}, has not let it in; if it was killed, its old session has to run out \
                 (broker.session.timeout.ms); or is there another broker with node.id={node_id}?"
            ),
            None => format!(
                "it knows no active controller; most of controller.quorum.voters={voters} must run, with the same \
                 cluster.id in their meta.properties"
            ),
        }
    }
}

struct Signals {
    interrupt: Signal,
    terminate: Signal,
}

impl Signals {
    fn install() -> io::Result<Signals> {
        // A write past the file-size limit raises it; handled, the write fails like one to a full disk.
        drop(signal(SignalKind::from_raw(SIGXFSZ))?);
        Ok(Signals { interrupt: signal(SignalKind::interrupt())?, terminate: signal(SignalKind::terminate())? })
    }

    /// The first signal asks for a controlled shutdown, the second not to wait for the controller any longer, a third
    /// ends the process at once. An order fails only when there is nobody left to end.
    async fn handle_command(mut self, orders: mpsc::UnboundedSender<Order>) {
        let shutdown = || Order::Command(CallId(0), Command::Shutdown);
        self.next().await;
        let _ = orders.send(shutdown());
        if tokio::time::timeout(PATIENCE, self.next()).await.is_err() {
            eprintln!(
                "steplog: no controller has given this broker's partitions other leaders yet; another signal ends it"
            );
            self.next().await;
        }
        let _ = orders.send(shutdown());
        self.next().await;
        let _ = orders.send(Order::Stop);
    }

    async fn next(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }
}

/// POSIX leaves the numbers open, but this one is the same on Linux and the BSDs.
const SIGXFSZ: i32 = 25;
