//! The steps of the site build that need Rust libraries. `www/scripts/site.ts` runs them.

mod book;
#[cfg(test)]
mod checks;
mod differences;
mod experiments;
mod listings;
mod misconceptions;
mod recordings;
mod wasm;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const USAGE: &str = "usage: cargo xtask (experiments [FILE…] | book | bind MODULE NAME DIRECTORY)";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let result = match arguments.split_first().map(|(task, rest)| (task.as_str(), rest)) {
        Some(("experiments", files)) => experiments::compile(&root(), files),
        Some(("book", [])) => book::build(&root()),
        Some(("bind", [module, name, directory])) => wasm::bind(module, name, directory),
        _ => {
            eprintln!("{USAGE}");
            return ExitCode::from(2);
        }
    };
    if let Err(error) = result {
        eprintln!("xtask {}: {error}", arguments[0]);
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

/// The repository's root: two levels above this package.
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).map(Path::to_path_buf).unwrap_or_default()
}
