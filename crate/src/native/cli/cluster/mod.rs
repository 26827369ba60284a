//! `steplog cluster`: brokers and controllers as child processes, and commands that make them fail.
//!
//! stdout gets one line, `ready HOST:PORT,…`, once all of them serve, then one for each command that came on stdin;
//! stderr what went wrong. However this process ends, its nodes end with it.

mod commands;
mod layout;

use std::io::BufRead;
use std::path::PathBuf;

use rustix::process::Signal;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;

use self::commands::{Happened, Nodes};
use super::{Outcome, broker, print, topics};
use crate::disk::DiskError;
use crate::native::file_disk;
use crate::native::nodes::TemporaryDirectory;
use crate::native::proxy::Proxies;
use crate::node::NewTopic;

/// Nodes that have not ended by then are killed.
const END_WITHIN: std::time::Duration = std::time::Duration::from_secs(30);

/// More replicas than this are rarely wanted, and Kafka's own topics have as many.
const REPLICAS: i16 = 3;

/// Run several nodes as processes of their own, until a signal ends them. Commands on stdin make them fail: `help` tells
/// which there are.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// How many brokers; their ids are 1, 2, ….
    #[arg(value_name = "N", value_parser = clap::value_parser!(u16).range(1..=99))]
    brokers: u16,
    /// So many controllers beside them, with the ids 100, 101, …. Without it every broker is a controller too.
    #[arg(long, value_name = "M", value_parser = clap::value_parser!(u16).range(1..=99))]
    controllers: Option<u16>,
    /// Set one key of every node's server.properties.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Keep everything in memory; a node that is killed comes back empty.
    #[arg(long)]
    memory: bool,
    /// Create this topic if it does not exist, with a replica on every broker, or on three if there are more.
    #[arg(long = "topic", value_name = topics::FORM, value_parser = topics::parse)]
    topics: Vec<NewTopic>,
    /// Where each node has its directory and its server.properties, to be started over again. Without it a temporary one.
    #[arg(long, value_name = "DIR")]
    directory: Option<PathBuf>,
    /// Lead what the nodes tell each other through this process, so that `cut 1 3` can silence two of them. It costs
    /// throughput.
    #[arg(long)]
    links: bool,
    /// The first broker's port; the others' follow, then the controllers'. Without it, or with 0, any free ones.
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
}

pub fn execute(arguments: Arguments) -> Outcome {
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return Outcome::Failed(format!("cannot start: {error}")),
    };
    let outcome = tokio::task::LocalSet::new().block_on(&runtime, start_and_run(arguments));
    // A topic that is still being created must not delay the end.
    runtime.shutdown_background();
    outcome
}

async fn start_and_run(arguments: Arguments) -> Outcome {
    let Arguments { brokers, controllers, set, memory, mut topics, directory, links, port } = arguments;
    for topic in topics.iter_mut().filter(|topic| topic.replication_factor == topics::DEFAULT_REPLICAS) {
        topic.replication_factor = i16::try_from(brokers).unwrap_or(REPLICAS).min(REPLICAS);
    }
    let temporary = match directory.is_none().then(|| TemporaryDirectory::create("cluster")).transpose() {
        Ok(temporary) => temporary,
        Err(error) => return Outcome::Failed(format!("cannot create a temporary directory: {error}")),
    };
    let directory = temporary.as_ref().map(|temporary| temporary.path().to_owned()).or(directory).unwrap_or_default();
    let _lock = match file_disk::lock(&directory) {
        Ok(lock) => lock,
        Err(DiskError::Locked { path }) => {
            return Outcome::Failed(format!("another cluster is using {path}; end it, or choose another --directory"));
        }
        Err(error) => return Outcome::Failed(format!("cannot use --directory {error}")),
    };
    let roles = layout::roles(brokers, controllers);
    // Kept as long as there are nodes.
    let ports = match layout::ports(&roles, port.filter(|port| *port != 0)) {
        Ok(ports) => ports,
        Err(outcome) => return outcome,
    };
    let properties = match layout::write(&roles, &ports, &set, &directory) {
        Ok(properties) => properties,
        Err(outcome) => return outcome,
    };
    if let Some((_, first)) = properties.first_key_value() {
        broker::tell_without_effect(&first.config);
    }
    let steplog = match std::env::current_exe() {
        Ok(steplog) => steplog,
        Err(error) => return Outcome::Failed(format!("cannot find the program itself: {error}")),
    };
    let mut signals = match until_signalled() {
        Ok(signals) => signals,
        Err(error) => return Outcome::Failed(format!("cannot wait for signals: {error}")),
    };
    let mut proxies = None;
    if links {
        match Proxies::between_nodes(&roles, |id, role| ports.address(id, role)).await {
            Ok(between) => proxies = Some(between),
            Err(error) => return Outcome::Failed(format!("cannot listen between the nodes: {error}")),
        }
    }
    let (mut nodes, mut happened) = Nodes::new(&steplog, &roles, &properties, memory, proxies);
    let outcome = tokio::select! {
        Err(text) = run(&mut nodes, &mut happened, topics) => Outcome::Failed(text),
        Some(()) = signals.recv() => Outcome::Success,
    };
    end(&mut nodes, &mut happened, &mut signals).await;
    outcome
}

