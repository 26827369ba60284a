//! Compiles the message catalogs, and embeds every `book/experiments/*/experiment.toml` in native builds.

// Cargo passes its parameters to a build script in environment variables.
#![allow(clippy::disallowed_methods)]

mod catalogs;
#[path = "../src/native/experiment/sources.rs"]
mod sources;

use std::error::Error;
use std::path::Path;
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=crate/messages");
    match catalogs::compile(Path::new("crate/messages")) {
        Ok(tables) => fs::write(Path::new(&env::var("OUT_DIR")?).join("messages.rs"), tables)?,
        Err(errors) => errors.to_string().lines().for_each(|error| println!("cargo::error={error}")),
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
    let directory = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("book/experiments");
    if env::var("PROFILE")? == "debug" {
        println!("cargo::rustc-env=STEPLOG_EXPERIMENT_SOURCES={}", directory.display());
    } else {
        println!("cargo::rerun-if-changed={}", directory.display());
    }
    let sources = sources::read_directory(&directory)?;
    fs::write(Path::new(&env::var("OUT_DIR")?).join("experiments.rs"), format!("&{sources:?}"))?;
    Ok(())
}
