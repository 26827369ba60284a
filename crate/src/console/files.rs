//! The console's text files: the experiment's `[console]`, Kafka's sample configurations, and what the reader writes.

use super::commands::Call;
use super::logs::{LOG_DIRS, is_log_root, is_partition, list_entry, matches};
use super::outcome::{Done, Outcome};
use crate::console::terminal::EditedFile;
use crate::experiment::member::simulated_address;
use crate::lab::Lab;
use crate::lab::checks::Check;
use crate::ordered::{BTreeMap, BTreeSet};
use crate::sh::{check_length, file_name, quote};
use crate::tools::command_line::command_names;

/// The first working directory, and the home directory.
pub(super) const KAFKA_HOME: &str = "/opt/kafka";

const FILES_MAX: usize = 64;
const PATH_BYTES_MAX: usize = 255;

const SAMPLES: [(&str, &str); 2] = [
    ("consumer.properties", "bootstrap.servers=localhost:9092\ngroup.id=test-consumer-group\n"),
    ("producer.properties", "bootstrap.servers=localhost:9092\ncompression.type=none\n"),
];

fn is_node_configuration(path: &str) -> bool {
    let name = file_name(path);
    name.ends_with(".properties") && ["server", "broker", "controller"].iter().any(|role| name.starts_with(role))
}

fn is_below(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory.trim_end_matches('/')).is_some_and(|rest| rest.starts_with('/'))
}

impl Lab {
    pub(crate) fn set_console_files(&mut self, files: &BTreeMap<String, String>) {
        for (path, text) in files {
            let path = self.absolute(path);
            self.shell_mut().files.insert(path, text.as_str().into());
        }
    }

    pub(super) fn directory(&self) -> &str {
        self.shell.directory.as_deref().unwrap_or(KAFKA_HOME)
    }

    /// A drive of Windows is the root.
    pub(super) fn absolute(&self, path: &str) -> String {
        let (start, rest) = match (path.strip_prefix('~'), path.get(1..).and_then(|rest| rest.strip_prefix(':'))) {
            (Some(rest), _) => (KAFKA_HOME, rest),
            (_, Some(rest)) => ("", rest),
            _ => (if path.starts_with(['/', '\\']) { "" } else { self.directory() }, path),
        };
        let mut names = Vec::new();
        for name in start.split('/').chain(rest.split(['/', '\\'])) {
            match name {
                "" | "." => {}
                ".." => drop(names.pop()),
                name => names.push(name),
            }
        }
        format!("/{}", names.join("/"))
    }

    /// A tutorial's directories are not ours, so the only file of that name serves too. `outcome` gets a hint then.
    pub(super) fn text_of(&self, path: &str, outcome: &mut Outcome) -> Option<String> {
        let (absolute, files) = (self.absolute(path), &self.shell.files);
        let name = file_name(&absolute);
        let namesakes: Vec<_> =
            files.iter().filter(|(known, _)| file_name(known) == name && !name.is_empty()).collect();
        match (files.get(&absolute), namesakes.as_slice()) {
            (Some(text), _) => Some(text.to_string()),
            (None, [(known, text)]) => {
                outcome.hints.push(format!("`{path}` does not exist, so `{known}` was read"));
                Some(text.to_string())
            }
            _ if is_node_configuration(name) => {
                let properties = self.experiment().brokers().next()?.properties(self.experiment(), simulated_address);
                let lines = properties.iter().map(|(key, value)| format!("{key}={value}\n"));
                Some(lines.chain([format!("log.dirs={}\n", LOG_DIRS[0])]).collect())
            }
            _ => SAMPLES.iter().find(|(sample, _)| *sample == name).map(|(_, text)| (*text).to_owned()),
        }
    }

