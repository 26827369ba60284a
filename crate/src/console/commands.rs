//! The commands that the shell runs by itself, and its variables.

use super::Arguments;
use super::absent::INSTALLED;
use super::files::KAFKA_HOME;
use super::outcome::{Done, Outcome};
use crate::lab::Lab;
use crate::lab::checks::Check;
use crate::node::{Duration, EventId};
use crate::sh::{self, Field, check_length, is_name};
use crate::tools::command_line::{DUMP_LOG, HELP};

const VARIABLES_MAX: usize = 64;
const SLEEP_SECONDS_MAX: u64 = 3_600;

/// One command of a pipeline.
pub(super) struct Call<'a> {
    pub terminal: usize,
    pub event: EventId,
    /// The name after `docker exec`.
    pub container: Option<&'a str>,
    pub name: &'a str,
    /// The words from the program's name on.
    pub program: &'a [Field],
    pub args: &'a [String],
    /// All of standard input, unless that is the terminal.
    pub input: Option<&'a str>,
    pub prints_to_terminal: bool,
    /// Whether it ends the command line.
    pub is_last: bool,
}

impl Call<'_> {
    /// The program as it was written, and its arguments.
    pub fn split_program(&self) -> (String, Arguments) {
        let (program, args) = self.program.split_at(self.program.len() - self.args.len());
        (program.iter().map(|field| field.source.as_str()).collect::<Vec<_>>().join(" "), Arguments::of_fields(args))
    }

    pub fn operands(&self) -> Vec<&str> {
        self.args.iter().map(String::as_str).filter(|arg| !arg.starts_with('-')).collect()
    }
}

impl Lab {
    pub(super) fn run_command(&mut self, call: &Call<'_>) -> Done {
        let Call { name, args, terminal, .. } = *call;
        Ok(match name {
            "" | "true" | ":" | "rem" | "REM" | "::" | "@echo" => Outcome::default(),
            "false" => Outcome { status: 1, ..Outcome::default() },
            "help" => Outcome::remark(HELP).offer("kafka-topics.sh --bootstrap-server localhost:9092 --list"),
            "clear" | "cls" => {
                self.terminals[terminal].clear();
                Outcome::default()
            }
            "echo" => Outcome::text(sh::echo(args)),
            "printf" => Outcome::text(sh::printf(args)?),
            "seq" => Outcome::text(sh::seq(args)?),
            "hostname" => Outcome::text("localhost\n".to_owned()),
            "export" | "set" => {
                for (name, value) in args.iter().filter_map(|arg| arg.split_once('=')) {
                    self.set_variable(name, value)?;
                }
                Outcome::default()
            }
            "unset" => {
                args.iter().for_each(|name| drop(self.shell_mut().variables.remove(name)));
                Outcome::default()
            }
            "sleep" => Outcome { pause: Some(sleep_duration(args)?), ..Outcome::default() },
            "pwd" => Outcome::text(format!("{}\n", self.directory())),
            "cd" => self.change_directory(call),
            // A drive of Windows.
            _ if name.len() == 2 && name.ends_with(':') => Outcome::default(),
            "ls" | "ll" | "dir" => self.ls(call)?,
            "type" => self.read_files(terminal, call.container, name, args)?,
            "vi" | "vim" | "nano" | "notepad" | "gedit" | "code" => {
                self.edit_file(terminal, call.operands().first().ok_or("usage: `vi FILE`".to_owned())?)?
            }
            "cp" | "copy" | "mv" => self.copy_file(call)?,
            "rm" | "del" => self.remove_files(call)?,
            "mkdir" | "touch" => self.create_files(call)?,
            DUMP_LOG => self.dump_log(call)?,
            "docker" => self.docker(call)?,
            "ps" | "jps" => Outcome::text(self.list_processes(name == "ps")),
            "kill" => self.kill(call)?,
            "sh" | "bash" | "zsh" | "exit" => self.enter_container(call),
            "kafka-server-start" => self.start_server(call)?,
            "kafka-server-stop" => self.stop_server(call)?,
            "kafka-storage" => Outcome::remark(INSTALLED),
            "kafka-run-class" => {
                let class = args.first().ok_or("usage: `kafka-run-class CLASS [ARGUMENT]...`".to_owned())?;
                let error = Outcome::error(format!("Error: Could not find or load main class {class}"));
                error.hint("`help` lists the commands of this console").offer("help")
            }
            _ => self.absent_command(call),
        })
    }

    pub(super) fn variable(&self, name: &str) -> Option<String> {
        let predefined = match name {
            "KAFKA_HOME" | "HOME" => Some(KAFKA_HOME),
            "PWD" => Some(self.directory()),
            "PATH" => Some("/opt/kafka/bin"),
            "HOSTNAME" => Some("localhost"),
            _ => None,
        };
        self.shell.variables.get(name).map(|value| &**value).or(predefined).map(str::to_owned)
    }

    pub(super) fn set_variable(&mut self, name: &str, value: &str) -> Check {
        check_length(value.len())?;
        if !is_name(name) {
            return Err("a variable's name has only letters, digits and `_`".to_owned());
        }
        if self.shell.variables.len() == VARIABLES_MAX && !self.shell.variables.contains_key(name) {
            return Err(format!("the console is limited to {VARIABLES_MAX} variables: remove one with `unset`"));
        }
        self.shell_mut().variables.insert(name.to_owned(), value.into());
        Ok(())
    }
}

/// Seconds, with up to three decimals.
fn sleep_duration(args: &[String]) -> Check<Duration> {
    let seconds = args.first().map_or("", |seconds| seconds.trim_end_matches('s'));
    let (whole, fraction) = seconds.split_once('.').unwrap_or((seconds, ""));
    let ms = format!("{whole}{fraction:0<3}").parse::<u64>().ok();
    let ms = ms
        .filter(|ms| args.len() == 1 && !seconds.is_empty() && fraction.len() <= 3 && *ms <= SLEEP_SECONDS_MAX * 1_000);
    ms.map(Duration::from_ms).ok_or_else(|| format!("`sleep` takes from 0 to {SLEEP_SECONDS_MAX} seconds here"))
}
