//! Connects the targets to libFuzzer.

#![forbid(unsafe_code)]
// The runner passes its directory in an environment variable.
#![allow(clippy::disallowed_methods)]

mod targets;

use std::path::PathBuf;
use std::sync::{LazyLock, Mutex};
use std::{fs, panic};

use targets::{TARGETS, Target};

/// Has `seeds/`, `findings/` and `dictionary`. Without it, a panic aborts the process as usual.
static DIRECTORY: LazyLock<Option<PathBuf>> =
    LazyLock::new(|| std::env::var_os("STEPLOG_FUZZ_DIRECTORY").map(PathBuf::from));
/// The latest panic's location as a file name, and its message.
static PANIC: Mutex<(String, String)> = Mutex::new((String::new(), String::new()));

fn target(name: &str) -> &'static Target {
    TARGETS.iter().find(|target| target.name == name).expect("each binary is named after a target")
}

/// Writes the seeds and the dictionary before libFuzzer reads them.
pub fn prepare(name: &str) {
    let Some(directory) = &*DIRECTORY else { return };
    for (index, seed) in (target(name).seeds)().into_iter().enumerate() {
        fs::write(directory.join(format!("seeds/{index}")), seed).expect("a writable directory");
    }
    let escape = |word: &Vec<u8>| word.iter().map(|byte| format!("\\x{byte:02x}")).collect::<String>();
    let lines: Vec<String> = (target(name).words)().iter().map(|word| format!("\"{}\"", escape(word))).collect();
    fs::write(directory.join("dictionary"), lines.join("\n")).expect("a writable directory");
    panic::set_hook(Box::new(|info| {
        let location = info.location().map_or_else(String::new, |at| format!("{}-{}", at.file(), at.line()));
        let name = location.rsplit("src").next().unwrap_or_default().replace(['/', '\\', ':'], "-");
        *PANIC.lock().unwrap() = (name.trim_start_matches('-').to_owned(), info.to_string());
    }));
}

/// Continues after a panic, so that one bug does not hide the others. Keeps the shortest input for each location.
pub fn run(name: &str, input: &[u8]) {
    let run = target(name).run;
    let Some(directory) = &*DIRECTORY else { return run(input) };
    if panic::catch_unwind(|| run(input)).is_err() {
        let (location, message) = &*PANIC.lock().unwrap();
        let path = directory.join("findings").join(location);
        if !fs::metadata(&path).is_ok_and(|known| known.len() <= input.len() as u64) {
            fs::write(&path, input).expect("a writable directory");
            fs::write(path.with_added_extension("txt"), message).expect("a writable directory");
        }
    }
}

/// The body of a target's binary.
#[macro_export]
macro_rules! fuzz {
    () => {
        libfuzzer_sys::fuzz_target!(init: $crate::prepare(env!("CARGO_BIN_NAME")), |input: &[u8]| {
            $crate::run(env!("CARGO_BIN_NAME"), input)
        });
    };
}
