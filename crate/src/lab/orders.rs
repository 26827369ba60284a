//! Delivers the programs' commands to the simulated clients, and kills and restarts those clients.

use super::{Lab, PROGRAMS};
use crate::experiment::{Client, Member};
use crate::node::{Causes, Command, Duration, EventId};
use crate::runner::Order;
use crate::sim::{self, ProcessId};

impl Lab {
    /// Submits commands. One from a program line waits for the event of that line, which becomes its cause.
    pub(super) fn submit(&mut self, orders: Vec<Order>, event: EventId) {
        for order in orders {
            match order.line {
                Some(line) => {
                    self.world.program_line(self.programs.owner_of(order.client) as u32, line, Some(event.into()));
                    self.awaiting_line.push_back(order);
                }
                None => self.deliver(order, event),
            }
        }
        if let Some(at) = self.programs.next_timeout()
            && self.wakes.first().is_none_or(|first| at < *first)
        {
            self.wakes.insert(at);
            self.world.wake(at, PROGRAMS, Some(Causes::from(event)));
        }
    }

    pub(super) fn deliver(&mut self, order: Order, event: EventId) {
        let Some(&process) = self.clients.get(order.client) else { return };
        let (now, because) = (self.world.now(), Some(event.into()));
        match order.command {
            Command::Crash => self.world.fault(now, sim::Fault::Kill(process), because),
            Command::Restart => {
                self.restarting.insert(order.client, order.call);
                self.world.fault(now, sim::Fault::Start { process, boot: Duration::ZERO }, because);
            }
            command => self.world.command(now, process, order.call, command, because),
        }
    }

    /// Gives a client that is about to boot again its current settings.
    pub(super) fn reconfigure(&mut self, process: ProcessId) {
        let Some(index) = self.restarting.keys().copied().find(|index| self.clients.get(*index) == Some(&process))
        else {
            return;
        };
        let Some(client) = self.experiment().clients.get(index) else { return };
        let client = Client { config: self.config_of(client), ..client.clone() };
        match Member::client(self.experiment(), &client) {
            Ok(member) => {
                self.programs.set_transactional(index, client.config.contains_key("transactional.id"));
                self.world.replace_machine(process, member);
            }
            // The reader's settings conflict with those of the `restart` statement.
            Err(error) => self.programs.fail(self.programs.owner_of(index), error.why),
        }
    }
}
