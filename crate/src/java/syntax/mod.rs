//! Parses Java 17 by recursive descent. It stops at the first error, and limits the depth of the tree.
//!
//! This file has the entry points, and the [`Parser`] with its basic operations. The grammar is in the submodules.
//!
//! The parser has two uses. It parses a whole file to a syntax tree. It also makes an [`Outline`] of a listing, which
//! may be a fragment without a class. It then records the listing's declarations and simple statements as [`Item`]s.
//! Code that is generated around a fragment, to complete it to a file, is called supplied.

#[cfg(target_arch = "wasm32")]
mod clients;
mod copied;
mod declarations;
mod erase;
mod expressions;
mod flags;
mod implied;
mod items;
mod lexer;
mod outline;
mod statements;
pub(super) mod tree;
mod types;

#[cfg(target_arch = "wasm32")]
pub(crate) use self::clients::with_client_settings_through;
pub(super) use self::copied::{for_javac, repaired};
pub(crate) use self::erase::{erase_members, redirect_references};
pub(crate) use self::items::{Item, ItemKind};
pub(super) use self::lexer::is_word;
pub(crate) use self::outline::{Outline, Part, PartKind};

use std::ops::Range;

use self::lexer::{Ignored, Token, TokenKind};
use self::tree::{Expression, Name, Position, Unit, primitive_named};
use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;
use crate::basics::spelling::excerpt;

/// The limit for the depth of the tree. The compiler recurses over it, also on the 1 MiB stack of a wasm module.
const DEPTH_MAX: usize = 150;

/// The keywords apart from the primitive types, sorted for a binary search.
const KEYWORDS: &str = "abstract assert break case catch class const continue default do else enum extends false final \
    finally for goto if implements import instanceof interface native new null package private protected public return \
    static strictfp super switch synchronized this throw throws transient true try void volatile while";

#[derive(Debug)]
pub(super) struct SyntaxError {
    pub at: Position,
    pub message: Message,
}

type Parsed<T> = Result<T, SyntaxError>;

/// Where a line of a completed file is in the user's listing.
#[derive(Debug, Clone, Copy)]
pub(super) struct LineOrigin {
    pub line: u32,
    /// What to add to a column. `None` for a supplied line.
    pub shift: Option<i32>,
}

/// Parses a file.
///
/// If the file was completed from a listing, `origins` has an entry for each line. The positions in the tree then refer
/// to the listing, and supplied code has column 0.
pub(super) fn parse(source: &str, origins: &[LineOrigin]) -> Parsed<Unit> {
    let mut parser = Parser::new(source, 1)?;
    for Token { at, .. } in &mut parser.tokens {
        // The token for the end of the source is after the last line, and takes that line's origin.
        if let Some(LineOrigin { line, shift }) = origins.get(at.line as usize - 1).or(origins.last()) {
            let column = match shift {
                Some(shift) => at.column.saturating_add_signed(*shift).max(1),
                None => 0,
            };
            *at = Position { line: *line, column };
        }
    }
    parser.unit()
}

/// An argument of a call, and its text.
pub(super) type Argument<'a> = (Expression, &'a str);

/// Finds the call at a position. Returns its byte range, from the method's name to the last parenthesis, and its
/// arguments.
pub(super) fn call_at(source: &str, at: Position) -> Option<(Range<usize>, Vec<Argument<'_>>)> {
    let mut parser = Parser::new(source, 1).ok()?;
    parser.next = parser.tokens.iter().position(|token| token.at == at)?;
    // The position of a call with a receiver is that of its dot.
    parser.eat(".");
    let start = parser.token(parser.next).start;
    parser.name().ok()?;

    let argument = |parser: &mut Parser<'_>| {
        let argument_start = parser.token(parser.next).start;
        Ok((parser.expression()?, argument_start..parser.end()))
    };
    let arguments = parser.enclosed("(", ")", argument).ok()?;
    let arguments = arguments.into_iter().map(|(value, bytes)| (value, &source[bytes]));
    Some((start..parser.end(), arguments.collect()))
}

