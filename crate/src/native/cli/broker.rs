//! `steplog broker`: one node from a Kafka `server.properties`, until a signal stops it.
//!
//! stdout gets one line, `ready HOST:PORT`, once clients are served. The log goes to stderr.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tracing::{info, warn};

use super::{Outcome, memory_limit, topics};
use crate::basics::spelling::did_you_mean;
use crate::kafka::metadata::SUPPORTED_FEATURES;
use crate::kafka::server::Server;
use crate::native::file_disk::WriteBuffer;
use crate::native::logging::{self, LoggedServer, SERVER};
use crate::native::nodes::choose_port;
use crate::native::os::{self, StopSignals};
use crate::native::power_cut::FlushLog;
use crate::native::quorum_discovery::{Discovery, discover_quorum};
use crate::native::server_disk::{flush_on_file, open_disk};
use crate::native::server_settings::{DynamicLimits, Sources, advertise_chosen_ports, is_wildcard, shell_limits};
use crate::native::shell::{self, Clock, End, Flusher, Order, Parts, Report, Routes};
use crate::presentation::commands::input_kind::InputKind;
use crate::protocol::config::{BROKER_KEYS, Listener, ServerConfig, properties};
use crate::protocol::disk::{Disk, DiskError, MemoryDisk};
use crate::protocol::node::{Address, CallId, Command, ExitReason, NewTopic, Note};

/// A controlled shutdown that takes longer than this is explained in the log.
const SLOW_SHUTDOWN: Duration = Duration::from_secs(10);

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    file: Option<PathBuf>,
    #[arg(long = "set")]
    set: Vec<String>,
    #[arg(long = "override")]
    overrides: Vec<String>,
    #[arg(long)]
    from_env: bool,
    #[arg(long)]
    memory: bool,
    #[command(flatten)]
    memory_limit: memory_limit::Options,
    #[arg(long = "topic", value_parser = topics::parse)]
    topics: Vec<NewTopic>,
    #[arg(long = "feature", value_parser = parse_feature)]
    features: Vec<(String, i16)>,
    #[arg(long, value_parser = clap::builder::NonEmptyStringValueParser::new())]
    cluster_id: Option<String>,
    #[command(flatten)]
    log: logging::Options,
    /// Connect to the second address, a proxy, in place of the first.
    #[arg(long = "route", value_name = "HOST:PORT=HOST:PORT", value_parser = parse_route, hide = true)]
    routes: Vec<(Address, Address)>,
    /// Record flushes in this file, so that a power cut can be emulated.
    #[arg(long = "flushes", value_name = "FILE", hide = true)]
    flushes: Option<PathBuf>,
    #[arg(long)]
    parent: Option<i32>,
    /// Always rejected, with the setting to use instead.
    #[arg(long, hide = true)]
    port: Option<u16>,
}

fn parse_feature(text: &str) -> Result<(String, i16), String> {
    let (name, level) = text.split_once('=').ok_or("expected NAME=LEVEL")?;
    let Some(feature) = SUPPORTED_FEATURES.iter().find(|feature| feature.name == name) else {
        return Err(format!(
            "unknown feature {name}{}",
            did_you_mean(name, SUPPORTED_FEATURES.map(|feature| feature.name))
        ));
    };

    let supported = feature.min..=feature.max;
    match level.parse() {
        Ok(level) if supported.contains(&level) => Ok((name.to_owned(), level)),
        _ => Err(format!("the level of {name} must be from {} to {}", feature.min, feature.max)),
    }
}

