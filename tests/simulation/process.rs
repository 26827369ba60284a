//! The processes of the simulated clusters that the tests of clients and tools build.

use steplog::client::Client;
use steplog::disk::{DiskError, FileId};
use steplog::internals::experiment::Member;
use steplog::internals::sim::{DiskLoss, Machine};
use steplog::internals::tools::Tool;
use steplog::node::{At, Effect, Input, Instant, Node};

pub const FRAGILE: &str = "fragile";

#[derive(Clone)]
pub enum Process {
    Server(Member),
    Client(Client),
    /// Receives [`FRAGILE`] with one bit flipped.
    CorruptingClient(Client),
    Tool(Tool),
}

impl Node for Process {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match self {
            Process::Server(server) => server.handle(at, input, out),
            Process::Client(client) => client.handle(at, input, out),
            Process::CorruptingClient(client) => client.handle(at, corrupted(input), out),
            Process::Tool(tool) => tool.handle(at, input, out),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match self {
            Process::Server(server) => server.next_timeout(),
            Process::Client(client) | Process::CorruptingClient(client) => client.next_timeout(),
            Process::Tool(tool) => tool.next_timeout(),
        }
    }
}

fn corrupted(input: Input) -> Input {
    let Input::Bytes { conn, bytes } = input else { return input };
    let mut bytes = bytes.to_vec();
    if let Some(at) = bytes
        .windows(FRAGILE.len())
        .position(|window| window == FRAGILE.as_bytes())
    {
        bytes[at] ^= 1;
    }
    Input::Bytes { conn, bytes: bytes.into() }
}

impl Machine for Process {
    fn boot(&mut self, seed: u64) {
        if let Process::Server(server) = self {
            server.boot(seed);
        }
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        if let Process::Server(server) = self { server.flush(file) } else { Ok(()) }
    }

    fn lose(&mut self, _: DiskLoss) {
        unreachable!("these tests lose no disk");
    }
}
