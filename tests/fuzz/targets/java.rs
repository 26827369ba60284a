//! Java listings: the compiler, completion, and the start of a run.

use serde_json::{Value, json};
use steplog::internals::view::{JavaCheck, JavaCompletions};
use steplog::native::experiment::read_lesson;

use super::input::{SEPARATOR, extreme_numbers, is_sampled, join, sampled, words};
use super::{Target, lesson, seeds};

pub const TARGET: Target = Target { name: "java", run, seeds, words: dictionary };

/// The first byte is the cursor, as a fraction of the listing. The parts are a listing, its set-up, and other blocks.
fn run(input: &[u8]) {
    let Some((&cursor, text)) = input.split_first() else { return };
    let text = String::from_utf8_lossy(text);
    let mut parts = text.split(SEPARATOR);
    let listing = parts.next().unwrap_or_default();
    let setup = parts.next().unwrap_or_default();
    let first = json!({ "name": "Fuzz.java", "text": listing, "setup": setup });
    let others = parts.map(|text| json!({ "name": "Other.java", "text": text }));
    let sources: Vec<_> = serde_json::from_value([first].into_iter().chain(others).collect()).unwrap();
    let check = serde_json::to_value(JavaCheck::of(sources.clone())).unwrap();
    for error in check["errors"].as_array().unwrap() {
        let message = error["message"]["en"].as_str().unwrap();
        assert!(!message.starts_with("steplog's own Java library"), "{message}");
    }
    if !is_sampled(input) {
        return;
    }
    JavaCompletions::at(sources, listing.len() * usize::from(cursor) / 255);
    let listing = Value::from(listing);
    let setup = Value::from(setup);
    let file = |kind| format!("[[client]]\nname = 'Fuzz'\nkind = '{kind}'\njava = {listing}\nsetup = {setup}");
    let mut kinds = ["admin", "producer", "consumer", "share-consumer"].into_iter();
    if let Some(lesson) = kinds.find_map(|kind| read_lesson("fuzz", "fuzz.toml", &file(kind)).ok()) {
        lesson::play(lesson, &[]);
    }
}

fn seeds() -> Vec<Vec<u8>> {
    let directories = ["tests/java/fragments", "tests/java/programs/language"];
    let files = directories
        .iter()
        .flat_map(|directory| seeds::list(directory, ".java"))
        .map(seeds::text);
    let mistakes = seeds::text("tests/java/mistakes.txt");
    let mistakes = mistakes
        .split("\n\n")
        .skip(1)
        .map(|case| case.trim_start_matches("members: ").to_owned());
    files
        .chain(mistakes)
        .map(|listing| sampled(join(128, [listing])))
        .collect()
}

fn dictionary() -> Vec<Vec<u8>> {
    let keywords = "abstract break case catch class continue default enum extends final finally implements import \
                    instanceof interface new null package record return static super switch this throw try var yield";
    let symbols = "-> :: ... <> <?> [] >>>= \"\"\" \\u0041 @Override producer. consumer. poll(100) List.of( …";
    words(keywords)
        .chain(words(symbols))
        .chain(extreme_numbers())
        .chain([SEPARATOR.into()])
        .map(String::into_bytes)
        .collect()
}