/// Whether the call at these bytes is a statement of its own, so that its result is discarded.
pub(super) fn is_statement(source: &str, call: &Range<usize>) -> bool {
    let tokens = lexer::tokens(source, 1).unwrap_or_default();
    let is_in_receiver = |token: &&Token<'_>| {
        let is_name = matches!(token.kind, TokenKind::Word) && !matches!(token.text, "else" | "do" | "return");
        token.start >= call.start || token.text == "." || is_name
    };

    // A statement follows another one, a brace, the head of an `if` or a loop, or one of these two words.
    let before = tokens.iter().rev().find(|token| !is_in_receiver(token));
    let after = tokens.iter().find(|token| token.start >= call.end);
    before.is_none_or(|token| matches!(token.text, ";" | "{" | "}" | ")" | "->" | "else" | "do"))
        && after.is_some_and(|token| token.text == ";")
}

/// The text of the last argument of the call at a position.
pub(crate) fn last_argument(source: &str, at: Position) -> Option<&str> {
    let (_, mut arguments) = call_at(source, at)?;
    let (_, text) = arguments.pop()?;
    Some(text)
}

/// The text that closes the open brackets of an unfinished source: `);}` for `{ f(x`.
///
/// Returns `None` unless the source has `required` as a token, which means outside comments and strings.
pub(super) fn closers(source: &str, required: &str) -> Option<String> {
    let tokens = lexer::tokens(source, 1).ok()?;
    if !tokens.iter().any(|token| token.text == required) {
        return None;
    }

    let mut closers = Vec::new();
    let mut previous = "";
    for Token { text, .. } in &tokens {
        match *text {
            "(" => closers.push(")"),
            "[" => closers.push("]"),
            // A `try` block alone is not a statement, so it also gets a `finally`.
            "{" => closers.push(if previous == "try" { ";} finally {}" } else { ";}" }),
            ")" | "]" | "}" => {
                closers.pop();
            }
            _ => {}
        }
        previous = text;
    }
    Some(closers.into_iter().rev().collect())
}

struct Parser<'a> {
    source: &'a str,
    /// The text that the lexer has skipped, although javac would reject it.
    ignored: Vec<Ignored>,
    /// The items so far. This is `Some` only while an outline is made.
    items: Option<Vec<Item<'a>>>,
    /// The semicolon and braces that a listing lacks at its end. An outline tolerates that.
    ending: String,
    /// All tokens, of which the last one is the end of the source.
    tokens: Vec<Token<'a>>,
    /// Whether each token is an identifier.
    is_name: Vec<bool>,
    /// The index of the next token.
    next: usize,
    /// The depth in the tree of the node that is being parsed.
    depth: usize,
    /// The depth of the deepest node in the expression that is being parsed.
    deepest: usize,
    returns: Returns,
    /// The names of the local classes so far in the innermost class, which are used to number them.
    local_classes: Vec<Name>,
}

/// The `return` statements of the innermost lambda or method so far.
#[derive(Default)]
struct Returns {
    with_value: bool,
    without_value: bool,
}

impl<'a> Parser<'a> {
    fn new(source: &'a str, first_line: u32) -> Parsed<Parser<'a>> {
        let mut ignored = Vec::new();
        let tokens = lexer::split(source, first_line, &mut ignored)?;
        let keywords: Vec<&str> = KEYWORDS.split(' ').collect();
        let is_keyword = |word: &str| keywords.binary_search(&word).is_ok() || primitive_named(word).is_some();
        let is_name = tokens
            .iter()
            .map(|token| token.kind == TokenKind::Word && !is_keyword(token.text))
            .collect();
        Ok(Parser {
            source,
            ignored,
            items: None,
            ending: String::new(),
            tokens,
            is_name,
            next: 0,
            depth: 0,
            deepest: 0,
            returns: Returns::default(),
            local_classes: Vec::new(),
        })
    }

    /// The token at `index`. Any index past the last token gives the end of the source.
    fn token(&self, index: usize) -> &Token<'a> {
        &self.tokens[index.min(self.tokens.len() - 1)]
    }

