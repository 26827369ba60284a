//! The part of the export for the Java programs that the reader has run. In the file, each start of a program becomes a
//! separate client with `start_at` and `stop_at`.

use super::{Export, free_name};
use crate::java::Source;
use crate::protocol::node::Duration;
use crate::simulator::experiment::ClientCommand;
use crate::simulator::script::Client;
use crate::simulator::script::program::JavaProgram;

/// One start of a program.
pub(super) struct JavaStart {
    /// The program's name in the run. The client in the file may have another.
    name: String,
    client: Client,
    program: JavaProgram,
}

impl Export<'_> {
    /// Adds a start of a program, and stops its previous one. The error describes what the file cannot express.
    pub(super) fn run_java(&mut self, at: Duration, name: &str, files: Vec<Source>) -> Result<(), String> {
        let description = || format!("run {name} again");
        // A file cannot replace one of its own programs during the run.
        if self.experiment.client(name).is_some() {
            return Err(description());
        }

        self.stop_java(at, Some(name));
        let is_taken = |new: &str| {
            let is_earlier_start = self.java.iter().any(|start| start.client.name == new);
            let is_other_client = new != name && self.lab.experiment().client(new).is_some();
            is_earlier_start || is_other_client
        };
        let client = Client::for_java(&free_name(name, is_taken), &files).map_err(|_| description())?;

        self.java.push(JavaStart {
            name: name.to_owned(),
            client,
            program: JavaProgram { start_at: at, ..JavaProgram::new(files) },
        });
        Ok(())
    }

    /// The name of the Java program that has this client.
    pub(super) fn java_owner(&self, client: &str) -> Option<String> {
        let clients = &self.lab.experiment().clients;
        let programs = self.lab.programs();
        let owner = programs.owner_of(clients.iter().position(|known| known.name == client)?);
        programs
            .is_started_by_program(owner)
            .then(|| clients[owner].name.clone())
    }

    /// Adds a restart, a close or a crash of a program. The error describes what the file cannot express.
    pub(super) fn command_java(&mut self, at: Duration, name: &str, command: ClientCommand) -> Result<(), String> {
        let last = self
            .java
            .iter()
            .rfind(|start| start.name == name)
            .ok_or(format!("{} {name}", command.name()))?;

        if command == ClientCommand::Restart {
            return self.run_java(at, name, last.program.files.clone());
        }

        // A file can stop a program only with Ctrl-C. So a crash is exported as that, and is also reported as an error.
        self.stop_java(at, Some(name));
        if command == ClientCommand::Crash { Err(format!("crash {name}, which gets Ctrl-C instead")) } else { Ok(()) }
    }

    /// Sets `stop_at` on the running starts of the program with this name, or of every program.
    fn stop_java(&mut self, at: Duration, name: Option<&str>) {
        for start in &mut self.java {
            if name.is_none_or(|name| start.name == name) {
                let earliest = start.program.start_at + Duration::from_us(1);
                start.program.stop_at.get_or_insert(at.max(earliest));
            }
        }
    }

    /// Stops the programs that still run at `end`, and adds all starts to the experiment.
    pub(super) fn add_java(&mut self, end: Duration) {
        self.stop_java(end, None);
        for JavaStart { client, program, .. } in self.java.drain(..) {
            self.experiment.programs.push(program.into_program(&client.name));
            self.experiment.clients.push(client);
        }
    }
}
