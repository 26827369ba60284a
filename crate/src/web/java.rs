//! Java in the page: the compiler for editors, and a program's state.

use serde::Deserialize;
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

use super::{Result, Session, to_js};
use crate::experiment::Lesson;
use crate::java::Source;
use crate::view::java_editor::{JavaCheck, JavaCompletions};
use crate::view::session::{FoundStop, JavaProcess, StopQuery};

/// The first is the program, and the others have classes that it may use.
#[derive(Deserialize, Tsify)]
pub struct JavaSources(Vec<Source>);

#[wasm_bindgen(js_name = checkJava)]
pub fn check_java(sources: Ts<JavaSources>) -> Result<Ts<JavaCheck>> {
    to_js(JavaCheck::of(sources.to_rust()?.0))
}

/// `offset` counts UTF-16 code units in the program's text.
#[wasm_bindgen(js_name = completeJava)]
pub fn complete_java(sources: Ts<JavaSources>, offset: usize) -> Result<Ts<JavaCompletions>> {
    to_js(JavaCompletions::at(sources.to_rust()?.0, offset))
}

/// Whether the class library must be loaded before this lesson is run.
#[wasm_bindgen(js_name = hasJava)]
pub fn has_java(compiled: &[u8]) -> Result<bool> {
    Ok(Lesson::from_bytes(compiled)?.variants.iter().any(|variant| variant.experiment.has_java()))
}

#[wasm_bindgen]
impl Session {
    #[wasm_bindgen(js_name = javaProcess)]
    pub fn java_process(&self, name: &str, with_threads: bool) -> Result<Option<Ts<JavaProcess>>> {
        self.0.java_process(name, with_threads)?.map(to_js).transpose()
    }

    /// Of a program at the position, with its client's settings.
    #[wasm_bindgen(js_name = checkJava)]
    pub fn check_java(&self, name: &str) -> Result<Option<Ts<JavaCheck>>> {
        self.0.check_java(name).map(to_js).transpose()
    }

    #[wasm_bindgen(js_name = findStop)]
    pub fn find_stop(&self, query: Ts<StopQuery>) -> Result<Option<Ts<FoundStop>>> {
        self.0.find_stop(&query.to_rust()?)?.map(to_js).transpose()
    }
}
