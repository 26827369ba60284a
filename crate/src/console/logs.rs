//! Runs `ls` and `kafka-dump-log` on a simulated node's disk. It maps the paths that tutorials use to that disk.

use std::ops::ControlFlow;

use super::commands::Call;
use super::files::Files;
use super::outcome::{Done, Outcome};
use super::spelling::rejoin_values;
use super::terminal::LINES_MAX;
use super::{Check, ClusterAccess};
use crate::disk::{Disk, DiskError, MemoryDisk, Slice};
use crate::message::{Message, message};
use crate::server::Server;
use crate::sh::{TEXT_BYTES_MAX, file_name};
use crate::tools::dump_log::{self, Stream};

/// Paths that all stand for the node's first log directory. They come from Kafka's default, its sample configurations
/// and its Docker image.
pub(super) const LOG_DIRS: [&str; 5] = [
    "/tmp/kafka-logs",
    "/tmp/kraft-combined-logs",
    "/tmp/kraft-broker-logs",
    "/tmp/kraft-controller-logs",
    "/var/lib/kafka/data",
];

/// How many lines of a dump are printed to the terminal. This is less than it shows, so the start does not scroll away.
const DUMP_LINES_MAX: usize = LINES_MAX - 10;
/// A dump of more bytes than this fails.
const DUMP_BYTES_MAX: usize = 4 << 20;

/// A node's files as its container shows them.
#[derive(Clone, Copy)]
pub(super) struct Container<'a> {
    files: &'a Files,
    node: i32,
    server: &'a Server<MemoryDisk>,
}

/// Whether another machine's log directory could have this name.
pub(super) fn is_log_root(name: &str) -> bool {
    name.contains("kafka-log") || name.starts_with("kraft-") || ["data", "datas", "logs", "kafka-data"].contains(&name)
}

/// Whether the name is that of a partition's directory, such as `orders-0` or `orders-*`.
pub(super) fn is_partition(name: &str) -> bool {
    let is_number = |number: &str| !number.is_empty() && number.chars().all(|c| c.is_ascii_digit() || c == '*');
    name.rsplit_once('-').is_some_and(|(_, number)| is_number(number))
}

impl<'a> Container<'a> {
    /// Converts a path to the file's name on the node's disk, which is relative to the first log directory. For
    /// example, `/tmp/kafka-logs/orders-0/x.log` becomes `orders-0/x.log`.
    fn resolve(self, path: &str) -> String {
        let path = self.files.absolute(path);
        for root in LOG_DIRS
            .into_iter()
            .chain([self.server.config().metadata_log_dir.as_str()])
        {
            if let Some(below) = path.strip_prefix(root)
                && (below.is_empty() || below.starts_with('/'))
            {
                return below.trim_start_matches('/').to_owned();
            }
        }

        // Other log directories keep their absolute paths.
        let disk = self.server.disk();
        if disk.exists(&path) || disk.list(&path).is_ok_and(|names| !names.is_empty()) {
            return path;
        }

        // The path is from the tutorial author's machine, such as `/home/me/data/orders-0/x.log`. Keep what follows a
        // likely log directory, or what begins with a partition's directory.
        let names: Vec<&str> = path.split('/').collect();
        match names.iter().rposition(|name| is_log_root(name) || is_partition(name)) {
            Some(root) if is_log_root(names[root]) => names[root + 1..].join("/"),
            Some(partition) => names[partition..].join("/"),
            None => path,
        }
    }

    /// The names in a directory; empty for anything else.
    pub fn list(self, path: &str) -> Vec<String> {
        self.server.disk().list(&self.resolve(path)).unwrap_or_default()
    }

    fn exists(self, path: &str) -> bool {
        !self.list(path).is_empty() || self.server.disk().exists(&self.resolve(path))
    }

    /// The paths that a path with `*` stands for, as the shell expands it.
    fn expand(self, pattern: &str) -> Vec<String> {
        let Some(star) = pattern.find('*') else {
            return if self.exists(pattern) { vec![pattern.to_owned()] } else { Vec::new() };
        };

        // `name` is the first component that has a star.
        let (directory, rest) = pattern.split_at(pattern[..star].rfind('/').map_or(0, |slash| slash + 1));
        let (name, below) = rest.split_at(rest.find('/').unwrap_or(rest.len()));

        // Partitions are looked up in the log directory, wherever the pattern expects them.
        let entries = self.list(if is_partition(name) { LOG_DIRS[0] } else { directory });
        let found = entries.into_iter().filter(|entry| matches(name, entry));
        found
            .flat_map(|entry| self.expand(&format!("{directory}{entry}{below}")))
            .collect()
    }

