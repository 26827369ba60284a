//! `steplog cluster`: brokers and controllers as child processes, and commands that make them fail.
//!
//! stdout gets one line, `ready HOST:PORT,…`, once all of them serve, then one line for each command on stdin. The
//! nodes log to stderr, and always exit with this process.

mod commands;
mod layout;
mod leaders;
mod network;

use std::path::PathBuf;

use tokio::sync::mpsc;

use self::commands::{Event, Nodes};
use self::network::Network;
use super::{Outcome, memory_limit, print, topics};
use crate::lab::gateway::AddressOptions;
use crate::native::nodes::{ClientAccess, TemporaryDirectory, check_data_directory, topology};
use crate::native::os::{Signal, StopSignals};
use crate::native::{file_disk, logging, text};
use crate::presentation::commands::topic_option::USE_DEFAULT_REPLICATION_FACTOR;
use crate::protocol::disk::DiskError;
use crate::protocol::node::NewTopic;

/// When the cluster stops, nodes that have not exited within this time are killed.
const SHUTDOWN_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(30);

/// The default replication factor of `--topic`, as for Kafka's internal topics.
const REPLICAS: i16 = 3;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The number of brokers. Their ids start at 1.
    #[arg(value_name = "N", value_parser = clap::value_parser!(u16).range(1..=99))]
    brokers: u16,
    /// Run this many dedicated controllers, with ids from 100 [default: every broker is also a controller]
    #[arg(long, value_name = "M", value_parser = clap::value_parser!(u16).range(1..=99))]
    controllers: Option<u16>,
    /// Set a configuration key on every node.
    #[arg(long = "set", visible_alias = "override", value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Keep all data in memory. A restarted node is empty.
    #[arg(long)]
    memory: bool,
    #[command(flatten)]
    memory_limit: memory_limit::Options,
    /// Create this topic if it does not exist. REPLICAS defaults to the number of brokers, at most 3.
    #[arg(long = "topic", value_name = topics::FORM, value_parser = topics::parse)]
    topics: Vec<NewTopic>,
    /// Keep each node's data and server.properties here across restarts [default: a temporary directory]
    #[arg(long, value_name = "DIR")]
    directory: Option<PathBuf>,
    /// Proxy traffic between nodes, which enables `cut` and `heal`. This reduces throughput.
    #[arg(long)]
    links: bool,
    /// Proxy the clients' requests, which enables `inject` and `requests`. This reduces throughput.
    #[arg(long)]
    intercept: bool,
    /// Use the short timeouts of `steplog::testing`, so that a failover takes 2 to 4 s instead of about 10.
    #[arg(long)]
    fast_failover: bool,
    /// The first broker's port. The other brokers and then the controllers use the next ones [default: free ports]
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// Accept clients on this IP address, or on all with 0.0.0.0. There is no authentication. Implies --intercept
    /// [default: 127.0.0.1]
    #[arg(long, value_name = "ADDRESS")]
    bind: Option<String>,
    /// The address that clients are told to use, with a proxy's first port or all its ports. Implies --intercept
    /// [default: the bound address]
    #[arg(long, value_name = "HOST[:PORT,…]")]
    advertise: Option<String>,
    /// Stop when standard input ends, as it does when the program that writes to it dies.
    #[arg(long)]
    until_eof: bool,
    #[command(flatten)]
    log: logging::Options,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    arguments.log.install();
    let runtime = super::runtime().map_err(|error| Outcome::failed("cannot start the runtime", error))?;
    let outcome = tokio::task::LocalSet::new().block_on(&runtime, start_and_run(arguments));
    // A topic that is still being created must not delay the end.
    runtime.shutdown_background();
    outcome
}

