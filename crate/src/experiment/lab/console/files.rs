//! `ls` and `kafka-dump-log` on a node's disk, under the paths that tutorials use.

use std::ops::ControlFlow;

use crate::disk::{Disk, DiskError, MemoryDisk, Slice};
use crate::experiment::Lab;
use crate::experiment::lab::checks::Check;
use crate::experiment::lab::terminal::{LINES_MAX, TerminalLineKind};
use crate::server::Server;
use crate::tools::dump_log::{self, Files, Stream};

/// Each of these is the node's first log directory: Kafka's default, its sample configurations, and its Docker image.
pub(super) const LOG_DIRS: [&str; 5] = [
    "/tmp/kafka-logs",
    "/tmp/kraft-combined-logs",
    "/tmp/kraft-broker-logs",
    "/tmp/kraft-controller-logs",
    "/var/lib/kafka/data",
];

/// A dump ends here, so that its start is still in the terminal.
const DUMP_LINES_MAX: usize = LINES_MAX - 10;

/// A node's files as its container shows them. The working directory is its first log directory.
#[derive(Clone, Copy)]
pub(super) struct Container<'a>(&'a Server<MemoryDisk>);

impl Container<'_> {
    /// The disk's name for a path.
    fn resolve(self, path: &str) -> String {
        let mut roots = LOG_DIRS.into_iter().chain([self.0.config().metadata_log_dir.as_str()]);
        let below =
            roots.find_map(|root| path.strip_prefix(root).filter(|rest| rest.is_empty() || rest.starts_with('/')));
        let mut names = Vec::new();
        for name in below.unwrap_or(path).split('/') {
            match name {
                "" | "." => {}
                ".." => drop(names.pop()),
                name => names.push(name),
            }
        }
        // Other log directories keep their absolute paths.
        let root = if below.is_none() && path.starts_with('/') { "/" } else { "" };
        format!("{root}{}", names.join("/"))
    }

    /// The names in a directory; empty for anything else.
    pub(super) fn list(self, path: &str) -> Vec<String> {
        self.0.disk().list(&self.resolve(path)).unwrap_or_default()
    }

    fn exists(self, path: &str) -> bool {
        !self.list(path).is_empty() || self.0.disk().exists(&self.resolve(path))
    }

    /// The paths that a path with `*` stands for, as the shell expands it.
    fn expand(self, pattern: &str) -> Vec<String> {
        let Some(star) = pattern.find('*') else {
            return Vec::from_iter(self.exists(pattern).then(|| pattern.to_owned()));
        };
        let (directory, rest) = pattern.split_at(pattern[..star].rfind('/').map_or(0, |slash| slash + 1));
        let (name, below) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let found = self.list(directory).into_iter().filter(|entry| matches(name, entry));
        found.flat_map(|entry| self.expand(&format!("{directory}{entry}{below}"))).collect()
    }

    fn describe(self, path: &str, name: &str, disk: Option<&mut MemoryDisk>) -> String {
        let Some(disk) = disk else { return format!("{name}\n") };
        match disk.open(&self.resolve(path), false).and_then(|file| disk.len(file)) {
            Ok(size) => format!("-rw-r--r-- 1 kafka kafka {size:>10} {name}\n"),
            Err(_) => format!("drwxr-xr-x 2 kafka kafka {:>10} {name}\n", 4096),
        }
    }
}

fn matches(pattern: &str, name: &str) -> bool {
    let mut parts = pattern.split('*');
    let (first, last) = (parts.next().unwrap_or_default(), parts.next_back().unwrap_or_default());
    let middle = name.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
    middle.and_then(|middle| parts.try_fold(middle, |rest, part| Some(rest.split_once(part)?.1))).is_some()
}

/// Opening a file changes a disk's handles, so the tool reads a copy.
struct DiskCopy<'a> {
    container: Container<'a>,
    disk: MemoryDisk,
}

impl Files for DiskCopy<'_> {
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError> {
        self.disk.contents(&self.container.resolve(path)).map_err(|error| match error {
            DiskError::NotFound { .. } => DiskError::NotFound { path: path.to_owned() },
            error => error,
        })
    }
}

impl Lab {
    /// The files of the node, or else of the first broker that has one of the paths.
    pub(super) fn files_of(&self, node: Option<i32>, paths: &[&str]) -> Check<Container<'_>> {
        let container = |id: i32| Some(Container(self.world.machine(*self.servers.get(&id)?)?.as_server()?));
        let brokers = || self.experiment().brokers().filter_map(|node| container(node.id));
        let has_path = |container: &Container<'_>| paths.iter().any(|path| !container.expand(path).is_empty());
        let found = node.and_then(container).or_else(|| brokers().find(has_path)).or_else(|| brokers().next());
        found.ok_or_else(|| "there is no broker: name a node with `docker exec NAME`".to_owned())
    }

    pub(super) fn ls(&self, node: Option<i32>, paths: &[String], long: bool) -> Check<String> {
        let patterns: Vec<&str> = if paths.is_empty() { vec!["."] } else { paths.iter().map(String::as_str).collect() };
        let container = self.files_of(node, &patterns)?;
        let mut paths = Vec::new();
        for pattern in patterns {
            let found = container.expand(pattern);
            if found.is_empty() {
                return Err(format!(
                    "ls: cannot access '{pattern}': No such file or directory. The logs are in {}.",
                    LOG_DIRS[0]
                ));
            }
            paths.extend(found);
        }
        let mut disk = long.then(|| container.0.disk().clone());
        let (mut files, mut directories) = (String::new(), Vec::new());
        for path in paths.iter().take(LINES_MAX) {
            let names = container.list(path);
            if names.is_empty() {
                files += &container.describe(path, path, disk.as_mut());
                continue;
            }
            let heading = if paths.len() > 1 { format!("{path}:\n") } else { String::new() };
            let entries = names.iter().map(|name| container.describe(&format!("{path}/{name}"), name, disk.as_mut()));
            directories.push(heading + &entries.collect::<String>());
        }
        let blocks: Vec<String> =
            Some(files).filter(|files| !files.is_empty()).into_iter().chain(directories).collect();
        Ok(blocks.join("\n"))
    }

    pub(super) fn dump_log(&mut self, id: usize, node: Option<i32>, args: &[String]) -> Check {
        let paths: Vec<&str> =
            args.iter().flat_map(|arg| arg.split([',', '='])).filter(|arg| arg.contains('/')).collect();
        let container = self.files_of(node, &paths)?;
        let args = args.iter().map(|arg| match arg.contains('*').then(|| container.expand(arg)) {
            Some(found) if !found.is_empty() => found.join(","),
            _ => arg.clone(),
        });
        let mut output = Vec::new();
        let mut files = DiskCopy { container, disk: container.0.disk().clone() };
        dump_log::run(&args.collect::<Vec<_>>(), &mut files, &mut |stream, text| {
            let kind = if stream == Stream::Stdout { TerminalLineKind::Stdout } else { TerminalLineKind::Stderr };
            output.extend(text.lines().map(|line| (kind, line.to_owned())));
            if output.len() > DUMP_LINES_MAX { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        let is_cut = output.len() > DUMP_LINES_MAX;
        for (kind, line) in output.into_iter().take(DUMP_LINES_MAX) {
            self.terminals[id].push(kind, line);
        }
        if is_cut {
            Err(format!("The terminal shows only the first {DUMP_LINES_MAX} lines of a dump."))
        } else {
            Ok(())
        }
    }
}
