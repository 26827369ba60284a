//! Java 17 as far as Kafka applications need it: a compiler to bytecode of our own, and a machine that runs it.
//!
//! The class library is Java source in `crate/java`, which is compiled as far as programs reach it. This module knows
//! nothing of Kafka or the simulator: native methods outside `steplog.Vm` go to a [`Host`].
//!
//! "JLS" in a comment is the Java Language Specification, Java SE 17 Edition.

mod arithmetic;
mod bytecode;
mod compiler;
mod completion;
mod correction;
mod dependencies;
mod driver;
mod fragment;
mod junit;
mod machine;
mod syntax;
#[cfg(any(test, debug_assertions))]
mod verifier;

use serde::{Deserialize, Serialize};

pub(crate) use self::bytecode::Bytecode;
pub(crate) use self::compiler::{Constants, Generation, Reference, ReferenceKind, Role, Unresolved, Usage};
pub(crate) use self::completion::Completion;
pub(crate) use self::correction::Correction;
#[cfg(target_arch = "wasm32")]
pub(crate) use self::correction::uses_earlier_partitions;
pub(crate) use self::dependencies::{DependencyResolver, is_only_classes};
pub(crate) use self::driver::{CompileError, Library, LibraryBuilder, Listings, offer_repair};
pub(crate) use self::fragment::{Context, Inserted};
pub(crate) use self::junit::{test_refusal, test_statements};
pub(crate) use self::machine::{Caller, Clock, Data, Exit, Host, Location, Machine, Race, Stream, ThreadState};
pub(crate) use self::syntax::tree::Position;
pub(crate) use self::syntax::{Item, ItemKind, Outline, PartKind, erase_members, last_argument, redirect_references};
#[cfg(target_arch = "wasm32")]
pub(crate) use self::syntax::{Part, with_client_settings_through};

/// The library's own package, which programs cannot use.
const INTERNAL_PACKAGE: &str = "steplog";

/// A Java file, or a listing that is a fragment of one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Source {
    /// The file name in stack traces. A fragment's class is named after it.
    pub name: String,
    /// The code that the reader sees.
    pub text: String,
    /// Code that the author hides: imports, statements, members or classes, which come before the listing's.
    /// Its lines are numbered as in `text + "\n" + setup`.
    #[serde(default)]
    pub setup: String,
    /// Set-up that was written for each name that the listing lacks. It is kept with the source, so that a link has the
    /// same program in every release. Its lines are numbered after those of `setup`.
    #[serde(default)]
    pub(crate) supplied: Vec<String>,
    /// The arguments of the program's `main`.
    #[serde(default)]
    pub(crate) arguments: Vec<String>,
}

impl Source {
    pub(crate) fn new(name: String, text: &str, setup: &str) -> Source {
        Source { name, text: text.into(), setup: setup.into(), ..Source::default() }
    }

    /// Converts a line number after the end of `text` to a line of `setup`, counted from 1. `None` for a line of
    /// `text`.
    pub(crate) fn line_in_setup(&self, line: u32) -> Option<u32> {
        line.checked_sub(self.last_line()).filter(|line| *line > 0)
    }

    pub(crate) fn first_supplied_line(&self) -> u32 {
        self.last_line() + self.setup.split('\n').count() as u32 + 1
    }

    /// All of the source's texts but its name.
    pub(crate) fn texts(&self) -> impl Iterator<Item = &String> {
        [&self.text, &self.setup]
            .into_iter()
            .chain(&self.supplied)
            .chain(&self.arguments)
    }

    /// The last line of `text`.
    pub(crate) fn last_line(&self) -> u32 {
        self.text.split('\n').count() as u32
    }
}
