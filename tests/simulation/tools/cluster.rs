//! A simulated cluster on 127.0.0.1 that runs command lines. Node `i` listens where tests/oracle/kafka puts it.

use std::collections::BTreeMap;

use steplog::client::{Client, ProducerConfig};
use steplog::config::ServerConfig;
use steplog::disk::MemoryDisk;
use steplog::internals::experiment::Member;
use steplog::internals::node::{ConsoleInput, ConsoleOutput};
use steplog::internals::sim::{Fault, ProcessId, ProcessSpec, World, WorldSetup};
use steplog::internals::tools::{Environment, Tool, ToolKind};
use steplog::node::*;
use steplog::server::Server;
use steplog::sim::NoTrace;

use crate::process::Process;

pub const BOOTSTRAP: &str = "127.0.0.1:28092";
/// The settings with which the share session was recorded.
pub const SHARE_CONFIG: &[(&str, &str)] = &[
    ("share.coordinator.state.topic.num.partitions", "1"),
    ("share.coordinator.state.topic.replication.factor", "1"),
    ("share.coordinator.state.topic.min.isr", "1"),
    ("group.share.min.heartbeat.interval.ms", "500"),
    ("group.share.heartbeat.interval.ms", "500"),
];
const STDIN: &str = "/dev/stdin";

#[derive(Debug, Clone, Default, PartialEq, serde::Deserialize)]
pub struct Output {
    pub stdout: String,
    pub stderr: String,
    pub exit: Option<i32>,
}

#[derive(Clone)]
pub struct Cluster {
    world: World<Process>,
    pub brokers: Vec<ProcessId>,
    pub environment: Environment,
    outputs: BTreeMap<ProcessId, Output>,
}

impl Cluster {
    pub fn new(nodes: u16) -> Cluster {
        Cluster::with_config(nodes, &[])
    }

    pub fn with_config(nodes: u16, config: &[(&str, &str)]) -> Cluster {
        Cluster::with_log_dirs(nodes, config, |_| "/tmp/kafka-logs".to_owned())
    }

    /// `log_dirs` gives each node's `log.dirs`.
    pub fn with_log_dirs(nodes: u16, config: &[(&str, &str)], log_dirs: fn(u16) -> String) -> Cluster {
        let world = World::new(WorldSetup::seeded(1));
        let mut cluster =
            Cluster { world, brokers: Vec::new(), environment: Environment::new(0), outputs: BTreeMap::new() };
        let controller = |id| format!("127.0.0.1:{}", 28592 + 10 * id);
        let voters: Vec<String> = (1..=nodes).map(|id| format!("{id}@{}", controller(id))).collect();
        for id in 1..=nodes {
            let mut properties = keys(&[
                ("node.id", &id.to_string()),
                ("log.dirs", &log_dirs(id)),
                ("process.roles", "broker,controller"),
                ("listeners", &format!("PLAINTEXT://127.0.0.1:{},CONTROLLER://{}", 28082 + 10 * id, controller(id))),
                ("controller.listener.names", "CONTROLLER"),
                ("controller.quorum.voters", &voters.join(",")),
                ("group.initial.rebalance.delay.ms", "0"),
                ("offsets.topic.num.partitions", "1"),
                ("offsets.topic.replication.factor", &nodes.to_string()),
                ("transaction.state.log.num.partitions", "1"),
                ("transaction.state.log.replication.factor", &nodes.to_string()),
                ("transaction.state.log.min.isr", "1"),
            ]);
            properties.extend(keys(config));
            let server = Server::new(ServerConfig::from_properties(&properties).unwrap(), MemoryDisk::new(), 0);
            let broker = cluster.spawn(Process::Server(Member::Server(Box::new(server))));
            cluster.brokers.push(broker);
        }
        cluster.sleep(if nodes > 1 { 8000 } else { 1000 });
        cluster
    }

    fn spawn(&mut self, process: Process) -> ProcessId {
        let name = format!("process-{}", self.world.process_ids().count());
        let process = self
            .world
            .add(ProcessSpec { host: "127.0.0.1".into(), ..ProcessSpec::named(&name) }, process);
        self.fault(Fault::Start { process, boot: Duration::ZERO });
        process
    }

    pub fn fault(&mut self, fault: Fault) {
        self.world.fault(self.world.now(), fault, None);
        self.sleep(1);
    }

    fn step(&mut self, limit: Instant) -> bool {
        assert!(self.world.next_ordinal() < 200_000, "a process is spinning");
        let Some(stepped) = self.world.step_until(limit, &mut NoTrace) else { return false };
        for (process, _, reply) in stepped.replies {
            let output = self.outputs.entry(process).or_default();
            assert_eq!(output.exit, None, "{reply:?} after the exit");
            match reply {
                Reply::Console(ConsoleOutput::Stdout(bytes)) => output.stdout += std::str::from_utf8(&bytes).unwrap(),
                Reply::Console(ConsoleOutput::Stderr(bytes)) => output.stderr += std::str::from_utf8(&bytes).unwrap(),
                Reply::Console(ConsoleOutput::Exit(code)) => output.exit = Some(code),
                Reply::Failed(exception) | Reply::Threw(exception) => panic!("{exception}"),
                _ => {}
            }
        }
        true
    }

