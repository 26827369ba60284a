//! Compiles lists of statements, pipelines, loops and groups to operations.
//!
//! An operation that depends on later text is first reserved, and filled in afterwards. A reserved operation that is
//! not needed remains as a jump to the next one. Without those, `a && b` compiles to:
//!
//! ```text
//! Statement("a && b")
//! Pipeline([a])
//! SkipIf { has_failed: true, to: the end }
//! Statement("b")
//! Pipeline([b])
//! ```
//!
//! There is a `Statement` for each pipeline, with the text from that pipeline to the end. A failure is reported with
//! that text, and a correction replaces it. The commands inside a loop, a group or a substitution have no `Statement`
//! of their own.
//!
//! A `Pipeline` holds only simple commands. A loop, a group or the script of `bash -c` is a *compiled stage*: it
//! becomes operations in front of its pipeline, as a command substitution does. It joins the pipeline in two ways:
//!
//! - Its output is captured, and an added `cat` passes it on. So `{ a; b; } | c` runs like `cat <<< "$(a; b)" | c`.
//! - If it reads input, it must be one pipeline, whose commands take its place: `a | { b | c; }` becomes `a | b | c`.

use super::words::Role;
use super::{Parsed, Parser, Source, SyntaxError};
use crate::basics::message::message;
use crate::basics::sh::{Command, Operation, Redirection, Statement, Word, is_name};

/// A reserved operation that will become the `Operation::Statement` of a top-level pipeline.
struct PendingStatement {
    operation: usize,
    /// The pipeline's position in the text.
    start: usize,
}

/// A reserved operation that will become the `Operation::SkipIf` of `&&` or `||`, once its target is known.
struct PendingSkip {
    operation: usize,
    is_and: bool,
}

impl Parser {
    /// Parses statements up to `closer`, or up to the end if that is empty.
    pub(super) fn list(&mut self, closer: &str) -> Parsed {
        loop {
            self.skip_separators(&['\n', ';'])?;
            if self.rest().is_empty() {
                return if closer.is_empty() { Ok(()) } else { Err(SyntaxError::Incomplete) };
            }
            if !closer.is_empty() && self.keyword(closer) {
                return Ok(());
            }
            match self.refusal {
                Some(_) => self.skip_statement()?,
                None => self.statement()?,
            }
        }
    }

    /// Parses pipelines that `&&` and `||` join, and a `&` after them.
    pub(super) fn statement(&mut self) -> Parsed {
        let mut pending_statements = Vec::new();
        // The skip that precedes the pipeline being parsed. The first pipeline has none.
        let mut skip = None;
        loop {
            let is_top_level = self.depth == 0;
            if is_top_level {
                pending_statements.push(PendingStatement { operation: self.reserve(), start: self.source.at });
            }
            self.pipeline()?;
            if let Some(PendingSkip { operation, is_and }) = skip {
                // `&&` skips the pipeline after a failure, and `||` after a success.
                self.script[operation] = Operation::SkipIf { has_failed: is_and, to: self.script.len() };
            }

            let is_and = if self.eat("&&") {
                true
            } else if self.eat("||") {
                false
            } else {
                break;
            };
            self.skip_separators(&['\n'])?;
            skip = Some(PendingSkip { operation: self.reserve(), is_and });
        }

        for PendingStatement { operation, start } in pending_statements {
            self.script[operation] = Operation::Statement(self.statement_since(start));
        }
        if self.eat("&")
            && let Some(Operation::Pipeline(commands)) = self.script.last_mut()
        {
            for command in commands {
                command.is_background = true;
            }
        }
        Ok(())
    }

    /// The statement from `start` to the current position, with its here-documents.
    fn statement_since(&self, start: usize) -> Statement {
        let Source { text, at, documents, .. } = &self.source;
        let mut statement = Statement { text: text[start..*at].trim_end().to_owned(), range: start..*at };

        if let Some(documents) = documents {
            statement.text += text[documents.clone()].trim_end();
            statement.range.end = documents.end;
        }
        statement
    }

    fn is_at_pipe(&self) -> bool {
        self.rest().starts_with('|') && !self.rest().starts_with("||")
    }

    fn pipeline(&mut self) -> Parsed {
        let mut commands = Vec::new();
        loop {
            self.stage(&mut commands)?;
            if !self.is_at_pipe() {
                break;
            }
            self.next();
            self.skip_separators(&['\n'])?;
        }

        if !commands.is_empty() {
            self.script.push(Operation::Pipeline(commands));
        }
        Ok(())
    }

    /// Parses one stage of a pipeline, and adds it to `commands`, which holds the earlier stages.
    ///
    /// A simple command is added as it is. A loop, a group or the script of `bash -c` is compiled to operations
    /// instead, and adds commands only if it is part of a pipeline or has redirections. As in bash, each stage of a
    /// pipeline of several is a subshell.
    fn stage(&mut self, commands: &mut Vec<Command>) -> Parsed {
        // If the stage turns out to be compiled and its output is needed, the capture begins here.
        let first_operation = self.reserve();
        let start = self.reserve();
        let follows_pipe = !commands.is_empty();
        self.starting_at(start, |parser| parser.stage_commands(first_operation, commands))?;

        if follows_pipe || self.is_at_pipe() {
            self.script[start] = Operation::BeginSubshell { outer: self.nesting.clone(), inline: None };
        }
        Ok(())
    }

