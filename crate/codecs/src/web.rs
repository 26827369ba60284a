//! The codecs as the page's second wasm: it is loaded before a run that names a codec.

use wasm_bindgen::prelude::*;

use super::Codec;

fn codec(id: u8) -> Option<Codec> {
    Codec::ALL.into_iter().find(|codec| *codec as u8 == id)
}

/// Compresses with the codec that has this number in a batch's attributes. Returns nothing for an unknown number.
#[wasm_bindgen]
pub fn compress(codec: u8, bytes: &[u8], level: i32) -> Option<Vec<u8>> {
    Some(super::compress(self::codec(codec)?, level, bytes))
}

/// Returns the decompressed bytes, or throws the number of a [`Refused`](super::Refused).
#[wasm_bindgen]
pub fn decompress(codec: u8, bytes: &[u8], limit: u32) -> Result<Vec<u8>, u8> {
    let codec = self::codec(codec).ok_or(super::Refused::Corrupt as u8)?;
    super::decompress(codec, bytes, limit as usize).map_err(|refused| refused as u8)
}