    pub fn sleep(&mut self, ms: u64) {
        let limit = self.world.now() + Duration::from_ms(ms);
        self.world.wake(limit, 0, None);
        while self.step(limit) {}
    }

    /// `localhost:9092` stands for node 1.
    pub fn start(&mut self, line: &str) -> ProcessId {
        let line = line.replace("localhost:9092", BOOTSTRAP);
        let (input, command) = match line.split_once(" | ") {
            Some((source, command)) => (Some(printed_by(source)), command),
            None => (None, line.as_str()),
        };
        let mut args = shlex::split(command).unwrap_or_else(|| panic!("not a command: {line}"));
        let kind = ToolKind::from_name(&args.remove(0)).unwrap_or_else(|| panic!("not a tool: {line}"));
        self.environment.seed += 1;
        let mut environment = self.environment.clone();
        if let Some(lines) = &input
            && kind.files(&args).iter().any(|(_, path)| path == STDIN)
        {
            environment
                .text_files
                .insert(STDIN.to_owned(), lines.join("\n") + "\n");
        }
        let tool = self.spawn(Process::Tool(Tool::new(kind, &args, environment)));
        if let Some(lines) = input {
            lines
                .into_iter()
                .for_each(|line| self.input(tool, ConsoleInput::Line(line.into())));
            self.input(tool, ConsoleInput::EndOfInput);
        }
        tool
    }

    pub fn input(&mut self, tool: ProcessId, input: ConsoleInput) {
        self.world
            .command(self.world.now(), tool, CallId(0), Command::Console(input), None);
    }

    pub fn prompt(&self, tool: ProcessId) -> &'static str {
        let Some(Process::Tool(tool)) = self.world.machine(tool) else { panic!("not a tool") };
        tool.prompt()
    }

    /// The output so far.
    pub fn output(&self, tool: ProcessId) -> Output {
        self.outputs.get(&tool).cloned().unwrap_or_default()
    }

    pub fn wait(&mut self, tool: ProcessId) -> Output {
        let limit = self.world.now() + Duration::from_ms(130_000);
        while self.outputs.get(&tool).is_none_or(|output| output.exit.is_none()) {
            assert!(self.step(limit), "the tool did not exit: {:?}", self.output(tool));
        }
        // Starting a real process takes longer than this.
        self.sleep(20);
        self.output(tool)
    }

    pub fn interrupt(&mut self, tool: ProcessId) -> Output {
        self.input(tool, ConsoleInput::Interrupt);
        self.wait(tool)
    }

    pub fn run(&mut self, line: &str) -> Output {
        let tool = self.start(line);
        self.wait(tool)
    }

    /// Sends the id as a value to partition 0. `end` is `commit`, `abort` or `open`.
    pub fn transaction(&mut self, id: &str, topic: &str, end: &str) {
        let config =
            keys(&[("bootstrap.servers", BOOTSTRAP), ("transactional.id", id), ("transaction.timeout.ms", "600000")]);
        let producer = Client::producer(id, ProducerConfig::parse(&config).unwrap(), Default::default(), 1);
        let producer = self.spawn(Process::Client(producer));
        let record = ProducerRecord {
            topic: topic.into(),
            partition: Some(0),
            value: Some(id.to_owned().into()),
            ..Default::default()
        };
        let mut commands = Vec::from([TransactionCommand::Init, TransactionCommand::Begin].map(Command::Transaction));
        commands.push(Command::Send(record));
        match end {
            "commit" => commands.push(Command::Transaction(TransactionCommand::Commit)),
            "abort" => commands.push(Command::Transaction(TransactionCommand::Abort)),
            _ => {}
        }
        for (call, command) in (0..).zip(commands) {
            self.world
                .command(self.world.now(), producer, CallId(call), command, None);
            self.sleep(1000);
        }
    }
}

fn keys(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
    pairs
        .iter()
        .map(|(key, value)| (key.to_string(), value.to_string()))
        .collect()
}

/// The lines that `echo TEXT` or `printf TEXT` prints.
fn printed_by(command: &str) -> Vec<String> {
    let words = shlex::split(command).unwrap();
    let text = match words.as_slice() {
        [name, text] if name == "echo" => format!("{text}\n"),
        [name, text] if name == "printf" => text.replace(r"\n", "\n").replace(r"\t", "\t"),
        _ => panic!("neither echo nor printf with one argument: {command}"),
    };
    text.lines().map(str::to_owned).collect()
}