/// Starts all nodes and obeys commands, for ever unless a node does not come up.
async fn run(
    nodes: &mut Nodes,
    happened: &mut mpsc::UnboundedReceiver<Happened>,
    topics: Vec<NewTopic>,
) -> Result<std::convert::Infallible, String> {
    nodes.start_all(happened).await?;
    let bootstrap = nodes.bootstrap();
    if !topics.is_empty() {
        topics::create(bootstrap.clone(), topics).await.map_err(|text| format!("--topic: {text}"))?;
    }
    print(&format!("ready {bootstrap}\n"));
    let mut lines = lines_of_stdin();
    loop {
        let answers = tokio::select! {
            Some(line) = lines.recv() => nodes.handle_command(&line).into_iter().collect(),
            Some(what) = happened.recv() => nodes.take(what),
        };
        answers.iter().for_each(|answer| print(&format!("{answer}\n")));
    }
}

/// Asks every node to end in order, and waits until they have, or somebody is out of patience.
async fn end(
    nodes: &mut Nodes,
    happened: &mut mpsc::UnboundedReceiver<Happened>,
    signals: &mut mpsc::UnboundedReceiver<()>,
) {
    nodes.signal_all(Signal::CONT);
    let all_ended = async {
        // Controllers of their own go last: a broker asks them whether it may go, and who takes its partitions.
        nodes.signal_brokers(Signal::TERM);
        let mut is_decided = true;
        while nodes.any_broker_runs() {
            // Who is left cannot give its leaderships away any more, and shall not wait until somebody decides that.
            if is_decided && !nodes.has_quorum() {
                is_decided = false;
                nodes.signal_brokers(Signal::INT);
            }
            if let Some(what) = happened.recv().await {
                nodes.take(what);
            }
        }
        nodes.signal_all(Signal::TERM);
        while nodes.any_runs()
            && let Some(what) = happened.recv().await
        {
            nodes.take(what);
        }
    };
    tokio::select! {
        () = all_ended => {}
        Some(()) = signals.recv() => {}
        () = tokio::time::sleep(END_WITHIN) => {}
    }
    nodes.signal_all(Signal::KILL);
}

/// A message for each signal that asks for the end.
fn until_signalled() -> std::io::Result<mpsc::UnboundedReceiver<()>> {
    let (sender, receiver) = mpsc::unbounded_channel();
    for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()] {
        let (mut signals, sender) = (signal(kind)?, sender.clone());
        tokio::task::spawn_local(async move { while signals.recv().await.is_some() && sender.send(()).is_ok() {} });
    }
    Ok(receiver)
}

/// On a thread of its own: reading stdin cannot be given up. Its end ends nothing.
fn lines_of_stdin() -> mpsc::UnboundedReceiver<String> {
    let (sender, receiver) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        let mut lines = std::io::stdin().lock().split(b'\n');
        while let Some(Ok(line)) = lines.next()
            && sender.send(String::from_utf8_lossy(&line).into_owned()).is_ok()
        {}
    });
    receiver
}
