//! Classifies compile errors, to tell a listing that is wrong from one that is incomplete or that steplog cannot run.

use serde::Serialize;

use crate::basics::message::{Id, ids};
use crate::java::CompileError;

/// The errors about what the interpreter lacks.
const UNSUPPORTED: &[Id] = ids![
    "fragment-test-arguments",
    "fragment-test-assert",
    "java-absent",
    "java-absent-overload",
    "java-foreign",
    "java-newer",
    "java-other-library",
    "java-too-complex",
    "java-unsupported",
];
/// The errors that mean that the author has left code out of the listing.
const OMITTED: &[Id] = ids!["java-ellipsis", "java-unknown-class",];
/// The errors that mean omitted code only in an excerpt, which lacks the rest of its class. In a whole file, they are
/// mistakes.
const OMITTED_FROM_EXCERPT: &[Id] = ids![
    "fragment-declare",
    "fragment-declare-there",
    "java-no-supertype",
    "java-undeclared-member",
    "java-unassigned-field",
    "java-unknown-variable",
];

/// Why a listing does not compile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) enum ErrorCause {
    /// The interpreter lacks something that the listing uses.
    Unsupported,
    /// The author has left code out.
    Omitted,
    /// The listing cannot be parsed. It may have a mistake, or not be Java at all.
    Syntax,
    /// A `return` is missing, or returns a value where none is expected.
    #[serde(rename = "result")]
    Return,
    /// The listing uses an API that Kafka has since removed.
    Removed,
    Mistake,
}

/// What is known about a listing that does not compile, apart from its errors.
#[derive(Clone, Copy)]
pub(super) struct FailedListing {
    /// The listing has no syntax error.
    pub is_parsed: bool,
    /// The listing is not a whole file with imports.
    pub is_excerpt: bool,
}

pub(super) fn cause_of(CompileError { message, .. }: &CompileError, listing: FailedListing) -> ErrorCause {
    let FailedListing { is_parsed, is_excerpt } = listing;

    // The order matters: an unknown name that resembles a known one is a typo, whatever else its error says.
    if message.has_any(ids!["did-you-mean"]) {
        ErrorCause::Mistake
    } else if message.has_any(UNSUPPORTED) {
        ErrorCause::Unsupported
    } else if message.has_any(OMITTED) || (is_excerpt && message.has_any(OMITTED_FROM_EXCERPT)) {
        ErrorCause::Omitted
    } else if message.has_any(ids!["java-removed"]) {
        ErrorCause::Removed
    } else if message.has_any(ids!["java-missing-return", "java-unexpected-result"]) {
        ErrorCause::Return
    } else if is_parsed {
        ErrorCause::Mistake
    } else {
        ErrorCause::Syntax
    }
}
