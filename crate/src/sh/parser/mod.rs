//! Compiles a command line to a script. A command substitution becomes operations in front of its pipeline.

mod expansions;
mod redirections;
mod unsupported;
mod words;

use std::ops::Range;

use self::words::Role;
use super::repairs::{Repair, Repairs};
use super::word::{Part, Word, is_name, split_name};
use super::{Command, Line, Operation, Redirection, Script, Statement, base_name, without_prompt};
use crate::message::{Message, message};

/// How deeply substitutions, loops and groups may be nested.
const DEPTH_MAX: usize = 8;

/// The commands whose arguments are text. Typographic dashes stay in those arguments, except in short options.
const TEXT_COMMANDS: [&str; 3] = ["echo", "printf", "grep"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SyntaxError {
    /// The command continues on the next line.
    Incomplete,
    /// The command continues on the next line, and will be refused when it is complete.
    IncompleteUnsupported(Message),
    Invalid(Message),
}

type Parsed<T = ()> = Result<T, SyntaxError>;

/// The text that is being parsed, and the position in it.
#[derive(Default)]
struct Source {
    text: String,
    at: usize,
    /// The position of `text` in the whole line. It is `None` if the line does not contain `text` literally, as for a
    /// quoted script with escapes.
    origin: Option<usize>,
    /// The range of the current line's here-documents, which have been read already and must be skipped. It begins at
    /// the line break that ends the command.
    documents: Option<Range<usize>>,
}

/// What the commands within `docker exec NAME bash -c "…"` have in common.
#[derive(Default)]
struct InlineScript {
    /// The words before `bash`.
    prefix: Vec<Word>,
    inherited_variables: Vec<String>,
}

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

#[derive(Default)]
struct Parser {
    source: Source,
    script: Script,
    depth: usize,
    /// Whether `)` ends a word.
    is_in_parentheses: bool,
    inline_script: InlineScript,
    repairs: Repairs,
    /// The error for the first unsupported construct in the line. Parsing continues after it, to find where the refused
    /// command ends.
    limit: Option<Message>,
    /// The size of the words that brace expansion has produced.
    expanded_bytes: usize,
}

pub fn parse(line: &str) -> Parsed<Line> {
    let text = without_prompt(line).replace("\r\n", "\n");
    let mut parser = Parser { source: Source { text, origin: Some(0), ..Source::default() }, ..Parser::default() };

    // Removing the prompt has also removed any indentation. Bash would not skip one that has spaces outside of ASCII.
    let is_unusual_space = |indent: &str| indent.trim().is_empty() && !indent.is_ascii();
    if line.strip_suffix(&parser.source.text).is_some_and(is_unusual_space) {
        parser.repair(Repair::Space, 0..0, "");
    }

    match (parser.list(""), parser.limit.take()) {
        (Err(SyntaxError::Incomplete), Some(limit)) => return Err(SyntaxError::IncompleteUnsupported(limit)),
        (_, Some(limit)) => return Err(SyntaxError::Invalid(limit)),
        (parsed, None) => parsed?,
    }

    let repaired = parser.repairs.applied_to(&parser.source.text);
    Ok(Line { script: parser.script, repairs: parser.repairs.kinds, repaired })
}

impl Parser {
    /// Notes that bash needs `replacement` in place of a range of the current source.
    fn repair(&mut self, kind: Repair, range: Range<usize>, replacement: &str) {
        self.repairs.add(kind);
        if let Some(origin) = self.source.origin {
            self.repairs
                .edit(origin + range.start..origin + range.end, replacement);
        }
    }

    /// Notes that bash needs `replacement` in place of the character that has just been read.
    fn repair_last(&mut self, kind: Repair, read: char, replacement: &str) {
        self.repair(kind, self.source.at - read.len_utf8()..self.source.at, replacement);
    }

    fn rest(&self) -> &str {
        &self.source.text[self.source.at..]
    }

    fn eat(&mut self, token: &str) -> bool {
        let is_next = self.rest().starts_with(token);
        if is_next {
            self.source.at += token.len();
        }
        is_next
    }

    /// Reads one character. At the end of a line, it also skips the here-documents that have been read ahead.
    fn next(&mut self) -> Option<char> {
        let c = self.rest().chars().next()?;
        match self
            .source
            .documents
            .take_if(|documents| documents.start == self.source.at)
        {
            Some(documents) => self.source.at = documents.end,
            None => self.source.at += c.len_utf8(),
        }
        Some(c)
    }

    fn is_at_keyword(&self, keyword: &str) -> bool {
        let Some(after) = self.rest().strip_prefix(keyword) else { return false };
        let is_delimiter = |c: char| c.is_whitespace() || ";&|<>)".contains(c);
        keyword == ")" || after.chars().next().is_none_or(is_delimiter)
    }

    fn keyword(&mut self, keyword: &str) -> bool {
        self.is_at_keyword(keyword) && self.eat(keyword)
    }

    fn unexpected<T>(&self) -> Parsed<T> {
        if self.rest().is_empty() {
            return Err(SyntaxError::Incomplete);
        }

        let token = self.rest().split_whitespace().next().unwrap_or("newline");
        Err(SyntaxError::Invalid(message!("sh-syntax-error", token)))
    }

    fn skip_separators(&mut self, separators: &[char]) -> Parsed {
        self.skip_blanks()?;
        while self.rest().starts_with(separators) {
            self.next();
            self.skip_blanks()?;
        }
        Ok(())
    }

    /// Calls `parse` one level deeper, for the inside of a construct.
    fn nested<T>(&mut self, is_in_parentheses: bool, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        if self.depth == DEPTH_MAX {
            return Err(SyntaxError::Invalid(message!("sh-nesting-limit", max = DEPTH_MAX)));
        }

        let outer = std::mem::replace(&mut self.is_in_parentheses, is_in_parentheses);
        self.depth += 1;
        let parsed = parse(self);
        self.depth -= 1;
        self.is_in_parentheses = outer;
        parsed
    }

    /// Calls `parse` one level deeper, where `)` ends a word.
    fn nested_in_parentheses<T>(&mut self, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.nested(true, parse)
    }

    /// Calls `parse` one level deeper, where `)` is an ordinary character.
    fn nested_plain<T>(&mut self, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.nested(false, parse)
    }

    /// Calls `parse` on text that was quoted in the line, such as the script of `bash -c`.
    ///
    /// If that text is incomplete, it is an error, because no further line can complete it.
    fn within<T>(&mut self, text: String, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        let origin = self
            .source
            .origin
            .and_then(|outer| Some(outer + self.source.text[..self.source.at].rfind(&text)?));

        let outer = std::mem::replace(&mut self.source, Source { text, origin, ..Source::default() });
        let parsed = self.nested_plain(parse).map_err(|error| match error {
            SyntaxError::Incomplete => SyntaxError::Invalid(message!("sh-not-closed")),
            error => error,
        });
        self.source = outer;
        parsed
    }

    /// Appends a placeholder operation, which only jumps to the next one, and returns its index for later replacement.
    fn reserve(&mut self) -> usize {
        self.script.push(Operation::Jump(self.script.len() + 1));
        self.script.len() - 1
    }

    /// Ends the capture that begins at a reserved operation.
    fn captured(&mut self, capture: usize, is_quoted: bool) -> Part {
        self.script[capture] = Operation::Capture;
        self.script.push(Operation::EndCapture(capture));
        Part::Output { capture, is_quoted }
    }

    /// Parses statements up to `closer`, or up to the end if that is empty.
    fn list(&mut self, closer: &str) -> Parsed {
        loop {
            self.skip_separators(&['\n', ';'])?;
            if self.rest().is_empty() {
                return if closer.is_empty() { Ok(()) } else { Err(SyntaxError::Incomplete) };
            }
            if !closer.is_empty() && self.keyword(closer) {
                return Ok(());
            }
            match self.limit {
                Some(_) => self.skip_statement()?,
                None => self.statement()?,
            }
        }
    }

    /// Parses pipelines that `&&` and `||` join.
    fn statement(&mut self) -> Parsed {
        let mut statements = Vec::new();
        let mut skip = None;
        loop {
            if self.depth == 0 {
                statements.push(PendingStatement { operation: self.reserve(), start: self.source.at });
            }
            self.pipeline()?;
            if let Some(PendingSkip { operation, is_and }) = skip {
                // `&&` skips the pipeline after a failure, and `||` after a success.
                self.script[operation] = Operation::SkipIf { has_failed: is_and, to: self.script.len() };
            }

            let is_and = self.eat("&&");
            if !is_and && !self.eat("||") {
                break;
            }
            self.skip_separators(&['\n'])?;
            skip = Some(PendingSkip { operation: self.reserve(), is_and });
        }

        for PendingStatement { operation, start } in statements {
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
    /// instead, and adds commands only if it is part of a pipeline or has redirections.
    fn stage(&mut self, commands: &mut Vec<Command>) -> Parsed {
        let start = self.reserve();
        if self.compound()? {
            return self.end_compiled_stage(start, Command::default(), commands);
        }

        let mut command = self.simple_command()?;
        if self.inline_script(&mut command)? {
            return self.end_compiled_stage(start, command, commands);
        }

        let has_input = !commands.is_empty() || command.redirections.iter().any(Redirection::is_input);
        command.has_input_in_script = has_input && !self.inline_script.prefix.is_empty();
        commands.push(command);
        Ok(())
    }

    /// Reads the redirections after a loop, a group or an inline script, and connects it to its pipeline. Its
    /// operations follow the reserved one at `start`.
    fn end_compiled_stage(&mut self, start: usize, mut command: Command, commands: &mut Vec<Command>) -> Parsed {
        while self.redirection(&mut command)? {}
        let has_input = !commands.is_empty() || command.redirections.iter().any(Redirection::is_input);
        if has_input {
            commands.extend(self.only_pipeline_since(start, command.redirections));
        } else if !command.redirections.is_empty() || self.is_at_pipe() {
            // The output goes to a file or a pipe. It is captured, and an added `cat` passes it on.
            let output = Word { parts: vec![self.captured(start, true)], ..Word::default() };
            command.redirections.push(Redirection::Text(output));
            commands.push(Command { words: vec![Word::text("cat")], ..command });
        }
        Ok(())
    }

    /// Removes the pipeline that a group has compiled since `start`, and returns its commands with the group's
    /// redirections added.
    ///
    /// This serves a group that reads input. The console refuses such a group unless it is exactly one pipeline.
    fn only_pipeline_since(&mut self, start: usize, redirections: Vec<Redirection>) -> Vec<Command> {
        // Unused placeholders are jumps, and do not count.
        let operations = self.script[start..]
            .iter()
            .filter(|operation| !matches!(operation, Operation::Jump(_)))
            .count();
        let mut commands = match self.script.pop() {
            Some(Operation::Pipeline(commands)) if operations == 1 => commands,
            _ => {
                self.note_limit(message!("sh-group-input"));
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
    fn compound(&mut self) -> Parsed<bool> {
        if self.unsupported_compound()? {
            return Ok(true);
        }
        if self.keyword("for") {
            self.nested(self.is_in_parentheses, Parser::for_loop)?;
        } else if self.eat("(") {
            self.nested_in_parentheses(|parser| parser.list(")"))?;
        } else if begins_group(self.rest()) && self.eat("{") {
            self.nested(self.is_in_parentheses, |parser| parser.list("}"))?;
        } else {
            return Ok(false);
        }
        Ok(true)
    }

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
        self.script[head] = Operation::NextValue { variable, end: self.script.len() };
        Ok(())
    }

    fn simple_command(&mut self) -> Parsed<Command> {
        let start = self.source.at;
        let mut command = Command::default();
        let mut end = start;
        loop {
            // `// text` is a comment after other commands, but an argument of `echo`, `printf` and `grep`.
            if has_text_command(&command.words) && self.skip_to_slashes() {
                command.words.push(self.adjacent_word(Role::Text)?.word);
                continue;
            }
            if self.redirection(&mut command)? {
                continue;
            }

            if command.words.is_empty() && self.is_at_assignment()? {
                command.assignments.push(self.assignment()?);
            } else if !self.argument(&mut command.words)? {
                break;
            }
            // The command's `source` ends before its first redirection, so a correction that replaces it keeps them.
            if command.redirections.is_empty() {
                end = self.source.at;
            }
        }

        if self.source.at == start {
            return self.unexpected();
        }

        command.source = self.source.text[start..end].to_owned();
        command.range = self.source.origin.map(|origin| origin + start..origin + end);
        if !command.words.is_empty() {
            command.words.splice(..0, self.inline_script.prefix.iter().cloned());
            command
                .inherited_variables
                .clone_from(&self.inline_script.inherited_variables);
        }
        Ok(command)
    }

    /// Whether `NAME=` comes next. An array and `+=` are refused.
    fn is_at_assignment(&mut self) -> Parsed<bool> {
        let (name, after) = split_name(self.rest());
        if !is_name(name) {
            return Ok(false);
        }
        if after.starts_with("=(") || after.starts_with("+=") {
            let written = format!("{name}{}…", &after[..2]);
            self.refuse(&written, message!("sh-use-assignment"));
            self.skip_array()?;
            return Ok(false);
        }
        Ok(after.starts_with('='))
    }

    fn assignment(&mut self) -> Parsed<(String, Word)> {
        let name = split_name(self.rest()).0.to_owned();
        let mut value = self.adjacent_word(Role::Text)?.word;
        // The word was read with its `NAME=`, which is not part of the value.
        if let Some(Part::Text(text)) = value.parts.first_mut() {
            text.drain(..=name.len());
        }
        Ok((name, value))
    }

    /// Reads the next word, repairs its dashes, expands its braces, and adds the results to `words`.
    ///
    /// Returns false at the end of the command.
    fn argument(&mut self, words: &mut Vec<Word>) -> Parsed<bool> {
        let is_text = has_text_command(words);
        let is_export = words.first().is_some_and(|first| first.source == "export");
        let role = if is_text || is_export { Role::Text } else { Role::Argument };
        let Some(mut written) = self.written_word(role)? else { return Ok(false) };

        let source = &written.word.source;
        let (name, after) = split_name(source);
        let is_short_option = words::starts_with_option(source) && source.chars().count() <= 3;
        let repairs_dashes = !is_text || is_short_option;
        written.word.is_declaration = is_export && is_name(name) && after.starts_with('=');
        if repairs_dashes {
            written.word = self.with_hyphens(&written.word);
        }

        if !is_text && written.is_template(words.last().map_or("", |last| &last.source)) {
            words.push(self.keep_braces(written));
            return Ok(true);
        }

        let declaration = written.word.is_declaration.then(|| written.word.source.clone());
        let expanded = self.expand_braces(written)?;
        // In `export A={x,y}$B`, bash splits the value of `$B`, unlike in other declarations. The console refuses that.
        if let Some(source) = declaration
            && expanded.len() > 1
        {
            self.refuse(&source, message!("sh-use-words"));
        }

        for word in expanded {
            words.push(if repairs_dashes { word.with_hyphens() } else { word });
        }
        Ok(true)
    }

    /// If the command ends in `bash -c SCRIPT`, compiles that script to operations and returns true.
    ///
    /// The caller then uses only the command's redirections.
    fn inline_script(&mut self, command: &mut Command) -> Parsed<bool> {
        let [prefix @ .., shell, flag, word] = command.words.as_slice() else { return Ok(false) };
        let is_shell = ["bash", "sh", "zsh"].contains(&base_name(&shell.source));
        if !is_shell || !matches!(flag.unexpanded().as_deref(), Some("-c" | "-lc")) {
            return Ok(false);
        }

        let mut script = String::new();
        for part in &word.parts {
            let Some(written) = part.written() else { return Ok(false) };
            if let Part::Variable { name, .. } = part
                && hides_variable(&script, name)
            {
                self.refuse(&format!("bash -c \"… {written} …\""), message!("sh-use-single-quotes"));
            }
            script += written;
        }

        let inherited_variables = inherited_variables(&script, word, prefix);
        let inner = InlineScript { prefix: prefix.to_vec(), inherited_variables };
        let outer = std::mem::replace(&mut self.inline_script, inner);
        self.within(script, |parser| parser.list(""))?;
        self.inline_script = outer;
        Ok(true)
    }
}

fn has_text_command(words: &[Word]) -> bool {
    words.iter().any(|word| TEXT_COMMANDS.contains(&&*word.source))
}

/// Whether the text begins with the `{` of a group of commands. Pasted JSON also begins with a brace.
fn begins_group(text: &str) -> bool {
    let Some(after) = text.strip_prefix('{') else { return false };
    let first = after.split_whitespace().next().unwrap_or_default();
    let is_json_key = first.starts_with('"') || first.ends_with(':');
    (after.is_empty() || after.starts_with(char::is_whitespace)) && !is_json_key
}

/// Whether the console and bash would give different values to the variable `name`, if it follows the text `script`.
///
/// Bash expands a variable in `bash -c "…"` before it parses the script, and the console when it runs the script.
/// The results differ if the script up to there has opened single quotes, or has set the variable.
fn hides_variable(script: &str, name: &str) -> bool {
    script.matches('\'').count() % 2 == 1 || sets_variable(script, name)
}

/// Whether the script has `NAME=value`, also after `export`, or a loop `for NAME`.
fn sets_variable(script: &str, name: &str) -> bool {
    script.split([';', '&', '\n']).any(|statement| {
        let command = statement
            .trim_start()
            .trim_start_matches("do ")
            .trim_start_matches("export ");
        let (first, after) = split_name(command);
        let (second, _) = split_name(after.trim_start());

        let is_assignment = first == name && after.starts_with('=') && after.len() > 1;
        is_assignment || (first == "for" && second == name)
    })
}

/// The variables that the script of `bash -c` expects in its environment. `word` is the script as it is written, and
/// `prefix` the words before `bash`.
fn inherited_variables(script: &str, word: &Word, prefix: &[Word]) -> Vec<String> {
    let mut names = Vec::new();
    for part in &word.parts {
        // The outer shell expands a `Part::Variable` itself.
        let Part::Text(text) = part else { continue };

        for after_dollar in text.split('$').skip(1) {
            let (name, _) = split_name(after_dollar.trim_start_matches('{'));
            // The words before `bash` may pass the variable, as in `docker exec -e NAME=…`.
            let is_passed = prefix
                .iter()
                .any(|word| word.source.split(['=', '"', '\'']).any(|piece| piece == name));
            if !is_passed && !sets_variable(script, name) {
                names.push(name.to_owned());
            }
        }
    }
    names
}
