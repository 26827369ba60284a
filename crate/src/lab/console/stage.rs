//! Prepares one command of a pipeline: expands its words, and opens its files. The result is a [`Stage`].
//!
//! The rest of the file derives from a stage what is needed to run it (a filter or a [`Call`]) and to correct it.

use std::ops::Range;

use super::Check;
use super::commands::Call;
use super::files::OpenMode;
use super::job::Shell;
use super::outcome::Outcome;
use super::pipeline::reads_pipe;
use super::variables::UnsetVariable;
use crate::basics::message::message;
use crate::basics::sh::{Command, Field, Filter, Nesting, Redirection, Scope, Stream, Word};
use crate::kafka::tools::command_line::{ContainerInput, EnvironmentChange, Launch};

/// A command such as `grep` or `tee`, which processes the previous stage's output as that arrives.
#[derive(Debug, Clone)]
pub(super) struct PipeFilter {
    pub filter: Filter,
    /// The files to which `tee` copies the filter's output.
    pub copies: Vec<String>,
}

/// A stage that is a filter, such as `grep x FILE`.
pub(super) struct FilterCommand {
    pub filter: PipeFilter,
    /// The files that the filter reads in place of its standard input.
    pub files: Vec<String>,
}

/// Where a command's standard output or standard error goes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) enum Sink {
    /// The terminal, or the innermost command substitution.
    Stdout,
    Stderr,
    Pipe,
    File(String),
    #[default]
    Null,
}

/// A command with its words expanded.
#[derive(Debug, Clone, Default)]
pub(super) struct Stage {
    /// The command as it was written.
    pub source: String,
    /// Where the command is in the line.
    pub range: Option<Range<usize>>,
    pub nesting: Nesting,
    pub fields: Vec<Field>,
    /// The values of `fields`.
    pub words: Vec<String>,
    /// All of standard input, unless that is the terminal.
    pub input: Option<String>,
    /// Whether the command is in `bash -c SCRIPT`, and gets its standard input from that script.
    pub has_input_in_script: bool,
    /// A variable without a value that has reached the stage or its pipeline. It is known once the stage has started.
    pub unset_variable: Option<UnsetVariable>,
    pub stdout: Sink,
    pub stderr: Sink,
    pub is_background: bool,
}

