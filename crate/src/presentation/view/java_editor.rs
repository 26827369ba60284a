//! The two queries of the page's Java editor: [`JavaCheck`] for compile errors, and [`JavaCompletions`] for code
//! completion.

use serde::Serialize;

use crate::java::{Completion, Source};
pub use crate::simulator::experiment::java::JavaCheck;
use crate::simulator::experiment::java::{completions, used_sources};

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct JavaCompletions(Vec<Completion>);

impl JavaCompletions {
    /// The completions at `offset`, which counts UTF-16 code units in the first source. That source is the program
    /// being edited. The others are compiled only if it uses their classes.
    pub fn at(mut sources: Vec<Source>, offset: usize) -> JavaCompletions {
        JavaCompletions(completions(&used_sources(&mut sources), offset))
    }
}
