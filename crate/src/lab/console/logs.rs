//! Runs `ls`, `cat` and `kafka-dump-log` on the log directory of a simulated node.
//!
//! A command reads the disk of one node, through a [`Container`]. That is the node which `docker exec` names, or else
//! the first broker that has the file.

use std::ops::ControlFlow;

use super::commands::Call;
use super::container::{Container, LOG_DIRS, is_partition};
use super::files::Files;
use super::outcome::{CommandResult, Outcome};
use super::spelling::rejoin_values;
use super::terminal::LINES_MAX;
use super::{Arguments, Check, ClusterAccess};
use crate::basics::message::message;
use crate::basics::sh::{TEXT_BYTES_MAX, file_name};
use crate::kafka::tools::dump_log::{self, Stream};
use crate::protocol::disk::Disk;

/// How many lines of a dump are printed to the terminal. The terminal keeps a few more, so the start of the dump does
/// not scroll away.
const DUMP_LINES_MAX: usize = LINES_MAX - 10;
/// A dump of more bytes than this fails.
const DUMP_BYTES_MAX: usize = 4 << 20;

/// The nodes' disks, as seen from the console's working directory.
pub(super) struct NodeFiles<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl NodeFiles<'_> {
    /// The container of `node`. Without a node, it is that of the first broker that has one of the paths, or else that
    /// of the first broker.
    pub(crate) fn container_for(&self, node: Option<i32>, paths: &[&str]) -> Check<Container<'_>> {
        let container = |node| Some(Container { files: self.files, node, server: self.cluster.node(node)?.server });
        let brokers = || {
            self.cluster
                .experiment()
                .brokers()
                .filter_map(|node| container(node.id))
        };
        let has_path = |container: &Container<'_>| paths.iter().any(|path| !container.expand(path).is_empty());

        let found = node
            .and_then(container)
            .or_else(|| brokers().find(has_path))
            .or_else(|| brokers().next());
        found.ok_or_else(|| message!("console-no-broker"))
    }

    pub(crate) fn is_on_node(&self, call: &Call<'_>, path: &str) -> bool {
        self.container_for(call.node, &[path])
            .is_ok_and(|container| !container.expand(path).is_empty())
    }

    pub(crate) fn is_log_directory(&self, call: &Call<'_>, path: &str) -> bool {
        self.container_for(call.node, &[path])
            .is_ok_and(|container| !container.list(path).is_empty())
    }

    /// Reads a checkpoint or another small file of a log directory.
    pub(crate) fn read_from_node(&self, node: Option<i32>, path: &str, outcome: &mut Outcome) -> Option<String> {
        let container = self.container_for(node, &[path]).ok()?;
        let mut copy = container.copy_disk();
        // One byte more than the limit is enough for the caller to see that the file is too long.
        let length = copy.size(path)?.min(TEXT_BYTES_MAX as u64 + 1);
        let file = copy.disk.open_existing(&container.resolve(path)).ok()?;
        let bytes = copy.disk.read(file, 0, length).ok()?;

        outcome.hints.extend(container.location_hint(node, path));
        Some(String::from_utf8_lossy(&bytes).into_owned())
    }

    /// Runs `ls`, `ll` or `dir`, for both the console's text files and the files of a node.
    pub(crate) fn ls(&self, call: &Call<'_>) -> CommandResult {
        // Of these options, only `-l` has an effect.
        const ACCEPTED_OPTIONS: &str = "lah1rt";
        let flags = || call.args.iter().filter(|arg| arg.starts_with('-'));
        if flags().any(|flag| !flag[1..].chars().all(|c| ACCEPTED_OPTIONS.contains(c))) {
            return Err(message!("sh-only", usage = "ls [-lah] [PATH]...").into());
        }

        let is_long = matches!(call.name, "ll" | "dir") || flags().any(|flag| flag.contains('l'));
        let mut patterns = call.operands();
        if patterns.is_empty() {
            patterns.push(".");
        }

        let container = self.container_for(call.node, &patterns)?;
        let mut outcome = Outcome::default();
        // The console's text files are listed at once. The paths on the node's disk are listed after them.
        let mut node_paths = Vec::new();
        for pattern in patterns {
            if let Some(listing) = self.files.ls_text_files(self.cluster, pattern, is_long) {
                outcome.stdout += &listing;
                continue;
            }

            let found = container.expand(&pattern.replace('\\', "/"));
            if found.is_empty() {
                let error = Outcome::error(format!("ls: cannot access '{pattern}': No such file or directory"));
                return Ok(error
                    .offer(format!("ls {}", LOG_DIRS[0]))
                    .caused_by_limit(self.files.missing_file_limit(pattern)));
            }
            outcome.hints.extend(container.location_hint(call.node, pattern));
            node_paths.extend(found);
        }

        outcome.stdout = append_listing(outcome.stdout, container, &node_paths, is_long);
        Ok(outcome)
    }

    /// Runs `kafka-dump-log`, with the patterns in `--files` expanded. If a file is missing, it offers similar ones.
    pub(crate) fn dump_log(&self, call: &Call<'_>) -> CommandResult {
        let (program, mut arguments) = call.split_program();
        if let Err(error) = dump_log::check_arguments(call.args) {
            let subcommands = [];
            rejoin_values(&mut arguments, &subcommands);
            return Ok(Outcome::translated_error(error).offer_correction(arguments.command_line(&program)));
        }

        let files_value = arguments
            .abbreviated("files", "f".len())
            .unwrap_or_default()
            .to_owned();
        let with_slashes = files_value.replace('\\', "/");
        let patterns: Vec<&str> = with_slashes.split(',').filter(|path| !path.is_empty()).collect();
        if patterns.is_empty() && arguments.has("files") {
            return Err(message!("sh-usage", usage = "kafka-dump-log --files FILE[,FILE]...").into());
        }

        let container = self.container_for(call.node, &patterns)?;
        let ExpandedPatterns { mut paths, first_missing } = expand_patterns(container, &patterns);
        // Bash makes an argument of each match, and only the first is the value of `--files`.
        let has_ignored_matches = patterns.len() == 1 && paths.len() > 1;
        if has_ignored_matches {
            paths.truncate(1);
        }

        // The tool gets the expanded paths in place of the value of `--files`.
        let mut args = arguments.words();
        for arg in args.iter_mut().filter(|arg| **arg == files_value) {
            *arg = paths.join(",");
        }

        let mut outcome = dump(container, &args);
        note_unknown_file_type(&args, &mut outcome);
        if has_ignored_matches {
            outcome.hints.push(message!("tool-dumps-first-match"));
        }
        if call.prints_to_terminal {
            truncate_dump(&mut outcome);
        }

        if let Some(missing) = first_missing {
            let outcome = outcome.hint(message!("console-not-on-brokers", path = container.resolve(missing)));
            return Ok(self.offer_other_dump(call, missing, &program, arguments, outcome));
        }
        for pattern in &patterns {
            outcome.hints.extend(container.location_hint(call.node, pattern));
        }
        Ok(outcome)
    }

    /// Offers to dump files like the missing one. If there are none, it offers to produce a record, which creates some.
    fn offer_other_dump(
        &self,
        call: &Call<'_>,
        missing: &str,
        program: &str,
        mut arguments: Arguments,
        outcome: Outcome,
    ) -> Outcome {
        match self.similar_files(call, missing) {
            Some(pattern) => {
                arguments.replace("files", &["--files", &pattern]);
                outcome.offer_correction(arguments.command_line(program))
            }
            None => {
                outcome.offer("echo hello | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic test")
            }
        }
    }

    /// A pattern for the files with the extension of a missing one: in its partition, or else in an existing one.
    fn similar_files(&self, call: &Call<'_>, missing: &str) -> Option<String> {
        let extension = file_name(missing)
            .rsplit_once('.')
            .map_or("log", |(_, extension)| extension);
        let parent_directory = missing.rsplit('/').nth(1);
        let partition = match parent_directory {
            Some(name) if is_partition(name) && self.is_on_node(call, name) => name.to_owned(),
            _ => format!("{}-0", self.cluster.example_topic()),
        };

        self.is_on_node(call, &partition)
            .then(|| format!("{}/{partition}/*.{extension}", LOG_DIRS[0]))
    }
}