impl Shell<'_> {
    /// Expands a command, and opens the files that it writes. A command that has only assignments is carried out.
    ///
    /// The outer error ends the whole line. The inner one, a missing input file, ends only the pipeline.
    pub(crate) fn stage(&mut self, command: &Command, stdout: Sink) -> Check<Result<Stage, Box<Outcome>>> {
        self.job.assigned_in_front = assigned_in_front(command);
        let stage = self.expand_command(command, stdout);
        self.job.assigned_in_front.clear();
        stage
    }

    fn expand_command(&mut self, command: &Command, stdout: Sink) -> Check<Result<Stage, Box<Outcome>>> {
        let fields = self.expand_words(&command.words)?;
        if command.words.is_empty() {
            self.assign_variables(command)?;
        }

        let words: Vec<String> = fields.iter().map(|field| field.value.clone()).collect();
        // Refuse a file pattern only where bash's expansion would matter. Other commands, such as `ls` and `rm`, expand
        // patterns themselves or ignore their files.
        let name = Launch::of(&words).name;
        if reads_pipe(&name) || name == "echo" || name == "printf" {
            self.refuse_file_patterns(&fields)?;
        }

        let Command { source, range, nesting, is_background, has_input_in_script, .. } = command.clone();
        let mut stage = Stage {
            source,
            range,
            nesting,
            fields,
            words,
            input: None,
            has_input_in_script,
            unset_variable: None,
            stdout,
            stderr: Sink::Stderr,
            is_background,
        };

        for redirection in &command.redirections {
            match redirection {
                Redirection::Input(path) => {
                    let path = self.path(path)?;
                    let node = self.node_of(None);
                    // In a real terminal, bash opens the file, so an error begins with that name.
                    let read = match self.console.files.read(self.cluster, node, "bash", &[path]) {
                        Ok(read) => read,
                        Err(failure) => return Ok(Err(failure)),
                    };
                    let Outcome { stdout: file_text, .. } = self.print_hints_and_offers(read);
                    stage.input = Some(file_text);
                }
                // A here-document or a here-string.
                Redirection::Text(word) => {
                    let text = word.value(self)?;
                    stage.input = Some(if text.is_empty() || text.ends_with('\n') { text } else { text + "\n" });
                }
                Redirection::Captured(capture) => stage.input = Some(self.output(*capture).to_owned()),
                Redirection::Output { stream, path, appends } => {
                    let mode = if *appends { OpenMode::Append } else { OpenMode::Truncate };
                    self.redirect_output(&mut stage, stream, path, mode)?;
                }
            }
        }

        self.job.count_bytes(stage.input.as_ref().map_or(0, String::len))?;
        Ok(Ok(stage))
    }

    /// Expands a program and its arguments. Only the program's name matters, so variables in its directory, as in
    /// `$KAFKA_DIR/bin/…`, need no value.
    fn expand_words(&mut self, words: &[Word]) -> Check<Vec<Field>> {
        let (program, args) = words.split_at(words.len().min(1));
        let mut fields = match program.iter().find_map(|word| word.path_of_program()) {
            Some(path) => vec![path],
            None => self.expand(program)?,
        };
        fields.extend(self.expand(args)?);
        Ok(fields)
    }

    fn assign_variables(&mut self, command: &Command) -> Check {
        for (name, word) in &command.assignments {
            let value = word.value(self)?;
            self.job.count_bytes(value.len())?;
            self.assign(&command.nesting, name, &value)?;
        }
        Ok(())
    }

    fn redirect_output(&mut self, stage: &mut Stage, stream: &Stream, path: &Word, mode: OpenMode) -> Check {
        let sink = match self.path(path)?.as_str() {
            "/dev/null" | "nul" | "NUL" => Sink::Null,
            "/dev/stdout" => stage.stdout.clone(),
            "/dev/stderr" => stage.stderr.clone(),
            path => Sink::File(self.open_file(path, mode)?),
        };

        // `&>` redirects both streams.
        if *stream != Stream::Stderr {
            stage.stdout = sink.clone();
        }
        if *stream != Stream::Stdout {
            stage.stderr = sink;
        }
        Ok(())
    }

    /// The first unset variable in the stage's words, its input, or the names of the files that it writes.
    pub(crate) fn unset_variable_in(&self, stage: &Stage) -> Option<UnsetVariable> {
        // The program's own path is skipped. Only its end matters, so `$KAFKA_DIR/bin/kafka-topics.sh` needs no value.
        let launch = Launch::of(&stage.words);
        let before_program = &stage.words[..launch.program_index];
        let written_files = [&stage.stdout, &stage.stderr]
            .into_iter()
            .filter_map(|sink| match sink {
                Sink::File(path) => Some(path),
                _ => None,
            });

        let mut texts = before_program
            .iter()
            .chain(launch.args)
            .chain(&stage.input)
            .chain(written_files);
        texts.find_map(|text| self.console.unexpanded.first_in(text)).cloned()
    }

    /// The file of a redirection.
    fn path(&mut self, word: &Word) -> Check<String> {
        let fields = self.expand(std::slice::from_ref(word))?;
        self.refuse_file_patterns(&fields)?;
        match fields.as_slice() {
            [path] => Ok(path.value.clone()),
            _ => Err(message!("sh-ambiguous-redirect", word = word.source)),
        }
    }

    fn open_file(&mut self, path: &str, mode: OpenMode) -> Check<String> {
        let (path, outcome) = self.console.files.open(self.cluster, path, mode)?;
        self.print_hints_and_offers(outcome);
        Ok(path)
    }

    /// The stage as a filter, or `None` if it is another command. For `tee`, this opens the files that it writes.
    pub(crate) fn filter(&mut self, stage: &Stage) -> Check<Option<FilterCommand>> {
        let Launch { name, args, .. } = Launch::of(&stage.words);
        if name == "tee" {
            return Ok(Some(FilterCommand { filter: self.tee(args)?, files: Vec::new() }));
        }

        let Some((filter, files)) = Filter::new(&name, args).transpose()? else { return Ok(None) };
        Ok(Some(FilterCommand { filter: PipeFilter { filter, copies: Vec::new() }, files }))
    }

    fn tee(&mut self, args: &[String]) -> Check<PipeFilter> {
        let appends = args.iter().any(|arg| arg == "-a" || arg == "--append");
        let mode = if appends { OpenMode::Append } else { OpenMode::Truncate };

        let mut copies = Vec::new();
        for path in args.iter().filter(|arg| !arg.starts_with('-')) {
            copies.push(self.open_file(path, mode)?);
        }
        Ok(PipeFilter { filter: Filter::default(), copies })
    }

    /// The node that a command runs on, if it or its terminal names one.
    fn node_of(&self, container: Option<&str>) -> Option<i32> {
        match container {
            Some(name) => self.cluster.node_of_container(name),
            None => self.console.terminals[self.terminal].container,
        }
    }

    /// The stage as the table of commands takes it. `launch` is what `Launch::of` has found in the stage's words.
    pub(crate) fn call<'s>(&self, stage: &'s Stage, launch: &'s Launch<'s>) -> Call<'s> {
        Call {
            terminal: self.terminal,
            event: self.event,
            container: launch.container,
            node: self.node_of(launch.container),
            source: &stage.source,
            nesting: &stage.nesting,
            name: &launch.name,
            program: &stage.fields[launch.program_index..],
            args: launch.args,
            input: stage.input.as_deref(),
            container_input: if stage.has_input_in_script { ContainerInput::Passed } else { launch.container_input },
            unset_variable: stage.unset_variable.as_ref(),
            prints_to_terminal: stage.stdout == Sink::Stdout && self.job.captures.is_empty(),
            is_last: !self.job.has_more(),
        }
    }

    /// The text of the current statement, with `program` in place of the current stage's program and arguments.
    pub(crate) fn statement_with(&self, program: &str) -> String {
        let stage = &self.job.pipeline.current;
        let around_stage = stage
            .range
            .clone()
            .and_then(|range| self.job.statement.split_around(range));
        let Some((before, after)) = around_stage else { return program.to_owned() };

        // What precedes the program in the stage, such as `docker exec NAME`, is kept.
        let program_start =
            program_ranges(stage).map_or(0, |ranges| ranges.first().map_or(stage.source.len(), |name| name.start));
        let before_program = &stage.source[..program_start];
        format!("{before}{before_program}{program}{after}")
    }
}

