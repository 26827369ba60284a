//! What runs in a process of an embedded cluster.

use super::gateway::Gateway;
use crate::disk::{DiskError, FileId};
use crate::experiment::Member;
use crate::node::{At, Effect, Input, Instant, Node};
use crate::sim::{DiskLoss, Machine};

#[derive(Clone)]
pub(super) enum Process {
    Member(Member),
    Gateway(Gateway),
}

impl Node for Process {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match self {
            Process::Member(member) => member.handle(at, input, out),
            Process::Gateway(gateway) => gateway.handle(at, input, out),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match self {
            Process::Member(member) => member.next_timeout(),
            Process::Gateway(_) => None,
        }
    }
}

/// The gateway starts once and has no disk.
impl Machine for Process {
    fn boot(&mut self, seed: u64) {
        if let Process::Member(member) = self {
            member.boot(seed);
        }
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        if let Process::Member(member) = self { member.flush(file) } else { Ok(()) }
    }

    fn lose(&mut self, loss: DiskLoss) {
        if let Process::Member(member) = self {
            member.lose(loss);
        }
    }
}
