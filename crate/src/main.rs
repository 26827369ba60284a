//! The `steplog` command. All of it is in `native::cli`.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

use std::process::ExitCode;

fn main() -> ExitCode {
    steplog::native::cli::main()
}
