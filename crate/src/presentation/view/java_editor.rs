//! What an editor of Java needs: errors, the complete files, and completions.
//!
//! The first source is the program. The others have classes that it may use.

use serde::Serialize;

pub use crate::experiment::java::JavaCheck;
use crate::experiment::java::{completions, needed};
use crate::java::{Completion, Source};

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct JavaCompletions(Vec<Completion>);

impl JavaCompletions {
    /// The completions at `offset`, which counts UTF-16 code units in the program's text.
    pub fn at(mut sources: Vec<Source>, offset: usize) -> JavaCompletions {
        JavaCompletions(completions(&needed(&mut sources), offset))
    }
}