    /// A hint that says on which node the path was read. There is none if the command has named a node.
    fn location_hint(self, named_node: Option<i32>, path: &str) -> Option<Message> {
        if named_node.is_some() {
            return None;
        }

        let on_broker = format!("{}/{}", LOG_DIRS[0], self.resolve(path));
        Some(message!("console-read-on-broker", path = on_broker.trim_end_matches('/'), node = self.node))
    }

    fn dump(self, args: &[String]) -> Outcome {
        let mut outcome = Outcome::default();
        let is_too_long = |outcome: &Outcome| outcome.stdout.len() + outcome.stderr.len() > DUMP_BYTES_MAX;
        let status = dump_log::try_run(args, &mut self.copy_disk(), &mut |stream, text| {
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

    fn copy_disk(self) -> DiskCopy<'a> {
        DiskCopy { container: self, disk: self.server.disk().clone() }
    }
}

/// Whether a name matches a pattern in which each `*` stands for any text. The pattern must have a `*`.
pub(super) fn matches(pattern: &str, name: &str) -> bool {
    let mut parts = pattern.split('*');
    let prefix = parts.next().unwrap_or_default();
    let suffix = parts.next_back().unwrap_or_default();
    let Some(mut rest) = name.strip_prefix(prefix).and_then(|rest| rest.strip_suffix(suffix)) else { return false };

    for part in parts {
        let Some((_, after)) = rest.split_once(part) else { return false };
        rest = after;
    }
    true
}

/// A line of `ls`. A directory has no size.
pub(super) fn list_entry(name: &str, is_long: bool, size: Option<u64>) -> String {
    if !is_long {
        return format!("{name}\n");
    }

    match size {
        Some(size) => format!("-rw-r--r-- 1 kafka kafka {size:>10} {name}\n"),
        None => format!("drwxr-xr-x 2 kafka kafka {:>10} {name}\n", 4096),
    }
}

/// Opening a file changes a disk's handles, so a command reads a copy.
struct DiskCopy<'a> {
    container: Container<'a>,
    disk: MemoryDisk,
}

impl DiskCopy<'_> {
    fn size(&mut self, path: &str) -> Option<u64> {
        let file = self.disk.open(&self.container.resolve(path), false).ok()?;
        self.disk.len(file).ok()
    }
}

impl dump_log::Files for DiskCopy<'_> {
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError> {
        self.disk
            .contents(&self.container.resolve(path))
            .map_err(|error| match error {
                DiskError::NotFound { .. } => DiskError::NotFound { path: path.to_owned() },
                error => error,
            })
    }
}

