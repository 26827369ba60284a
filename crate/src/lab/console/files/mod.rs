//! The console's text files: those of the experiment's `[console]` table, and those that the reader writes.
//!
//! There are no real directories. The files are a map from an absolute path to a text, and a directory exists if some
//! path lies below it. Kafka's scripts and sample configurations appear below [`KAFKA_HOME`] without being stored.
//!
//! The nodes' log directories are not among these files. `logs` reads those from the nodes' disks.

mod commands;

use std::sync::Arc;

use super::container::LOG_DIRS;
use super::glob::Glob;
use super::logs::NodeFiles;
use super::outcome::{CommandResult, Outcome};
use super::{Check, ClusterAccess};
use crate::basics::message::{Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::basics::sh::{check_length, file_name, quote};
use crate::basics::spelling::is_typo;
use crate::kafka::tools::command_line::command_names;
use crate::simulator::experiment::simulated_address;

/// The first working directory, and the home directory.
pub(super) const KAFKA_HOME: &str = "/opt/kafka";

const FILES_MAX: usize = 64;
const PATH_BYTES_MAX: usize = 255;

/// The name and the text of each sample configuration of a client.
const SAMPLES: [(&str, &str); 2] = [
    ("consumer.properties", "bootstrap.servers=localhost:9092\ngroup.id=test-consumer-group\n"),
    ("producer.properties", "bootstrap.servers=localhost:9092\ncompression.type=none\n"),
];

pub(super) fn is_node_configuration(path: &str) -> bool {
    let name = file_name(path);
    name.ends_with(".properties")
        && ["server", "broker", "controller"]
            .iter()
            .any(|role| name.starts_with(role))
}

fn is_below(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory.trim_end_matches('/'))
        .is_some_and(|rest| rest.starts_with('/'))
}

/// Whether two absolute paths can be one file on the author's machine. [`KAFKA_HOME`] stands for any working directory,
/// so `/opt/kafka/conf/a` may be the author's `/srv/conf/a`, but is never `/opt/kafka/cnof/a`.
fn may_be_same_file(one: &str, other: &str) -> bool {
    // `..` leads from the working directory to its parent.
    let may_be = |path: &str, elsewhere: &str| {
        let start = [KAFKA_HOME, "/opt"]
            .into_iter()
            .find(|directory| is_below(path, directory));
        start.is_some_and(|directory| elsewhere.ends_with(&path[directory.len()..]))
    };
    let are_both_relative = is_below(one, KAFKA_HOME) && is_below(other, KAFKA_HOME);
    !are_both_relative && (may_be(one, other) || may_be(other, one))
}

/// The `server.properties` of the cluster's first broker.
fn node_configuration(cluster: &dyn ClusterAccess) -> Option<String> {
    let experiment = cluster.experiment();
    let properties = experiment.brokers().next()?.properties(experiment, simulated_address);

    let lines = properties.iter().map(|(key, value)| format!("{key}={value}\n"));
    Some(lines.chain([format!("log.dirs={}\n", LOG_DIRS[0])]).collect())
}

/// What opening a file does with its text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OpenMode {
    Truncate,
    Append,
}

#[derive(Clone, Default)]
pub(super) struct Files {
    /// The text of each file, by its absolute path. An empty directory is an entry that ends in `/`.
    texts: Arc<BTreeMap<String, Arc<str>>>,
    /// The working directory, or `None` in Kafka's own directory.
    directory: Option<String>,
}

impl Files {
    pub(crate) fn extend(&mut self, files: &BTreeMap<String, String>) {
        for (path, text) in files {
            let path = self.absolute(path);
            Arc::make_mut(&mut self.texts).insert(path, text.as_str().into());
        }
    }