fn parse_route(text: &str) -> Result<(Address, Address), String> {
    let (from, to) = text.split_once('=').ok_or("expected HOST:PORT=HOST:PORT")?;
    let parse = |address| Address::parse(address).map_err(|why| why.to_string());
    Ok((parse(from)?, parse(to)?))
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    arguments.log.install();
    let mut config = configure(&arguments).map_err(Outcome::Wrong)?;
    if let Some(parent) = arguments.parent {
        exit_with_parent(parent).map_err(Outcome::Failed)?;
    }
    os::raise_open_file_limit();
    make_paths_absolute(&mut config).map_err(|error| Outcome::failed("cannot resolve log.dirs", error))?;

    // A broker registers its ports before it listens on them, so a port 0 is replaced by a free port now.
    let listeners = config.listeners.iter_mut().chain(&mut config.controller_listeners);
    let _reservations: Vec<_> = listeners.map(|listener| choose_port(&mut listener.address)).collect();
    advertise_chosen_ports(&mut config);

    let _span = logging::enter_node(config.node_id);
    if config.voters.is_empty() {
        match discover_quorum(&mut config).map_err(Outcome::Failed)? {
            Discovery::Found => {}
            Discovery::Interrupted => return Ok(()),
        }
    }

    let routes: Routes = arguments.routes.into_iter().collect();
    let seed = super::random_seed();
    if arguments.memory {
        log_start(&config, arguments.memory);
        let server = Server::new(config, MemoryDisk::new(), seed);
        let flusher = shell::no_flusher();
        let write_buffer = None;
        return serve(server, flusher, Server::apply_memory_limit, write_buffer, routes, arguments.topics);
    }

    let mut disk = open_disk(&config).map_err(|error| match error {
        DiskError::Locked { path } => Outcome::Failed(format!(
            "another process is using {path}. Stop it, or choose another directory with --set log.dirs=DIR."
        )),
        error => Outcome::failed(&format!("cannot use log.dirs={}", config.metadata_log_dir), error),
    })?;
    if let Some(file) = arguments.flushes {
        let failed = |error| Outcome::failed(&format!("cannot use {}", file.display()), error);
        disk = disk.with_flush_log(FlushLog::open(&file).map_err(failed)?);
    }

    log_start(&config, arguments.memory);
    let write_buffer = Some(disk.buffer_appends());
    // Only a disk in memory has a limit that follows the dynamic configuration.
    let configure_disk = |_: &mut Server<_>| {};
    serve(
        Server::new(config, disk, seed),
        Box::new(flush_on_file),
        configure_disk,
        write_buffer,
        routes,
        arguments.topics,
    )
}

/// Whether a file is a broker's configuration, whatever its extension is.
fn begins_with_broker_key(file: &Path) -> bool {
    let text = std::fs::read_to_string(file).unwrap_or_default();
    let properties = properties::parse(&text).unwrap_or_default();
    properties
        .first()
        .is_some_and(|first| BROKER_KEYS.find(&first.key).is_some())
}

fn configure(arguments: &Arguments) -> Result<ServerConfig, String> {
    if let Some(port) = arguments.port {
        return Err(format!("broker has no --port option. Use --set listeners=PLAINTEXT://127.0.0.1:{port}"));
    }
    // Almost any text is a valid properties file, so the broker would start with the defaults.
    if let Some(file) = &arguments.file
        && !begins_with_broker_key(file)
    {
        InputKind::Properties
            .check(&file.to_string_lossy())
            .map_err(|error| error.to_string())?;
    }

    let environment = if arguments.from_env { sorted_environment() } else { Vec::new() };
    let mut set = arguments.set.clone();
    set.extend(arguments.memory_limit.setting());
    let sources = Sources {
        file: arguments.file.as_deref(),
        environment: &environment,
        overrides: &arguments.overrides,
        set: &set,
    };
    let (mut config, unknown) = sources.load().map_err(|error| error.to_string())?;

    // A parent that starts several nodes warns once for all of them.
    if arguments.parent.is_none() {
        logging::warn_about_ignored_keys(&config, &unknown);
    }

    config.features.extend(arguments.features.iter().cloned());
    config.cluster_id = arguments.cluster_id.clone().or(config.cluster_id);
    Ok(config)
}

fn sorted_environment() -> Vec<(String, String)> {
    let mut variables: Vec<(String, String)> = std::env::vars_os()
        .map(|(name, value)| (name.to_string_lossy().into(), value.to_string_lossy().into()))
        .collect();
    variables.sort();
    variables
}

fn log_start(config: &ServerConfig, is_in_memory: bool) {
    let join = |listeners: &[Listener]| {
        let entries: Vec<_> = listeners
            .iter()
            .map(|Listener { name, address }| format!("{name}://{address}"))
            .collect();
        (!entries.is_empty()).then(|| entries.join(","))
    };
    info!(
        target: SERVER,
        version = env!("CARGO_PKG_VERSION"),
        roles = config.value("process.roles"),
        listeners = join(&config.listeners),
        advertised = join(&config.advertised_listeners),
        "Starting"
    );

    if is_in_memory {
        info!(target: SERVER, "Keeping data in memory; it is lost on exit");
    } else {
        let metadata_log_dir = Some(&config.metadata_log_dir).filter(|path| !config.log_dirs.contains(path));
        info!(target: SERVER, log_dirs = config.log_dirs.join(","), metadata_log_dir, "Keeping data on disk");
    }
}

/// Makes this process exit when the process `parent` does. Fails if that is not the parent of this process.
fn exit_with_parent(parent: i32) -> Result<(), String> {
    match u32::try_from(parent).ok().map(os::exit_with_parent) {
        Some(Ok(true)) => Ok(()),
        Some(Err(error)) => Err(format!("--parent {parent}: {error}")),
        Some(Ok(false)) | None => Err(format!("--parent {parent}: this is not the id of the parent process")),
    }
}

