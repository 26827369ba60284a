//! The page's engine, through the API that the page uses, in a real browser.
//!
//! `run.ts` provides what `steplog run … --json` printed, so the browser is compared with the native build.
#![cfg(target_arch = "wasm32")]

use js_sys::{Array, JSON, Object, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};
use wasm_tests::{Session, load, names_codec, read};

wasm_bindgen_test_configure!(run_in_browser);

/// A property, with `undefined` read as JSON's `null`.
fn get(object: &JsValue, key: &str) -> JsValue {
    let value = Reflect::get(object, &key.into()).unwrap();
    if value.is_undefined() { JsValue::NULL } else { value }
}

/// Computes a run in slices, and moves to its end.
fn run(experiment: &[u8], seed: u64) -> Session {
    let session = Session::new(experiment, Some(seed), &Object::new()).unwrap();
    while get(&session.work(8.0), "done") != JsValue::TRUE {}
    session.seek_end();
    session
}

fn assert_same_facts(facts: &Array, native: &Array, label: &str) {
    assert_eq!(facts.length(), native.length(), "{label}");
    for (fact, native) in facts.iter().zip(native.iter()) {
        assert_ne!(get(&fact, "holds"), JsValue::FALSE, "{label}: {fact:?}");
        // The page shows lists as text. The trace hash covers their content.
        for key in ["name", "holds", "value"].into_iter().filter(|key| !get(&native, key).is_array()) {
            assert_eq!(get(&fact, key), get(&native, key), "{label}: {fact:?}");
        }
    }
}

#[wasm_bindgen_test]
async fn every_experiment_and_seed_has_the_native_trace_hash_and_facts() {
    let reports = String::from_utf8(read("native-reports.json").await).unwrap();
    let mut used_codecs = false;
    for report in Array::from(&JSON::parse(&reports).unwrap()) {
        let name = get(&report, "experiment").as_string().unwrap();
        let seed = get(&report, "seed").as_f64().unwrap() as u64;
        let label = format!("{name}, seed {seed}");
        // The fetch also yields to the WebDriver, which times out on a page that blocks for 30 s.
        let experiment = load(&name).await;
        used_codecs |= names_codec(&experiment);
        let session = run(&experiment, seed);
        assert_eq!(get(&report, "trace_hash"), session.hash(), "{label}");
        assert_same_facts(&Array::from(&get(&session.checks(), "facts")), &Array::from(&get(&report, "facts")), &label);
        session.free();
    }
    assert!(used_codecs);
}

#[wasm_bindgen_test]
async fn a_replay_from_the_middle_ends_where_the_first_run_did() {
    let session = run(&load("acks-0").await, 1);
    let first_run = session.hash();
    session.seek(5_000_000.0);
    assert_ne!(session.hash(), first_run);
    for _ in 0..20 {
        session.step("event", 1, false);
        session.step("event", -1, false);
    }
    session.seek(f64::from(i32::MAX));
    assert_eq!(session.hash(), first_run);
}

#[wasm_bindgen_test]
async fn seeking_back_restores_the_same_views() {
    let session = run(&load("acks-0").await, 1);
    let options = JSON::parse(r#"{ "columns": 12, "chips": 6, "topics": [] }"#).unwrap();
    let draw = |session: &Session| {
        [session.scene(&options), session.sequence(0.0, false)].map(|view| JSON::stringify(&view).unwrap())
    };
    session.seek(3_050_000.0);
    let first = draw(&session);
    session.seek(20_000_000.0);
    session.seek(3_050_000.0);
    assert_eq!(draw(&session), first);
}

#[wasm_bindgen_test]
async fn a_truncated_lesson_is_rejected_with_a_message() {
    let error = Session::new(&load("acks-0").await[..40], None, &Object::new()).err().unwrap();
    assert!(get(&error, "message").as_string().unwrap().contains("truncated or corrupt"));
}