/// Where the program's name and each of its arguments are in the stage's source. The source is searched backwards, from
/// the last argument to the name. Returns `None` if one of them is not found.
pub(super) fn program_ranges(stage: &Stage) -> Option<Vec<Range<usize>>> {
    let program_fields = &stage.fields[Launch::of(&stage.words).program_index..];
    let mut ranges = Vec::new();
    let mut start = stage.source.len();
    for field in program_fields.iter().rev() {
        start = stage.source[..start].rfind(&field.source)?;
        ranges.push(start..start + field.source.len());
    }

    ranges.reverse();
    Some(ranges)
}

/// The variables that only the command's program gets, as in `NAME=value program` and `docker exec -e NAME=value …`.
///
/// Bash expands the command's words without them.
fn assigned_in_front(command: &Command) -> Vec<String> {
    // A command without words is an ordinary assignment.
    if command.words.is_empty() {
        return Vec::new();
    }

    let written: Vec<String> = command
        .words
        .iter()
        .map(|word| word.unexpanded().unwrap_or_default())
        .collect();
    let launcher = &written[..Launch::of(&written).program_index];

    let mut names: Vec<String> = command.assignments.iter().map(|(name, _)| name.clone()).collect();
    for change in EnvironmentChange::all_in(launcher) {
        if let EnvironmentChange::Set { name, .. } = change {
            names.push(name.to_owned());
        }
    }
    names
}
