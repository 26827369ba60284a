//! Bindings to the page's own wasm modules, which `run.ts` copies to `generated/`. The tests load them instead of linking
//! the engine, so they cover the files that readers get and the engine is compiled only once.
#![cfg(target_arch = "wasm32")]

use js_sys::{JSON, Object, Reflect, Uint8Array};
use wasm_bindgen::prelude::*;

#[wasm_bindgen(raw_module = "/generated/steplog.js")]
extern "C" {
    #[wasm_bindgen(js_name = default)]
    async fn init_engine(options: &Object) -> JsValue;
    #[wasm_bindgen(js_name = setCodecs)]
    fn set_codecs(compress: &JsValue, decompress: &JsValue);
    #[wasm_bindgen(js_name = namesCodec)]
    pub fn names_codec(compiled: &[u8]) -> bool;
    #[wasm_bindgen(js_name = hasJava)]
    fn has_java(compiled: &[u8]) -> bool;
    #[wasm_bindgen(js_name = setJavaLibrary)]
    fn set_java_library(library: &JsValue);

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
    pub fn step(this: &Session, kind: &str, direction: i32, fold: bool);
    #[wasm_bindgen(method)]
    pub fn scene(this: &Session, options: &JsValue) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn sequence(this: &Session, from_us: f64, fold: bool) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn checks(this: &Session) -> JsValue;
    #[wasm_bindgen(method)]
    pub fn hash(this: &Session) -> String;
    #[wasm_bindgen(method)]
    pub fn free(this: &Session);
}

#[wasm_bindgen(raw_module = "/generated/codecs.js")]
extern "C" {
    #[wasm_bindgen(js_name = default)]
    async fn init_codecs(options: &Object) -> JsValue;
    #[wasm_bindgen(thread_local_v2, js_name = compress)]
    static COMPRESS: JsValue;
    #[wasm_bindgen(thread_local_v2, js_name = decompress)]
    static DECOMPRESS: JsValue;
}

#[wasm_bindgen]
extern "C" {
    async fn fetch(url: &str) -> JsValue;
    type Response;
    #[wasm_bindgen(method, getter)]
    fn ok(this: &Response) -> bool;
    #[wasm_bindgen(method, js_name = arrayBuffer)]
    async fn array_buffer(this: &Response) -> JsValue;
}

/// A file below `generated/`.
pub async fn read(path: &str) -> Vec<u8> {
    let response: Response = fetch(&format!("/generated/{path}")).await.unchecked_into();
    assert!(response.ok(), "generated/{path} is missing: use `npm run test:wasm`");
    Uint8Array::new(&response.array_buffer().await).to_vec()
}

/// The bindings have no default path to their module.
fn init_options(module: &str) -> Object {
    let options = Object::new();
    Reflect::set(&options, &"module_or_path".into(), &format!("/generated/{module}_bg.wasm").into()).unwrap();
    options
}

/// A compiled experiment. Loads the engine, and the codecs and the Java library if it needs them, as the page does.
pub async fn load(name: &str) -> Vec<u8> {
    init_engine(&init_options("steplog")).await;
    let experiment = read(&format!("{name}.bin")).await;
    if names_codec(&experiment) {
        init_codecs(&init_options("codecs")).await;
        set_codecs(&COMPRESS.with(JsValue::clone), &DECOMPRESS.with(JsValue::clone));
    }
    if has_java(&experiment) {
        set_java_library(&JSON::parse(&String::from_utf8(read("java-library.json").await).unwrap()).unwrap());
    }
    experiment
}
