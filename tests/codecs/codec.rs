//! Compresses or decompresses standard input. `tests/codecs` compares it with the reference implementations.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

use std::error::Error;
use std::io::{Read, Write, stdin, stdout};

use steplog::internals::codecs::{Codec, compress, decompress};

const USAGE: &str = "usage: codec (gzip | snappy | lz4 | zstd) (compress LEVEL | decompress LIMIT)";

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [name, operation, number] = arguments.as_slice() else { return Err(USAGE.into()) };
    let codec = Codec::ALL
        .into_iter()
        .find(|codec| codec.name() == name)
        .ok_or(USAGE)?;
    let mut input = Vec::new();
    stdin().read_to_end(&mut input)?;
    let output = match operation.as_str() {
        "compress" => compress(codec, number.parse()?, &input),
        "decompress" => decompress(codec, &input, number.parse()?).map_err(|refused| format!("{refused:?}"))?,
        _ => return Err(USAGE.into()),
    };
    Ok(stdout().write_all(&output)?)
}
