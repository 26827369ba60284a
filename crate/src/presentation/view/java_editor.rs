//! What the page's Java editor needs: a program's errors and complete files, in [`JavaCheck`], and its completions.
//!
//! The first source is the program. The others have classes that it may use, and `needed` keeps those that it does use.

use serde::Serialize;

use crate::java::{Completion, Source};
pub use crate::simulator::experiment::java::JavaCheck;
use crate::simulator::experiment::java::{completions, used_sources};

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct JavaCompletions(Vec<Completion>);

impl JavaCompletions {
    /// The completions at `offset`, which counts UTF-16 code units in the program's text.
    pub fn at(mut sources: Vec<Source>, offset: usize) -> JavaCompletions {
        JavaCompletions(completions(&used_sources(&mut sources), offset))
    }
}