    fn stage_commands(&mut self, first_operation: usize, commands: &mut Vec<Command>) -> Parsed {
        if self.compound()? {
            return self.end_compiled_stage(first_operation, Command::default(), commands);
        }

        let mut command = self.simple_command()?;
        if self.inline_script(&mut command)? {
            return self.end_compiled_stage(first_operation, command, commands);
        }

        // The prefix is the `docker exec NAME` before the `bash -c` whose script is being parsed.
        let is_in_wrapped_script = !self.inline_script.prefix.is_empty();
        command.has_input_in_script = is_in_wrapped_script && has_input(&command, commands);
        commands.push(command);
        Ok(())
    }

    /// Reads the redirections after a loop, a group or an inline script, and connects that stage to its pipeline.
    ///
    /// The stage's operations follow the reserved `first_operation`. `command` has the redirections that were read
    /// before.
    fn end_compiled_stage(
        &mut self,
        first_operation: usize,
        mut command: Command,
        commands: &mut Vec<Command>,
    ) -> Parsed {
        while self.redirection(&mut command)? {}

        if has_input(&command, commands) {
            commands.extend(self.take_only_pipeline(first_operation, command.redirections));
        } else if !command.redirections.is_empty() || self.is_at_pipe() {
            // The output goes to a file or a pipe. It is captured, and an added `cat` passes it on.
            self.end_capture(first_operation);
            command.redirections.push(Redirection::Captured(first_operation));
            commands.push(Command { words: vec![Word::text("cat")], ..command });
        }
        Ok(())
    }

    /// Removes the pipeline that a group has compiled since `first_operation`, and returns its commands with the
    /// group's redirections added.
    ///
    /// This serves a group that reads input. The console refuses such a group unless it is exactly one pipeline.
    fn take_only_pipeline(&mut self, first_operation: usize, redirections: Vec<Redirection>) -> Vec<Command> {
        // Reserved operations that were not needed are jumps, and do not count. A subshell can begin before the pipeline.
        let operation_count = self.script[first_operation..]
            .iter()
            .filter(|operation| !matches!(operation, Operation::Jump(_) | Operation::BeginSubshell { .. }))
            .count();
        let mut commands = match self.script.pop() {
            Some(Operation::Pipeline(commands)) if operation_count == 1 => commands,
            _ => {
                self.note_refusal(message!("sh-group-input"));
                return Vec::new();
            }
        };

        for redirection in redirections {
            let command = if redirection.is_input() { commands.first_mut() } else { commands.last_mut() };
            if let Some(command) = command {
                command.redirections.push(redirection);
            }
        }
        commands
    }

    /// Parses a loop or a group, and returns whether one came next.
    pub(super) fn compound(&mut self) -> Parsed<bool> {
        if self.unsupported_compound()? {
            return Ok(true);
        }
        if self.keyword("for") {
            self.nested(self.is_in_parentheses, Parser::for_loop)?;
        } else if self.eat("(") {
            self.parenthesized_list()?;
        } else if begins_group(self.rest()) && self.eat("{") {
            self.nested(self.is_in_parentheses, |parser| parser.list("}"))?;
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Parses the rest of `( … )` or `$( … )`.
    pub(super) fn parenthesized_list(&mut self) -> Parsed {
        self.in_subshell(None, |parser| parser.nested_in_parentheses(|parser| parser.list(")")))
    }

    /// Parses the rest of `for NAME in WORDS; do …; done`.
    fn for_loop(&mut self) -> Parsed {
        let variable = self
            .written_word(Role::Text)?
            .map(|written| written.word.source)
            .unwrap_or_default();
        self.skip_blanks()?;
        if !is_name(&variable) || !self.keyword("in") {
            self.refuse("for", message!("sh-use-for"));
            return self.skip_loop();
        }

        let mut values = Vec::new();
        while let Some(word) = self.written_word(Role::Text)? {
            values.extend(self.expand_braces(word)?);
        }
        self.skip_separators(&['\n', ';'])?;
        if !self.keyword("do") {
            return self.unexpected();
        }

        self.script.push(Operation::BeginLoop(values));
        let head = self.reserve();
        self.list("done")?;
        self.script.push(Operation::Jump(head));
        self.script[head] = Operation::NextValue { variable, nesting: self.nesting.clone(), end: self.script.len() };
        Ok(())
    }
}

/// Whether a stage's standard input is a redirection, or a pipe from the earlier stages.
fn has_input(command: &Command, earlier_stages: &[Command]) -> bool {
    !earlier_stages.is_empty() || command.redirections.iter().any(Redirection::is_input)
}

/// Whether the text begins with the `{` of a group of commands. Pasted JSON also begins with a brace.
fn begins_group(text: &str) -> bool {
    let Some(after) = text.strip_prefix('{') else { return false };
    let first = after.split_whitespace().next().unwrap_or_default();
    let is_json_key = first.starts_with('"') || first.ends_with(':');
    (after.is_empty() || after.starts_with(char::is_whitespace)) && !is_json_key
}