    /// Their text, as `stdout`.
    pub(super) fn read_files(&self, terminal: usize, container: Option<&str>, program: &str, paths: &[String]) -> Done {
        let mut outcome = Outcome::default();
        for path in paths.iter().filter(|path| *path != "/dev/null") {
            let text = self.text_of(path, &mut outcome);
            if text.is_none() && file_name(path).starts_with("0000") {
                let dump = format!("kafka-dump-log.sh --print-data-log --files {}", quote(path));
                return Ok(Outcome::refusal("the files of a segment are binary").instead(dump));
            }
            let text = text.or_else(|| self.read_from_node(self.node_of_call(terminal, container), path, &mut outcome));
            let missing = || Outcome::error(format!("{program}: {path}: No such file or directory"));
            outcome.stdout += &text.ok_or_else(|| missing().offer(format!("vi {}", quote(path))))?;
            check_length(outcome.stdout.len())?;
        }
        Ok(outcome)
    }

    /// Creates or empties it, and returns its absolute path.
    pub(super) fn open_file(&mut self, path: &str, appends: bool) -> Check<(String, Outcome)> {
        let (absolute, mut outcome) = (self.absolute(path), Outcome::default());
        let text = self.text_of(path, &mut outcome).filter(|_| appends).unwrap_or_default();
        outcome.hints.retain(|_| appends);
        if self.is_directory(&absolute) {
            return Err(format!("`{path}` is a directory"));
        }
        self.store(absolute.clone(), &text)?;
        if is_node_configuration(path) {
            outcome
                .hints
                .push("nodes do not read this file: use `kafka-configs`, or Settings in a broker's menu".to_owned());
        }
        Ok((absolute, outcome))
    }

    pub(super) fn append_to_file(&mut self, path: &str, text: &str) -> Check {
        let old = self.shell.files.get(path).map_or("", |old| old);
        if text.is_empty() { Ok(()) } else { self.store(path.to_owned(), &format!("{old}{text}")) }
    }

    fn store(&mut self, path: String, text: &str) -> Check {
        check_length(text.len())?;
        if path.len() > PATH_BYTES_MAX {
            return Err(format!("a path is limited to {PATH_BYTES_MAX} bytes here"));
        }
        if self.shell.files.len() >= FILES_MAX && !self.shell.files.contains_key(&path) {
            return Err(format!("the console is limited to {FILES_MAX} files: remove one with `rm`"));
        }
        self.shell_mut().files.insert(path, text.into());
        Ok(())
    }

    /// The page saves the text with a command, which is how it gets into the journal.
    pub(super) fn edit_file(&mut self, terminal: usize, path: &str) -> Done {
        let mut outcome = Outcome::default();
        let text = self.text_of(path, &mut outcome).unwrap_or_default();
        self.terminals[terminal].editing = Some(EditedFile { path: path.to_owned(), word: quote(path), text });
        Ok(outcome)
    }

    /// Every path that is not on a node's disk. A directory ends in `/`.
    fn known_paths(&self) -> BTreeSet<String> {
        let scripts = command_names().into_iter().filter(|name| name.starts_with("kafka-"));
        let samples = SAMPLES.iter().map(|(name, _)| *name).chain(["server.properties"]);
        let stock = scripts.map(|name| format!("{KAFKA_HOME}/bin/{name}.sh"));
        let stock = stock.chain(samples.map(|name| format!("{KAFKA_HOME}/config/{name}")));
        stock.chain([format!("{}/", LOG_DIRS[0])]).chain(self.shell.files.keys().cloned()).collect()
    }

    fn is_directory(&self, absolute: &str) -> bool {
        self.known_paths().iter().any(|known| is_below(known, absolute))
    }

    /// The names in one of these directories. That of a directory ends in `/`.
    pub(super) fn list_directory(&self, path: &str) -> BTreeSet<String> {
        let directory = self.absolute(path).trim_end_matches('/').to_owned() + "/";
        let below = |known: String| Some(known.strip_prefix(&directory)?.split_inclusive('/').next()?.to_owned());
        self.known_paths().into_iter().filter_map(below).collect()
    }