/// The server identifies directories by path, and reports these paths to tools.
fn make_paths_absolute(config: &mut ServerConfig) -> io::Result<()> {
    for path in config.log_dirs.iter_mut().chain([&mut config.metadata_log_dir]) {
        *path = std::path::absolute(&path)?.display().to_string();
    }
    Ok(())
}

/// Runs the node until it stops. `configure_disk` is called whenever the dynamic configuration may have changed.
fn serve<D: Disk + 'static>(
    server: Server<D>,
    flusher: Flusher<LoggedServer<D>>,
    configure_disk: fn(&mut Server<D>),
    write_buffer: Option<Arc<WriteBuffer>>,
    routes: Routes,
    topics: Vec<NewTopic>,
) -> Result<(), Outcome> {
    let runtime = super::runtime().map_err(|error| Outcome::failed("cannot start the runtime", error))?;
    let mut dynamic = DynamicLimits::default();
    let limits = shell_limits(
        server.config(),
        Box::new(move |node: &mut LoggedServer<D>, limits| {
            configure_disk(&mut node.server);
            dynamic.update(node.server.configs(), limits);
        }),
    );

    let (orders, receiver) = mpsc::unbounded_channel();
    let end: Result<End, String> = runtime.block_on(async {
        let signals = os::survive_file_size_limit()
            .and_then(|()| StopSignals::install())
            .map_err(|error| format!("cannot install signal handlers: {error}"))?;
        tokio::spawn(shut_down_on(signals, orders));

        let (address_sender, address_receiver) = oneshot::channel();
        let report = Box::new(report_serving(address_sender));
        let parts = Parts { node: LoggedServer::new(server), flusher, clock: Clock::starting_now(), routes, report };
        tokio::select! {
            end = shell::drive_with_limits(Some(limits), write_buffer, parts, receiver) => Ok(end),
            Err(message) = announce_ready(address_receiver, topics) => Err(message),
        }
    });

    // A running fsync must not delay the exit: the kernel finishes it.
    runtime.shutdown_background();
    check_end(end.map_err(Outcome::Failed)?).map_err(Outcome::Failed)
}

fn check_end(end: End) -> Result<(), String> {
    match end {
        End::Exited(ExitReason::Shutdown) => {
            info!(target: SERVER, "Shutdown complete");
            Ok(())
        }
        End::Exited(ExitReason::BadDirectory(text)) => Err(text),
        End::Exited(ExitReason::StorageFailed(text)) => Err(format!("storage failed: {text}")),
        End::ListenFailed { address, error } => Err(format!(
            "cannot listen on {address}: {}. Choose another address with --set listeners=PLAINTEXT://HOST:PORT; port 0 \
             picks a free port.",
            if error.kind() == io::ErrorKind::AddrInUse { "the port is in use".to_owned() } else { error.to_string() }
        )),
        // The user's third signal has forced the exit. That is a failure, but needs no message.
        End::Stopped => Err(String::new()),
    }
}

/// Sends the address of the first listener once the node serves.
fn report_serving(serving: oneshot::Sender<Address>) -> impl FnMut(Report) {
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
        Report::Note { .. } | Report::Reply(..) => {}
    }
}

/// Creates the requested topics, then prints an address that a client on this machine can bootstrap from.
async fn announce_ready(serving_address: oneshot::Receiver<Address>, topics: Vec<NewTopic>) -> Result<(), String> {
    let Ok(mut address) = serving_address.await else { return Ok(()) };
    if is_wildcard(&address) {
        "localhost".clone_into(&mut address.host);
    }

    if !topics.is_empty() {
        topics::create(address.to_string(), Routes::default(), topics)
            .await
            .map_err(|message| format!("--topic: {message}"))?;
    }

    info!(target: SERVER, %address, "Ready");
    // On a terminal, `ready` then comes after the startup log.
    let _ = tokio::task::spawn_blocking(logging::flush).await;
    // A closed pipe is no reason to stop.
    let mut stdout = io::stdout();
    let _ = writeln!(stdout, "ready {address}").and_then(|()| stdout.flush());
    Ok(())
}

/// The first signal starts a controlled shutdown, the second stops waiting for the controller, and the third exits at once.
async fn shut_down_on(mut signals: StopSignals, orders: mpsc::UnboundedSender<Order>) {
    // Sending fails only if the node has already stopped.
    let shut_down = || {
        let _ = orders.send(Order::Command(CallId(0), Command::Shutdown));
    };

    let signal = signals.next().await.name;
    info!(target: SERVER, signal, "Shutting down");
    shut_down();

    if tokio::time::timeout(SLOW_SHUTDOWN, signals.next()).await.is_err() {
        warn!(target: SERVER, "Still waiting for a controller to move partition leadership. Signal again to skip this");
        signals.next().await;
    }

    shut_down();
    signals.next().await;
    let _ = orders.send(Order::Stop);
}