async fn start_and_run(arguments: Arguments) -> Result<(), Outcome> {
    let Arguments { brokers, controllers, memory, mut topics, directory, links, port, log, until_eof, .. } = arguments;

    // Only the proxy may listen on an address other than loopback, so `--bind` and `--advertise` imply `--intercept`.
    // Replication therefore never depends on the advertised addresses.
    let intercept = arguments.intercept || arguments.bind.is_some() || arguments.advertise.is_some();
    let addresses = AddressOptions { port, bind: arguments.bind, advertise: arguments.advertise };
    let addresses = addresses
        .check(brokers, ["--port", "--bind", "--advertise"])
        .map_err(Outcome::Wrong)?;

    // The last value of a key counts, so `--set` overrides `--fast-failover`.
    let mut set = Vec::new();
    if arguments.fast_failover {
        set.extend(
            topology::FAST_FAILOVER
                .iter()
                .map(|(key, value)| format!("{key}={value}")),
        );
    }
    set.extend(arguments.set);
    set.extend(arguments.memory_limit.setting());

    for topic in &mut topics {
        if topic.replication_factor == USE_DEFAULT_REPLICATION_FACTOR {
            topic.replication_factor = i16::try_from(brokers).unwrap_or(REPLICAS).min(REPLICAS);
        }
    }

    let mut signals =
        StopSignals::install().map_err(|error| Outcome::failed("cannot install signal handlers", error))?;
    let (directory, temporary) = data_directory(directory)?;
    let _lock = file_disk::lock(&directory).map_err(|error| match error {
        DiskError::Locked { path } => {
            Outcome::Failed(format!("another cluster is using {path}. Stop it, or choose another --directory."))
        }
        error => Outcome::Failed(format!("cannot use --directory {error}")),
    })?;

    let roles = topology::roles(brokers, controllers);
    let access = if intercept { ClientAccess::Proxied } else { ClientAccess::Direct };
    let ports = layout::ports(&roles, addresses, access)?;
    let properties = layout::write(&roles, &ports, &set, &directory)?;

    if let Some((_, first)) = properties.first_key_value() {
        logging::warn_about_ignored_keys(&first.config, &first.unknown_keys);
    }
    if temporary.is_some() && !memory {
        tracing::info!(target: logging::SERVER, "Using a temporary directory that is deleted on exit; --directory keeps the data");
    }

    let steplog =
        std::env::current_exe().map_err(|error| Outcome::failed("cannot find the steplog executable", error))?;
    let network = Network::start(&roles, ports, links, intercept).await?;
    let (mut nodes, mut events) = Nodes::new(&steplog, &roles, &properties, memory, log, network);

    let outcome = tokio::select! {
        result = run(&mut nodes, &mut events, topics, until_eof) => result.map_err(Outcome::Failed),
        _ = signals.next() => Ok(()),
    };
    stop_nodes(&mut nodes, &mut events, &mut signals).await;
    outcome
}

/// The directory for the nodes' data. Without `--directory` it is a temporary one, which is deleted when the returned
/// `TemporaryDirectory` is dropped.
fn data_directory(chosen: Option<PathBuf>) -> Result<(PathBuf, Option<TemporaryDirectory>), Outcome> {
    if let Some(directory) = chosen {
        check_data_directory(&directory)
            .map_err(|error| Outcome::Wrong(format!("{error}. Choose another --directory.")))?;
        return Ok((directory, None));
    }

    let temporary = TemporaryDirectory::create("cluster")
        .map_err(|error| Outcome::failed("cannot create a temporary directory", error))?;
    Ok((temporary.path().to_owned(), Some(temporary)))
}

/// Starts all nodes and handles commands. Returns if a node fails to start, or with `until_eof` when the input ends.
async fn run(
    nodes: &mut Nodes,
    events: &mut mpsc::UnboundedReceiver<Event>,
    topics: Vec<NewTopic>,
    until_eof: bool,
) -> Result<(), String> {
    nodes.start_all(events).await?;

    let bootstrap = nodes.bootstrap();
    if !topics.is_empty() {
        topics::create(bootstrap.clone(), nodes.network.ports.direct_routes(), topics)
            .await
            .map_err(|text| format!("--topic: {text}"))?;
    }
    print(&format!("ready {bootstrap}\n"));

    let mut lines = lines_of_stdin();
    let mut has_input = true;
    // Without `until_eof`, the cluster keeps running after its input has ended.
    while has_input || !until_eof {
        let responses: Vec<String> = tokio::select! {
            line = lines.recv(), if has_input => {
                has_input = line.is_some();
                line.and_then(|line| nodes.handle_command(&line)).into_iter().collect()
            }
            Some(event) = events.recv() => nodes.on_event(event),
        };
        for response in responses {
            print(&format!("{response}\n"));
        }
    }
    Ok(())
}

/// Shuts every node down cleanly. Kills the rest after a timeout or another signal.
async fn stop_nodes(nodes: &mut Nodes, events: &mut mpsc::UnboundedReceiver<Event>, signals: &mut StopSignals) {
    // A paused node cannot shut down.
    nodes.signal_all(Signal::Continue);

    let all_ended = async {
        // Dedicated controllers stop last, because a controlled shutdown needs them.
        nodes.signal_brokers(Signal::Terminate);
        let mut has_quorum = true;
        while nodes.any_broker_runs() {
            // Without a quorum no leadership can move. A second signal makes the brokers stop waiting for that.
            if has_quorum && !nodes.has_quorum() {
                has_quorum = false;
                nodes.signal_brokers(Signal::Interrupt);
            }
            if let Some(event) = events.recv().await {
                nodes.on_event(event);
            }
        }

        nodes.signal_all(Signal::Terminate);
        while nodes.any_runs()
            && let Some(event) = events.recv().await
        {
            nodes.on_event(event);
        }
    };

    tokio::select! {
        () = all_ended => {}
        _ = signals.next() => {}
        () = tokio::time::sleep(SHUTDOWN_TIMEOUT) => {}
    }
    nodes.signal_all(Signal::Kill);
}

/// Reads on a thread, because a read of stdin cannot be cancelled.
fn lines_of_stdin() -> mpsc::UnboundedReceiver<String> {
    let (sender, receiver) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        let mut lines = text::lines(std::io::stdin());
        while let Some(Ok(line)) = lines.next()
            && sender.send(String::from_utf8_lossy(&line).into_owned()).is_ok()
        {}
    });
    receiver
}