    /// Whether a file of this name has been written, in any directory.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        self.texts.keys().any(|path| file_name(path) == name)
    }

    /// The message that reports a missing file as a limitation of the console: the tutorial assumes a file that no
    /// command has written. Returns `None` if the name is that of a file in another directory, or a misspelling of one,
    /// because that is a real mistake.
    pub(crate) fn missing_file_limit(&self, path: &str) -> Option<Message> {
        // Digits are ignored, because `server-2.properties` is no typo for `server-1.properties`.
        let without_digits = |path: &str| file_name(path).replace(|c: char| c.is_ascii_digit(), "");
        let is_misspelt = self
            .texts
            .keys()
            .any(|known| is_typo(&without_digits(path), &without_digits(known)));
        (!is_misspelt && !self.has_name(file_name(path))).then(|| message!("console-never-written", path))
    }

    pub(crate) fn on_nodes<'a>(&'a self, cluster: &'a dyn ClusterAccess) -> NodeFiles<'a> {
        NodeFiles { files: self, cluster }
    }

    pub(crate) fn directory(&self) -> &str {
        self.directory.as_deref().unwrap_or(KAFKA_HOME)
    }

    /// Makes a path absolute, and resolves its `.` and `..`. A Windows drive such as `C:` stands for the root.
    pub(crate) fn absolute(&self, path: &str) -> String {
        let after_drive = path.get(1..).and_then(|rest| rest.strip_prefix(':'));
        let (start, rest) = if let Some(rest) = path.strip_prefix('~') {
            (KAFKA_HOME, rest)
        } else if let Some(rest) = after_drive {
            ("", rest)
        } else if path.starts_with(['/', '\\']) {
            ("", path)
        } else {
            (self.directory(), path)
        };

        let mut names = Vec::new();
        for name in start.split('/').chain(rest.split(['/', '\\'])) {
            match name {
                "" | "." => {}
                ".." => {
                    names.pop();
                }
                name => names.push(name),
            }
        }
        format!("/{}", names.join("/"))
    }

    /// The text of a file that has been written, or of one of Kafka's sample configurations.
    ///
    /// Tutorials assume another working directory than the console has. So if the path does not exist, but exactly one
    /// file can be the same on the author's machine, that file is read, and `outcome` gets a hint that says so.
    pub(crate) fn text_of(&self, cluster: &dyn ClusterAccess, path: &str, outcome: &mut Outcome) -> Option<String> {
        let absolute = self.absolute(path);
        if let Some(text) = self.texts.get(&absolute) {
            return Some(text.to_string());
        }

        let name = file_name(&absolute);
        let candidates = Vec::from_iter(
            self.texts
                .iter()
                .filter(|(known, _)| may_be_same_file(&absolute, known)),
        );
        if let [(known, text)] = candidates.as_slice() {
            outcome.hints.push(message!("console-other-file-read", path, known));
            return Some(text.to_string());
        }

        if is_node_configuration(name) {
            return node_configuration(cluster);
        }
        // Apache's samples are in `config`, and Confluent's in `etc/kafka`. The working directory may be either.
        let (_, text) = SAMPLES.iter().find(|(sample, _)| *sample == name)?;
        let directory = absolute.rsplit('/').nth(1);
        matches!(directory, Some("config" | "kafka")).then(|| (*text).to_owned())
    }

    /// Reads the files into the outcome's `stdout`, as `cat` does. `program` is the name in an error.
    ///
    /// A path that is not a text file of the console is looked up on the disk of `node`, or else of any broker.
    /// Fails if a file is missing, or belongs to a segment and so is binary.
    pub(crate) fn read(
        &self,
        cluster: &dyn ClusterAccess,
        node: Option<i32>,
        program: &str,
        paths: &[String],
    ) -> CommandResult {
        let mut outcome = Outcome::default();
        for path in paths.iter().filter(|path| *path != "/dev/null") {
            let text = self.text_of(cluster, path, &mut outcome);
            // Segments and their indexes are named by a zero-padded offset.
            let is_segment_file = file_name(path).starts_with("0000");
            if text.is_none() && is_segment_file {
                let dump = format!("kafka-dump-log.sh --print-data-log --files {}", quote(path));
                let refusal = Outcome::refusal(message!("console-binary-file")).offer_statement(dump);
                return Err(refusal.into());
            }

            let Some(text) = text.or_else(|| self.on_nodes(cluster).read_from_node(node, path, &mut outcome)) else {
                let missing = Outcome::error(format!("{program}: {path}: No such file or directory"));
                return Err(missing
                    .caused_by_limit(self.missing_file_limit(path))
                    .offer(format!("vi {}", quote(path)))
                    .into());
            };
            outcome.stdout += &text;
            check_length(outcome.stdout.len())?;
        }
        Ok(outcome)
    }

    /// Opens a file for writing, and creates it if it is missing. Returns its absolute path, and an outcome with hints.
    pub(crate) fn open(&mut self, cluster: &dyn ClusterAccess, path: &str, mode: OpenMode) -> Check<(String, Outcome)> {
        let mut outcome = Outcome::default();
        let text = match mode {
            OpenMode::Append => self.text_of(cluster, path, &mut outcome).unwrap_or_default(),
            OpenMode::Truncate => String::new(),
        };

        let absolute = self.absolute(path);
        if self.is_directory(&absolute) {
            return Err(message!("console-is-directory", path));
        }
        self.store(absolute.clone(), &text)?;

        if is_node_configuration(path) {
            outcome.hints.push(message!("console-file-not-read"));
        }
        Ok((absolute, outcome))
    }

    /// Appends to the file at an absolute path, which [`Files::open`] has returned.
    pub(crate) fn append(&mut self, path: &str, text: &str) -> Check {
        if text.is_empty() {
            return Ok(());
        }

        let old = self.texts.get(path).map_or("", |old| old);
        self.store(path.to_owned(), &format!("{old}{text}"))
    }

    fn store(&mut self, path: String, text: &str) -> Check {
        check_length(text.len())?;
        if path.len() > PATH_BYTES_MAX {
            return Err(message!("console-path-limit", max = PATH_BYTES_MAX));
        }
        if self.texts.len() >= FILES_MAX && !self.texts.contains_key(&path) {
            return Err(message!("console-file-limit", max = FILES_MAX));
        }

        Arc::make_mut(&mut self.texts).insert(path, text.into());
        Ok(())
    }

    /// Every path that is not on a node's disk. A directory ends in `/`.
    fn known_paths(&self) -> BTreeSet<String> {
        let scripts = command_names().into_iter().filter(|name| name.starts_with("kafka-"));
        let samples = SAMPLES.iter().map(|(name, _)| *name).chain(["server.properties"]);

        let mut paths: BTreeSet<String> = self.texts.keys().cloned().collect();
        paths.extend(scripts.map(|name| format!("{KAFKA_HOME}/bin/{name}.sh")));
        paths.extend(samples.map(|name| format!("{KAFKA_HOME}/config/{name}")));
        paths.insert(format!("{}/", LOG_DIRS[0]));
        paths
    }

    /// Whether bash could find a file for a pattern.
    pub(crate) fn may_match(&self, pattern: &str) -> bool {
        // With `./` before it, a leading `~` or `C:` is an ordinary part of a name.
        let path = if pattern.starts_with('/') { pattern.to_owned() } else { format!("./{pattern}") };
        let absolute = self.absolute(&path);

        // The nodes' disks are not searched. Any pattern in a log directory is taken to match.
        if LOG_DIRS.iter().any(|directory| is_below(&absolute, directory)) {
            return true;
        }

        let glob = Glob::recursive(&absolute);
        self.known_paths().iter().any(|path| glob.matches(path))
    }

    fn is_directory(&self, absolute: &str) -> bool {
        self.known_paths().iter().any(|known| is_below(known, absolute))
    }

    /// The names in a directory that is not on a node's disk. The name of a subdirectory ends in `/`.
    pub(crate) fn list_directory(&self, path: &str) -> BTreeSet<String> {
        let directory = self.absolute(path).trim_end_matches('/').to_owned() + "/";

        let mut names = BTreeSet::new();
        for known in self.known_paths() {
            if let Some(below) = known.strip_prefix(&directory)
                && let Some(name) = below.split_inclusive('/').next()
            {
                names.insert(name.to_owned());
            }
        }
        names
    }
}
