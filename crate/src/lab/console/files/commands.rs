//! The shell's commands on the console's text files: `ls`, `cd`, `cp`, `mv`, `rm`, `mkdir` and `touch`.
//!
//! A path that is not among these files may be on a node's disk, which the console can read but never changes.

use std::sync::Arc;

use super::{Files, KAFKA_HOME, OpenMode, is_below};
use crate::basics::message::message;
use crate::basics::sh::file_name;
use crate::lab::console::ClusterAccess;
use crate::lab::console::commands::Call;
use crate::lab::console::container::{LOG_DIRS, is_log_root, is_partition};
use crate::lab::console::glob::Glob;
use crate::lab::console::logs::list_entry;
use crate::lab::console::outcome::{CommandResult, Outcome};

impl Files {
    /// What `ls` prints for a path. Returns `None` if the path is on a node's disk, or does not exist.
    pub(crate) fn ls_text_files(&self, cluster: &dyn ClusterAccess, path: &str, is_long: bool) -> Option<String> {
        let absolute = self.absolute(path);
        // The log directory is among the known paths, but its entries are on a node's disk.
        if absolute == LOG_DIRS[0] {
            return None;
        }

        // For a directory, list all its entries. Otherwise the last component is a name or a pattern in its parent.
        let is_directory = self.is_directory(&absolute);
        let (directory, pattern) = if is_directory { (absolute.as_str(), "*") } else { absolute.rsplit_once('/')? };
        let mut names = self.list_directory(&format!("{directory}/"));
        let glob = Glob::new(pattern);
        names.retain(|name| name == pattern || (pattern.contains('*') && glob.matches(name.trim_end_matches('/'))));
        if names.is_empty() && !is_directory {
            return None;
        }

        let mut listing = String::new();
        for name in &names {
            let size = if name.ends_with('/') {
                None
            } else {
                let text = self.text_of(cluster, &format!("{directory}/{name}"), &mut Outcome::default());
                Some(text.map_or(0, |text| text.len() as u64))
            };
            listing += &list_entry(name.trim_end_matches('/'), is_long, size);
        }
        Some(listing)
    }

    /// Runs `cd`. A missing partition directory is an error. Any other unknown directory is taken to be the tutorial's
    /// Kafka installation, and leads to [`KAFKA_HOME`].
    pub(crate) fn change_directory(&mut self, cluster: &dyn ClusterAccess, call: &Call<'_>) -> Outcome {
        // `/d` is an option of `cd` on Windows.
        let path = call.operands().into_iter().rfind(|word| *word != "/d").unwrap_or("~");
        let absolute = self.absolute(path);
        if self.is_directory(&absolute) || self.on_nodes(cluster).is_log_directory(call, &absolute) {
            self.directory = Some(absolute);
            return Outcome::default();
        }

        let is_in_log_root = absolute.rsplit('/').nth(1).is_some_and(is_log_root);
        if is_in_log_root && is_partition(file_name(&absolute)) {
            return Outcome::error(format!("cd: {path}: No such file or directory"))
                .caused_by_limit(message!("console-not-on-brokers", path))
                .offer(format!("ls {}", LOG_DIRS[0]));
        }

        self.directory = None;
        Outcome::remark(message!("console-kafka-home", path = KAFKA_HOME))
    }

    /// Runs `cp` and `mv`.
    pub(crate) fn copy(&mut self, cluster: &dyn ClusterAccess, call: &Call<'_>) -> CommandResult {
        let [from, to] = call.operands()[..] else {
            return Err(message!("sh-usage", usage = format!("{} FILE FILE", call.name)).into());
        };

        // A step such as `mv kafka_2.13-4.0.0 /opt/kafka` installs Kafka, which is not needed here.
        let is_installation =
            file_name(from.trim_end_matches('/')).starts_with("kafka") && !from.ends_with(".properties");
        if is_installation {
            return Ok(Outcome::already_installed());
        }

        let read = self.read(cluster, call.node, call.name, &[from.to_owned()])?;
        let target =
            if self.is_directory(&self.absolute(to)) { format!("{to}/{}", file_name(from)) } else { to.to_owned() };

        let (absolute_target, opened) = self.open(cluster, &target, OpenMode::Truncate)?;
        self.append(&absolute_target, &read.stdout)?;

        let absolute_source = self.absolute(from);
        if call.name == "mv" && absolute_source != absolute_target {
            Arc::make_mut(&mut self.texts).remove(&absolute_source);
        }

        Ok(Outcome { hints: [read.hints, opened.hints].concat(), ..opened })
    }

    /// Runs `rm`. It removes the console's text files, and refuses to touch a node's disk.
    pub(crate) fn remove(&mut self, cluster: &dyn ClusterAccess, call: &Call<'_>) -> CommandResult {
        let has_option = |option| {
            call.args
                .iter()
                .any(|arg| arg.starts_with('-') && arg.contains(option))
        };
        let is_recursive = has_option('r');
        let is_forced = has_option('f');

        for path in call.operands() {
            let absolute = self.absolute(path);
            let count_before = self.texts.len();
            let is_removed = removed_by(&absolute, is_recursive);
            Arc::make_mut(&mut self.texts).retain(|known, _| !is_removed(known));
            let has_removed_file = self.texts.len() < count_before;
            if has_removed_file {
                continue;
            }

            if self.on_nodes(cluster).is_on_node(call, &absolute) {
                return Err(message!("console-read-only").into());
            }
            if !is_forced {
                return Ok(Outcome::error(format!("rm: cannot remove '{path}': No such file or directory"))
                    .caused_by_limit(self.missing_file_limit(path)));
            }
        }
        Ok(Outcome::default())
    }

    /// `mkdir` and `touch`.
    pub(crate) fn create(&mut self, cluster: &dyn ClusterAccess, call: &Call<'_>) -> CommandResult {
        let mut outcome = Outcome::default();
        for path in call.operands() {
            if call.name == "mkdir" {
                self.store(self.absolute(path).trim_end_matches('/').to_owned() + "/", "")?;
            } else {
                let (_, opened) = self.open(cluster, path, OpenMode::Append)?;
                outcome.hints.extend(opened.hints);
            }
        }
        Ok(outcome)
    }
}

/// Tells whether `rm` with this absolute operand removes the file at a path.
fn removed_by(operand: &str, is_recursive: bool) -> impl Fn(&str) -> bool {
    let compile = if is_recursive { Glob::recursive } else { Glob::new };
    let glob = operand.contains('*').then(|| compile(operand));
    move |path| match &glob {
        Some(glob) => glob.matches(path),
        None => path == operand || (is_recursive && is_below(path, operand)),
    }
}
