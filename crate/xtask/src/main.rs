//! The steps of the site build that need Rust libraries. The scripts in `www/scripts` run them.

mod book;
mod wasm;

use std::process::ExitCode;

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const USAGE: &str = "usage: xtask (book SOURCE INSERTIONS DESTINATION | bind MODULE NAME DIRECTORY)";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let result = match arguments.split_first().map(|(task, rest)| (task.as_str(), rest)) {
        Some(("book", [source, insertions, destination])) => book::render(source, insertions, destination),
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