    /// The text of the token that is `ahead` places after the next one. It is empty at the end of the source.
    fn peek(&self, ahead: usize) -> &'a str {
        self.token(self.next + ahead).text
    }

    fn is_at_end(&self) -> bool {
        self.token(self.next).text.is_empty()
    }

    /// The position of the next token.
    fn at(&self) -> Position {
        self.token(self.next).at
    }

    /// The byte after the last token that was read.
    fn end(&self) -> usize {
        let last = self.token(self.next.max(1) - 1);
        last.start + last.text.len()
    }

    fn is_name_at(&self, index: usize) -> bool {
        self.is_name.get(index) == Some(&true)
    }

    /// Consumes the next token if it is `text`, and returns whether it was.
    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.peek(0) == text;
        if is_next {
            self.next += 1;
        }
        is_next
    }

    /// Consumes `text`, or fails. Like javac, it reports a missing token at the end of the one before.
    fn expect(&mut self, text: &str) -> Parsed<()> {
        if self.eat(text) || self.supply_at_end(text) {
            return Ok(());
        }

        let error = self.expected(Message::verbatim(format!("`{text}`")));
        let before = self.token(self.next.max(1) - 1);
        let end = Position { column: before.at.column + before.text.chars().count() as u32, ..before.at };
        // That end is not used after a text block, which ends on a later line than its position. Nor is it used before
        // an ellipsis, which is itself the mistake.
        let at = if before.text.contains('\n') || self.is_at_ellipsis() { error.at } else { end };
        Err(SyntaxError { at, ..error })
    }

    fn expected(&self, what: Message) -> SyntaxError {
        self.error(match self.peek(0) {
            _ if self.is_at_ellipsis() => message!("java-ellipsis"),
            "" => message!("java-expected-at-end", what),
            found => message!("java-expected", what, found = excerpt(found)),
        })
    }

    fn is_at_ellipsis(&self) -> bool {
        self.peek(0) == "..." || (self.peek(0) == "." && self.peek(1) == ".")
    }

    fn error(&self, message: Message) -> SyntaxError {
        SyntaxError { at: self.at(), message }
    }

    fn name(&mut self) -> Parsed<Name> {
        if !self.is_name_at(self.next) {
            return Err(self.expected(message!("java-a-name")));
        }
        self.next += 1;
        Ok(self.token(self.next - 1).text.into())
    }

    /// Parses one or more items with `separator` between them.
    fn separated<T>(&mut self, separator: &str, item: fn(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(separator) {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// Parses a list with commas between `open` and `close`. It may be empty.
    fn enclosed<T>(&mut self, open: &str, close: &str, item: fn(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        self.expect(open)?;
        let items = if self.peek(0) == close { Vec::new() } else { self.separated(",", item)? };
        self.expect(close)?;
        Ok(items)
    }

    /// The index after the parenthesis that closes the one at `open`.
    fn after_parentheses(&self, open: usize) -> usize {
        let mut depth = 0;
        for (index, token) in self.tokens.iter().enumerate().skip(open) {
            match token.text {
                "(" => depth += 1,
                ")" => depth -= 1,
                _ => {}
            }
            if depth == 0 {
                return index + 1;
            }
        }
        self.tokens.len()
    }

    /// Runs `parse` one level deeper in the tree.
    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        self.depth += 1;
        self.reach(self.depth)?;
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    /// Parses a chain such as `a + b + c`. Its tree is `(a + b) + c`, so each operator pushes all that came before it
    /// one level deeper, without any recursion in the parser.
    ///
    /// `parse` must call [`Parser::extend_chain`] for each such operator.
    fn chain<T>(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        let outer = std::mem::replace(&mut self.deepest, self.depth);
        let parsed = parse(self);
        self.deepest = self.deepest.max(outer);
        parsed
    }

    /// Records that the current chain has become one level deeper.
    fn extend_chain(&mut self) -> Parsed<()> {
        self.reach(self.deepest + 1)
    }

    /// Records that the tree has a node at `depth`, and fails if that is too deep.
    fn reach(&mut self, depth: usize) -> Parsed<()> {
        self.deepest = self.deepest.max(depth);
        if depth > DEPTH_MAX { Err(self.error(message!("java-too-deep", limit = DEPTH_MAX))) } else { Ok(()) }
    }

    /// The identifiers without a dot before them, from the token `start` to the current one. They are sorted and
    /// distinct.
    fn names_since(&self, start: usize) -> Vec<Name> {
        let is_variable = |index: &usize| self.is_name_at(*index) && self.token(index - 1).text != ".";
        let mut names: Vec<&str> = (start..self.next)
            .filter(is_variable)
            .map(|index| self.token(index).text)
            .collect();
        names.shared_sort();
        names.dedup();
        names.into_iter().map(Name::from).collect()
    }
}
