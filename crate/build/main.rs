//! Compiles the message catalogs, and embeds the experiments and the Java library in native builds.

// Cargo passes its parameters to a build script in environment variables.
#![allow(clippy::disallowed_methods)]

mod catalogs;
#[path = "../src/native/java_library/sources.rs"]
mod java_sources;
#[path = "../src/native/experiment/sources.rs"]
mod sources;

use std::error::Error;
use std::path::Path;
use std::{env, fs, io};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=crate/messages");
    match catalogs::compile(Path::new("crate/messages")) {
        Ok(tables) => fs::write(Path::new(&env::var("OUT_DIR")?).join("messages.rs"), tables)?,
        Err(errors) => {
            for error in errors.to_string().lines() {
                println!("cargo::error={error}");
            }
        }
    }

    if env::var("CARGO_CFG_TARGET_ARCH")? == "wasm32" {
        return Ok(());
    }

    // The main thread gets 8 MiB of stack on Linux and macOS, which the nesting limits assume. Windows gives 1 or 2.
    match (env::var("CARGO_CFG_TARGET_OS")?.as_str(), env::var("CARGO_CFG_TARGET_ENV")?.as_str()) {
        ("windows", "msvc") => println!("cargo::rustc-link-arg-bins=/STACK:8388608"),
        ("windows", _) => println!("cargo::rustc-link-arg-bins=-Wl,--stack,8388608"),
        _ => {}
    }

    embed("book/experiments", "STEPLOG_EXPERIMENT_SOURCES", "experiments.rs", sources::read_directory)?;
    embed("crate/java", "STEPLOG_JAVA_SOURCES", "java_library.rs", java_sources::read_directory)
}

type Files = Vec<(String, String)>;

/// Writes the files below `path` as a Rust expression to the file `table`.
///
/// A debug build finds the directory through `variable` instead, so it is not repeated when a file changes.
fn embed(path: &str, variable: &str, table: &str, read: fn(&Path) -> io::Result<Files>) -> Result<(), Box<dyn Error>> {
    let directory = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join(path);
    if env::var("PROFILE")? == "debug" {
        println!("cargo::rustc-env={variable}={}", directory.display());
    } else {
        println!("cargo::rerun-if-changed={}", directory.display());
    }
    fs::write(Path::new(&env::var("OUT_DIR")?).join(table), format!("&{:?}", read(&directory)?))?;
    Ok(())
}