struct ExpandedPatterns<'a> {
    paths: Vec<String>,
    /// The first pattern that matches no file.
    first_missing: Option<&'a str>,
}

/// Expands the patterns of `--files`. A pattern without a match stays as it is, so that the tool prints its own error
/// about it.
fn expand_patterns<'a>(container: Container<'_>, patterns: &[&'a str]) -> ExpandedPatterns<'a> {
    let mut paths = Vec::new();
    let mut first_missing = None;
    for &pattern in patterns {
        // To bash, a list with commas is one pattern, which matches no file.
        let is_in_list = patterns.len() > 1 && pattern.contains('*');
        let found = if is_in_list { Vec::new() } else { container.expand(pattern) };
        if found.is_empty() {
            first_missing = first_missing.or(Some(pattern));
            paths.push(pattern.to_owned());
        } else {
            paths.extend(found);
        }
    }
    ExpandedPatterns { paths, first_missing }
}

/// Appends what `ls` prints for these paths of a node: first the files, and then a paragraph for each directory.
fn append_listing(mut listing: String, container: Container<'_>, paths: &[String], is_long: bool) -> String {
    // Only a long listing needs the sizes, and so a copy of the disk.
    let mut copy = is_long.then(|| container.copy_disk());
    let mut size = |path: &str| copy.as_mut()?.size(path);

    let mut paragraphs = Vec::new();
    for path in paths.iter().take(LINES_MAX) {
        let names = container.list(path);
        let is_file = names.is_empty();
        if is_file {
            listing += &list_entry(path, is_long, size(path));
            continue;
        }

        let heading = if paths.len() > 1 { format!("{path}:\n") } else { String::new() };
        let entries = names
            .iter()
            .map(|name| list_entry(name, is_long, size(&format!("{path}/{name}"))));
        paragraphs.push(heading + &entries.collect::<String>());
    }

    if !listing.is_empty() {
        paragraphs.insert(0, listing);
    }
    paragraphs.join("\n")
}

/// A line of `ls`. `size` is `None` for a directory.
pub(super) fn list_entry(name: &str, is_long: bool, size: Option<u64>) -> String {
    const DIRECTORY_SIZE: u64 = 4096;
    if !is_long {
        return format!("{name}\n");
    }

    match size {
        Some(size) => format!("-rw-r--r-- 1 kafka kafka {size:>10} {name}\n"),
        None => format!("drwxr-xr-x 2 kafka kafka {DIRECTORY_SIZE:>10} {name}\n"),
    }
}

/// Runs the tool itself, and stops it once its output exceeds [`DUMP_BYTES_MAX`].
fn dump(container: Container<'_>, args: &[String]) -> Outcome {
    let mut outcome = Outcome::default();
    let is_too_long = |outcome: &Outcome| outcome.stdout.len() + outcome.stderr.len() > DUMP_BYTES_MAX;
    let status = dump_log::try_run(args, &mut container.copy_disk(), &mut |stream, text| {
        match stream {
            Stream::Stdout => outcome.stdout += text,
            Stream::Stderr => outcome.stderr += text,
        }
        if is_too_long(&outcome) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });

    outcome.status = match status {
        Ok(status) => status,
        Err(error) => return Outcome::translated_error(error),
    };

    if !is_too_long(&outcome) {
        return outcome;
    }
    let hint = message!("console-dump-limit", max = DUMP_BYTES_MAX >> 20);
    Outcome { status: 1, ..outcome.hint(hint) }
}

/// For an unknown type of file, Kafka's tool only warns and exits with 0. If it has dumped no file at all, this records
/// that warning as the outcome's error.
fn note_unknown_file_type(args: &[String], outcome: &mut Outcome) {
    let has_known_file_type = args.iter().flat_map(|arg| arg.split(',')).any(dump_log::is_dumped);
    if outcome.status == 0 && !has_known_file_type {
        outcome.error = outcome.stderr.lines().next().map(str::to_owned);
    }
}

/// Cuts a dump after [`DUMP_LINES_MAX`] lines.
fn truncate_dump(outcome: &mut Outcome) {
    let Some((last_break, _)) = outcome.stdout.match_indices('\n').nth(DUMP_LINES_MAX - 1) else { return };

    if last_break + 1 < outcome.stdout.len() {
        outcome.stdout.truncate(last_break + 1);
        outcome
            .hints
            .push(message!("console-dump-truncated", max = DUMP_LINES_MAX));
    }
}
