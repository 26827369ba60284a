//! `wasm-pack test --headless --chrome`: the page's engine, through the API that the page uses, in a real browser.

#![cfg(target_arch = "wasm32")]

mod engine;

use js_sys::{Array, JSON, Object};
use serde_json::json;
use wasm_bindgen::JsValue;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

use crate::engine::{EXPERIMENTS, Session, get, to_js};

// The WebDriver times out on a page whose main thread is busy for 30 s.
wasm_bindgen_test_configure!(run_in_dedicated_worker);

/// Computes a run in slices, and moves to its end.
fn run(name: &str) -> Session {
    let session = Session::new(&EXPERIMENTS[name], None, &Object::new()).unwrap();
    while get(&session.work(8.0), "done") != JsValue::TRUE {}
    session.seek_end();
    session
}

/// Returns how many facts it has checked. Timing facts have no verdict.
fn check_facts(name: &str) -> usize {
    let session = run(name);
    let checks = session.checks();
    session.free();
    let failures = Array::from(&get(&checks, "failures"));
    assert_eq!(failures.length(), 0, "{name}: {failures:?}");
    let mut facts = Array::from(&get(&checks, "facts")).to_vec();
    facts.retain(|fact| !get(fact, "holds").is_undefined());
    for fact in &facts {
        let [which, value, expected] = ["name", "value", "expected"].map(|key| {
            JSON::stringify(&get(fact, key))
                .unwrap()
                .as_string()
                .unwrap_or_else(|| "missing".to_owned())
        });
        assert!(get(fact, "holds") == true, "{name}: the fact {which} is {value}, but {expected} was recorded");
    }
    facts.len()
}

/// `native.test.ts` compares every experiment with the native build, in the wasm that is published.
#[wasm_bindgen_test]
fn experiments_with_a_script_a_codec_and_java_have_their_recorded_facts() {
    for name in ["acks-0", "compression", "at-least-once"] {
        assert!(check_facts(name) > 0, "{name}: no fact was checked");
    }
}

#[wasm_bindgen_test]
fn a_replay_from_the_middle_ends_where_the_first_run_did() {
    let session = run("acks-0");
    let first_run = session.hash();
    session.seek(5_000_000.0);
    assert_ne!(session.hash(), first_run);
    for _ in 0..20 {
        session.step("event", 1, "all");
        session.step("event", -1, "all");
    }
    session.seek(f64::from(i32::MAX));
    assert_eq!(session.hash(), first_run);
}

#[wasm_bindgen_test]
fn seeking_back_restores_the_same_views() {
    let session = run("acks-0");
    let options = to_js(json!({ "columns": 12, "chips": 6, "topics": [] }));
    let draw = |session: &Session| {
        [session.scene(&options), session.sequence(0.0, "all")].map(|view| JSON::stringify(&view).unwrap())
    };
    session.seek(3_050_000.0);
    let first = draw(&session);
    session.seek(20_000_000.0);
    session.seek(3_050_000.0);
    assert_eq!(draw(&session), first);
}

#[wasm_bindgen_test]
fn a_truncated_lesson_is_rejected_with_a_message() {
    let error = Session::new(&EXPERIMENTS["acks-0"][..40], None, &Object::new())
        .err()
        .unwrap();
    assert!(
        get(&error, "message")
            .as_string()
            .unwrap()
            .contains("truncated or corrupt")
    );
}