    /// `None` if the path is on a node's disk, or nowhere.
    pub(super) fn ls_text_files(&self, path: &str, is_long: bool) -> Option<String> {
        let absolute = self.absolute(path);
        let (parent, name) = absolute.rsplit_once('/').filter(|_| absolute != LOG_DIRS[0])?;
        let (directory, pattern) = if self.is_directory(&absolute) { (absolute.as_str(), "*") } else { (parent, name) };
        let mut names = self.list_directory(&format!("{directory}/"));
        names.retain(|name| name == pattern || pattern.contains('*') && matches(pattern, name.trim_end_matches('/')));
        let entry = |name: &String| {
            let size =
                || self.text_of(&format!("{directory}/{name}"), &mut Outcome::default()).unwrap_or_default().len();
            list_entry(name.trim_end_matches('/'), is_long, (!name.ends_with('/')).then(|| size() as u64))
        };
        (directory == absolute || !names.is_empty()).then(|| names.iter().map(entry).collect())
    }

    pub(super) fn change_directory(&mut self, call: &Call<'_>) -> Outcome {
        let path = call.operands().into_iter().rfind(|word| *word != "/d").unwrap_or("~");
        let absolute = self.absolute(path);
        if self.is_directory(&absolute) || self.is_log_directory(call, &absolute) {
            self.shell_mut().directory = Some(absolute);
            return Outcome::default();
        }
        if absolute.rsplit('/').nth(1).is_some_and(is_log_root) && is_partition(file_name(&absolute)) {
            return Outcome::error(format!("cd: {path}: No such file or directory"))
                .offer(format!("ls {}", LOG_DIRS[0]));
        }
        self.shell_mut().directory = None;
        Outcome::remark(format!("Kafka is in `{KAFKA_HOME}` here, and its tools run from any directory"))
    }

    pub(super) fn copy_file(&mut self, call: &Call<'_>) -> Done {
        let [from, to] = call.operands()[..] else { return Err(format!("usage: `{} FILE FILE`", call.name).into()) };
        if file_name(from.trim_end_matches('/')).starts_with("kafka") && !from.ends_with(".properties") {
            return Ok(Outcome::remark(super::absent::INSTALLED));
        }
        let read = self.read_files(call.terminal, call.container, call.name, &[from.to_owned()])?;
        let to =
            if self.is_directory(&self.absolute(to)) { format!("{to}/{}", file_name(from)) } else { to.to_owned() };
        let (from, (to, outcome)) = (self.absolute(from), self.open_file(&to, false)?);
        self.append_to_file(&to, &read.stdout)?;
        if call.name == "mv" && from != to {
            self.shell_mut().files.remove(&from);
        }
        Ok(Outcome { hints: [read.hints, outcome.hints].concat(), ..outcome })
    }

    pub(super) fn remove_files(&mut self, call: &Call<'_>) -> Done {
        let has = |option| call.args.iter().any(|arg| arg.starts_with('-') && arg.contains(option));
        for path in call.operands() {
            let (absolute, before) = (self.absolute(path), self.shell.files.len());
            let is_named = |known: &str| match absolute.contains('*') {
                true => {
                    matches(&absolute, known) && (has('r') || known.split('/').count() == absolute.split('/').count())
                }
                false => known == absolute || has('r') && is_below(known, &absolute),
            };
            self.shell_mut().files.retain(|known, _| !is_named(known));
            if self.shell.files.len() < before {
                continue;
            }
            if self.is_on_node(call, &absolute) {
                return Err("a node's files are read-only here: delete the topic, or start the playground again"
                    .to_owned()
                    .into());
            }
            if !has('f') {
                return Ok(Outcome::error(format!("rm: cannot remove '{path}': No such file or directory")));
            }
        }
        Ok(Outcome::default())
    }

    /// `mkdir` and `touch`.
    pub(super) fn create_files(&mut self, call: &Call<'_>) -> Done {
        for path in call.operands() {
            match call.name {
                "mkdir" => self.store(self.absolute(path).trim_end_matches('/').to_owned() + "/", "")?,
                _ => drop(self.open_file(path, true)?),
            }
        }
        Ok(Outcome::default())
    }
}
