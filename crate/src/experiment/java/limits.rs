//! Tells a listing that steplog cannot run from one that is wrong.

use serde::Serialize;

use crate::java::CompileError;
use crate::message::{Id, ids};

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
/// The errors about what a text has left out.
const OMITTED: &[Id] = ids!["java-ellipsis", "java-unknown-class",];
/// These are mistakes in a whole file. An excerpt has them because it lacks the rest of its class.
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
    Unsupported,
    Omitted,
    /// It may be a mistake, or no Java at all.
    Syntax,
    /// A `return` that is missing or has no method.
    Result,
    /// It was written for an older Kafka.
    Removed,
    Mistake,
}

pub(super) fn cause_of(CompileError { message, .. }: &CompileError, is_parsed: bool, is_excerpt: bool) -> ErrorCause {
    if message.has_any(ids!["did-you-mean"]) {
        ErrorCause::Mistake
    } else if message.has_any(UNSUPPORTED) {
        ErrorCause::Unsupported
    } else if message.has_any(OMITTED) || (is_excerpt && message.has_any(OMITTED_FROM_EXCERPT)) {
        ErrorCause::Omitted
    } else if message.has_any(ids!["java-removed"]) {
        ErrorCause::Removed
    } else if message.has_any(ids!["java-missing-return", "java-unexpected-result"]) {
        ErrorCause::Result
    } else if is_parsed {
        ErrorCause::Mistake
    } else {
        ErrorCause::Syntax
    }
}
