//! A client's program as Java on kafka-clients 4.3.0.
//!
//! [`Writer`] translates each statement into lines of Java that are either shown or hidden. The listing, which a reader
//! sees, has only the shown lines. The complete program has all lines, with the imports and the helpers of
//! `support.txt` that they use.

pub(crate) use self::source::string as string_literal;
use super::Program;
use crate::basics::ordered::BTreeMap;
use crate::simulator::script::{Client, ClientKind, Topic};

mod admin;
mod condition;
mod consumer;
mod control;
mod coordination;
mod file;
mod plugins;
mod send;
mod source;
mod topics;
mod writer;

use source::Line;
use writer::{Peer, Writer};

/// A line of Java, and the program's line that it belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JavaLine {
    pub text: String,
    /// Index into [`Program::lines`]; `None` for the lines that create the client.
    pub of: Option<u32>,
}

/// One client's program in Java: a short listing to read, and a complete program to run.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct JavaListing {
    /// The client's settings and calls, without imports, helpers and coordination with other programs.
    pub lines: Vec<String>,
    /// For each of [`Program::lines`], the index in `lines` to highlight.
    pub line_of: Vec<usize>,
    /// The class in `complete`. It is unique within the experiment.
    pub class_name: String,
    /// The text of `<class_name>.java`.
    pub complete: String,
}

impl Program {
    /// The program's listing, translated without knowledge of the experiment's other clients. `Experiment::java` has
    /// that knowledge. For a raw client, the listing is only a comment.
    pub fn as_java(&self, client: &Client) -> Vec<JavaLine> {
        if client.kind == ClientKind::Raw {
            return vec![JavaLine { text: "// kafka-clients cannot send raw requests.".to_string(), of: None }];
        }

        let alone = Surroundings { programs: std::slice::from_ref(self), ..Surroundings::default() };
        let listing = Writer::translate(self, client, &alone, &[]).listing();
        listing
            .into_iter()
            .map(|Line { text, of, .. }| JavaLine { text, of })
            .collect()
    }
}

/// What the translation needs to know of the experiment around a program.
#[derive(Default)]
pub(crate) struct Surroundings<'a> {
    pub name: &'a str,
    pub title: &'a str,
    /// The configuration of each broker.
    pub broker_configs: &'a [&'a BTreeMap<String, String>],
    pub topics: &'a [Topic],
    pub clients: &'a [Client],
    pub programs: &'a [Program],
    pub has_faults: bool,
}

impl Surroundings<'_> {
    /// A client's script in Java. `None` for an unknown client, a raw client, or a client without a script.
    pub(crate) fn java(&self, client: &str) -> Option<JavaListing> {
        // The first pass finds out which signals and counters the programs share.
        let first_pass = self
            .clients
            .iter()
            .filter_map(|client| self.translate(&client.name, &[]));
        let peers: Vec<Peer> = first_pass.map(Writer::into_peer).collect();

        let writer = self.translate(client, &peers)?;
        let listing = writer.listing();
        let class_name = file::class_name(self, client);
        Some(JavaListing {
            line_of: (0..writer.program.lines.len() as u32)
                .map(|line| highlighted(&listing, line))
                .collect(),
            lines: listing.into_iter().map(|line| line.text).collect(),
            complete: file::complete(&writer, &class_name),
            class_name,
        })
    }

    fn translate<'a>(&'a self, name: &str, peers: &'a [Peer]) -> Option<Writer<'a>> {
        let client = self.client(name).filter(|client| client.kind != ClientKind::Raw)?;
        Some(Writer::translate(self.program_of(name)?, client, self, peers))
    }

    fn client(&self, name: &str) -> Option<&Client> {
        self.clients.iter().find(|client| client.name == name)
    }

    fn program_of(&self, client: &str) -> Option<&Program> {
        self.programs
            .iter()
            .find(|program| program.client == client)?
            .source()
            .script()
    }
}

/// The index of the Java line to highlight for a line of the script.
///
/// If the script's line has no Java in the listing, the next line that has some is used, or else the listing's last.
fn highlighted(listing: &[Line], line: u32) -> usize {
    let lines_with_java = listing.iter().filter_map(|java| java.of);
    let Some(script_line) = lines_with_java.filter(|of| *of >= line).min() else {
        return listing.len().saturating_sub(1);
    };

    // Among the Java lines for that line, the first that is not a preamble is preferred.
    let translates_line = |java: &Line| java.of == Some(script_line);
    listing
        .iter()
        .position(|java| translates_line(java) && !java.is_preamble)
        .or_else(|| listing.iter().position(translates_line))
        .unwrap_or(0)
}