/// The nodes' disks, as seen from the console's working directory.
pub(super) struct NodeFiles<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl NodeFiles<'_> {
    /// The files of `node`. Without a node, those of the first broker that has one of the paths, or else of the first
    /// broker.
    pub fn files_of(&self, node: Option<i32>, paths: &[&str]) -> Check<Container<'_>> {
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

    pub fn is_on_node(&self, call: &Call<'_>, path: &str) -> bool {
        self.files_of(call.node, &[path])
            .is_ok_and(|container| !container.expand(path).is_empty())
    }

    pub fn is_log_directory(&self, call: &Call<'_>, path: &str) -> bool {
        self.files_of(call.node, &[path])
            .is_ok_and(|container| !container.list(path).is_empty())
    }

    /// Reads a checkpoint or another small file of a log directory.
    pub fn read_from_node(&self, node: Option<i32>, path: &str, outcome: &mut Outcome) -> Option<String> {
        let container = self.files_of(node, &[path]).ok()?;
        let mut copy = container.copy_disk();
        // One byte more than the limit is enough for the caller to see that the file is too long.
        let length = copy.size(path)?.min(TEXT_BYTES_MAX as u64 + 1);
        let file = copy.disk.open(&container.resolve(path), false).ok()?;
        let bytes = copy.disk.read(file, 0, length).ok()?;

        outcome.hints.extend(container.location_hint(node, path));
        Some(String::from_utf8_lossy(&bytes).into_owned())
    }

    pub fn ls(&self, call: &Call<'_>) -> Done {
        let flags = || call.args.iter().filter(|arg| arg.starts_with('-'));
        if flags().any(|flag| !flag[1..].chars().all(|c| "lah1rt".contains(c))) {
            return Err(message!("sh-only", usage = "ls [-lah] [PATH]...").into());
        }

        let is_long = call.name != "ls" || flags().any(|flag| flag.contains('l'));
        let mut patterns = call.operands();
        if patterns.is_empty() {
            patterns.push(".");
        }

        let container = self.files_of(call.node, &patterns)?;
        let mut outcome = Outcome::default();
        // The console's text files are listed at once. `paths` collects those on the node's disk.
        let mut paths = Vec::new();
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
                    .limited(self.files.never_written(pattern)));
            }
            outcome.hints.extend(container.location_hint(call.node, pattern));
            paths.extend(found);
        }

        // Only a long listing needs the sizes, and so a copy of the disk.
        let mut copy = is_long.then(|| container.copy_disk());
        let mut size = |path: &str| copy.as_mut()?.size(path);
        let mut sections = Vec::new();
        for path in paths.iter().take(LINES_MAX) {
            let names = container.list(path);
            if names.is_empty() {
                outcome.stdout += &list_entry(path, is_long, size(path));
                continue;
            }

            let heading = if paths.len() > 1 { format!("{path}:\n") } else { String::new() };
            let entries = names
                .iter()
                .map(|name| list_entry(name, is_long, size(&format!("{path}/{name}"))));
            sections.push(heading + &entries.collect::<String>());
        }

        // Files come before directories.
        if !outcome.stdout.is_empty() {
            sections.insert(0, outcome.stdout);
        }
        Ok(Outcome { stdout: sections.join("\n"), ..outcome })
    }

    /// Runs `kafka-dump-log`, with the patterns in `--files` expanded. If a file is missing, it offers similar ones.
    pub fn dump_log(&self, call: &Call<'_>) -> Done {
        let (program, mut arguments) = call.split_program();
        rejoin_values(&mut arguments, &[]);
        let files_value = arguments.abbreviated("files", 1).unwrap_or_default().to_owned();
        let with_slashes = files_value.replace('\\', "/");
        let paths: Vec<&str> = with_slashes.split(',').filter(|path| !path.is_empty()).collect();
        if paths.is_empty() && arguments.has("files") {
            return Err(message!("sh-usage", usage = "kafka-dump-log --files FILE[,FILE]...").into());
        }

        let container = self.files_of(call.node, &paths)?;
        let mut files = Vec::new();
        let mut first_missing = None;
        for path in &paths {
            let found = container.expand(path);
            if found.is_empty() {
                first_missing.get_or_insert(*path);
                files.push((*path).to_owned());
            }
            files.extend(found);
        }

        let mut args = arguments.words();
        for arg in args.iter_mut().filter(|arg| **arg == files_value) {
            *arg = files.join(",");
        }
        let mut outcome = container.dump(&args);

        // For an unknown type of file, Kafka's tool only warns and exits with 0. If it has dumped no file at all, the
        // console records that warning as an error.
        let has_known_file_type = args.iter().flat_map(|arg| arg.split(',')).any(dump_log::is_dumped);
        if outcome.status == 0 && !has_known_file_type {
            outcome.error = outcome.stderr.lines().next().map(str::to_owned);
        }
        if call.prints_to_terminal {
            truncate_dump(&mut outcome);
        }

        let Some(missing) = first_missing else {
            outcome.hints.extend(
                paths
                    .iter()
                    .filter_map(|path| container.location_hint(call.node, path)),
            );
            return Ok(outcome);
        };
        outcome
            .hints
            .push(message!("console-not-on-brokers", path = container.resolve(missing)));
        Ok(match self.similar_files(call, missing) {
            Some(pattern) => {
                arguments.replace("files", &["--files", &pattern]);
                outcome.correct(arguments.after(&program))
            }
            None => {
                outcome.offer("echo hello | kafka-console-producer.sh --bootstrap-server localhost:9092 --topic test")
            }
        })
    }

    /// A pattern for the files with the extension of a missing one: in its partition, or else in an existing one.
    fn similar_files(&self, call: &Call<'_>, missing: &str) -> Option<String> {
        let extension = file_name(missing)
            .rsplit_once('.')
            .map_or("log", |(_, extension)| extension);
        let partition = match missing.rsplit('/').nth(1) {
            Some(name) if is_partition(name) && self.is_on_node(call, name) => name.to_owned(),
            _ => format!("{}-0", self.cluster.example_topic()),
        };

        self.is_on_node(call, &partition)
            .then(|| format!("{}/{partition}/*.{extension}", LOG_DIRS[0]))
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
