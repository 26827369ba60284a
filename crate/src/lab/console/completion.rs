//! Completion of the last word of a command line.

use super::ClusterAccess;
use super::files::Files;
use crate::basics::ordered::BTreeSet;
use crate::basics::sh::without_prompt;
use crate::kafka::tools::{ToolKind, command_line, dump_log};

const DOCKER_COMMANDS: [&str; 8] = ["exec", "kill", "pause", "ps", "restart", "start", "stop", "unpause"];

pub(super) struct Completer<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl Completer<'_> {
    /// The sorted words that begin with the line's last word, and can stand in its place.
    pub(crate) fn complete(&self, line: &str) -> Vec<String> {
        let (before, partial_word) = line.rsplit_once(char::is_whitespace).unwrap_or(("", line));
        // Only the last command of the line matters.
        let command = without_prompt(before)
            .rsplit(['|', ';', '&', '('])
            .next()
            .unwrap_or_default();
        let words: Vec<&str> = command.split_whitespace().filter(|word| *word != "\\").collect();

        let candidates: BTreeSet<String> = self.candidates(None, &words, partial_word).into_iter().collect();
        candidates
            .into_iter()
            .filter(|candidate| candidate.starts_with(partial_word))
            .collect()
    }

    /// What may follow the words `before`. `node` is the container that `docker exec` has named, if any. `word` is the
    /// word to complete, and the candidates are not yet matched against it.
    fn candidates(&self, node: Option<i32>, before: &[&str], word: &str) -> Vec<String> {
        let topics = || self.cluster.topic_names();
        let ids = || self.cluster.node_ids().iter().map(ToString::to_string).collect();
        let groups = || {
            self.cluster
                .group_ids(before.iter().find_map(|word| ToolKind::from_name(word)))
        };

        match before {
            [] => {
                // A word with a directory, such as `bin/kafka-t`, is completed to a script's name:
                // `bin/kafka-topics.sh`.
                let directory = directory_of(word);
                let extension = if directory.is_empty() { "" } else { ".sh" };
                command_line::command_names()
                    .into_iter()
                    .map(|name| format!("{directory}{name}{extension}"))
                    .collect()
            }
            ["docker"] => DOCKER_COMMANDS.map(str::to_owned).to_vec(),
            ["docker", "exec", rest @ ..] => match rest.iter().position(|word| !word.starts_with('-')) {
                Some(name_index) => {
                    self.candidates(self.cluster.node_of_container(rest[name_index]), &rest[name_index + 1..], word)
                }
                None => self.cluster.hosts(),
            },
            ["docker", ..] => self.cluster.hosts(),
            ["ls" | "cd" | "cat" | "vi" | "vim" | "cp" | "mv" | "rm", ..] | [.., "--files" | "<" | ">" | ">>"] => {
                self.paths(node, word)
            }
            [.., flag] if flag.ends_with("-file") || flag.ends_with("command-config") => self.paths(node, word),
            [.., "--topic" | "-t"] => topics(),
            [.., "--entity-name"] if before.contains(&"brokers") => ids(),
            [.., "--entity-name"] if before.contains(&"groups") => groups(),
            [.., "--entity-name"] => topics(),
            [.., "--broker" | "--broker-id"] => ids(),
            [.., "--group"] => groups(),
            [.., "--transactional-id"] => {
                let ids = self.cluster.experiment().client_values("transactional.id");
                ids.into_iter().map(str::to_owned).collect()
            }
            [.., "--bootstrap-server"] => vec!["localhost:9092".to_owned()],
            [command, ..] if let Some(kind) = ToolKind::from_name(command) => kind.flags(),
            _ if before
                .iter()
                .any(|word| word.contains("dump-log") || word.contains("DumpLog")) =>
            {
                dump_log::flags()
            }
            _ => Vec::new(),
        }
    }

    /// The paths in the directory of `word`: those of the console's own files, and those on the disk of `node`.
    fn paths(&self, node: Option<i32>, word: &str) -> Vec<String> {
        let directory = directory_of(word);
        let mut paths: Vec<String> = self
            .files
            .list_directory(directory)
            .iter()
            .map(|name| format!("{directory}{name}"))
            .collect();

        // Without `node`, the disk is that of the first broker which has a path that begins with the word.
        let node_files = self.files.on_nodes(self.cluster);
        if let Ok(container) = node_files.container_for(node, &[&format!("{word}*")]) {
            for name in container.list(directory) {
                let path = format!("{directory}{name}");
                let is_directory = !container.list(&path).is_empty();
                paths.push(if is_directory { path + "/" } else { path });
            }
        }
        paths
    }
}

/// The start of a path, up to and including its last slash.
fn directory_of(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |slash| slash + 1)]
}
