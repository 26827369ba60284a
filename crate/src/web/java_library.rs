//! The source of the Java interpreter's class library, which the page downloads before the first compilation.

use std::cell::RefCell;

use serde::Deserialize;
use tsify::{Ts, Tsify};
use wasm_bindgen::prelude::*;

/// The name and text of each file, sorted by name.
#[derive(Deserialize, Tsify)]
pub struct JavaLibrary(Vec<(String, String)>);

thread_local! {
    static FILES: RefCell<Option<Vec<(String, String)>>> = const { RefCell::new(None) };
}

#[wasm_bindgen(js_name = setJavaLibrary)]
pub fn set_java_library(library: Ts<JavaLibrary>) -> super::Result {
    FILES.set(Some(library.to_rust()?.0));
    Ok(())
}

/// Does a small part of the preparation that the first compilation would otherwise do at once. Returns whether the
/// preparation is complete.
#[wasm_bindgen(js_name = prepareJavaLibrary)]
pub fn prepare_java_library() -> super::Result<bool> {
    Ok(crate::simulator::experiment::java::prepare_library()?)
}

/// Takes the files, in place of the native `java_library::files`. They are parsed only once, so no copy is kept.
pub(crate) fn files() -> Option<Vec<(String, String)>> {
    FILES.take()
}
