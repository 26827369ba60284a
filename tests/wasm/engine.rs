//! The engine's JavaScript interface, and the built-in experiments.
//!
//! The engine and the codecs are linked into this test, so the module that the runner generates has their exports.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use include_dir::{Dir, DirEntry, include_dir};
use js_sys::{JSON, Object, Reflect, Uint8Array};
use serde_json::json;
use wasm_bindgen::prelude::*;
use {steplog as _, steplog_codecs as _};

#[wasm_bindgen(raw_module = "./wasm-bindgen-test")]
extern "C" {
    #[wasm_bindgen(thread_local_v2, js_name = compress)]
    static COMPRESS: JsValue;
    #[wasm_bindgen(thread_local_v2, js_name = decompress)]
    static DECOMPRESS: JsValue;
    #[wasm_bindgen(js_name = setCodecs)]
    fn set_codecs(compress: &JsValue, decompress: &JsValue);
    #[wasm_bindgen(js_name = setJavaLibrary)]
    fn set_java_library(library: &JsValue);
    #[wasm_bindgen(js_name = compileCatalog)]
    fn compile_catalog(sources: &JsValue) -> Vec<JsValue>;

    pub type Session;
    #[wasm_bindgen(constructor, catch)]
    pub fn new(compiled: &[u8], seed: Option<u64>, knobs: &Object) -> Result<Session, JsValue>;
    #[wasm_bindgen(method)]
    pub fn work(this: &Session, budget_ms: f64) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn seek(this: &Session, us: f64);
    #[wasm_bindgen(method, js_name = seekEnd)]
    pub fn seek_end(this: &Session);
    #[wasm_bindgen(method)]
    pub fn step(this: &Session, kind: &str, direction: i32, traffic: &str);
    #[wasm_bindgen(method)]
    pub fn scene(this: &Session, options: &JsValue) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn sequence(this: &Session, from_us: f64, traffic: &str) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn checks(this: &Session) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn hash(this: &Session) -> String;
    #[wasm_bindgen(method)]
    pub fn free(this: &Session);
}

pub fn get(object: &JsValue, key: &str) -> JsValue {
    Reflect::get(object, &key.into()).unwrap()
}

pub fn to_js(value: serde_json::Value) -> JsValue {
    JSON::parse(&value.to_string()).unwrap()
}

/// The text of each file, by its path.
fn files<'a>(directory: &'a Dir) -> BTreeMap<&'a str, &'a str> {
    let below = |entry: &'a DirEntry| match entry {
        DirEntry::Dir(directory) => files(directory),
        DirEntry::File(file) => file.path().to_str().zip(file.contents_utf8()).into_iter().collect(),
    };
    directory.entries().iter().flat_map(below).collect()
}

/// The compiled experiments by name. The first use gives the engine its codecs and the Java library.
pub static EXPERIMENTS: LazyLock<BTreeMap<String, Vec<u8>>> = LazyLock::new(|| {
    static JAVA: Dir = include_dir!("$CARGO_MANIFEST_DIR/crate/java");
    static SOURCES: Dir = include_dir!("$CARGO_MANIFEST_DIR/book/experiments");
    set_codecs(&COMPRESS.with(JsValue::clone), &DECOMPRESS.with(JsValue::clone));
    let library: Vec<_> = files(&JAVA).into_iter().collect();
    set_java_library(&to_js(json!(library)));
    let sources = files(&SOURCES);
    let named = sources
        .iter()
        .filter_map(|(path, text)| Some((path.strip_suffix("/experiment.toml")?, text)));
    let compiled = compile_catalog(&to_js(json!({ "experiments": named.collect::<Vec<_>>(), "files": [] })));
    let entry = |one| (get(one, "name").as_string().unwrap(), Uint8Array::new(&get(one, "bytes")).to_vec());
    compiled.iter().map(entry).collect()
});
