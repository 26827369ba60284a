//! LZ4 frames, compatible with Kafka's Lz4BlockOutputStream and Lz4BlockInputStream.
//!
//! It writes independent 64 KiB blocks, without checksums or a content size. When reading, it accepts checksums and a
//! content size. As in Kafka, a content checksum is skipped without verification.

use lz4_flex::block::{compress_into, decompress_into, get_maximum_output_size};

use super::{Refused, lz4_high, take, take_slice};

const MAGIC: u32 = 0x184D_2204;
/// Version 1, independent blocks, no optional fields.
const FLAGS: u8 = 0x60;
/// Blocks of 64 KiB.
const BLOCK_DESCRIPTOR: u8 = 0x40;
/// Two bytes less than Kafka's block size. From 65,535 bytes on, lz4_flex uses a hash that depends on the pointer
/// width, so wasm and native builds would produce different bytes.
const BLOCK_BYTES: usize = 64 * 1024 - 2;
/// Set in a block's length if the block is stored uncompressed.
const INCOMPRESSIBLE: u32 = 0x8000_0000;

// The bits of a frame's flags.
const VERSION_AND_INDEPENDENCE: u8 = 0xe0;
const RESERVED: u8 = 0x03;
const CONTENT_CHECKSUM: u8 = 0x04;
const CONTENT_SIZE: u8 = 0x08;
const BLOCK_CHECKSUM: u8 = 0x10;

fn xxh32(bytes: &[u8]) -> u32 {
    twox_hash::XxHash32::oneshot(0, bytes)
}

fn descriptor_checksum(descriptor: &[u8]) -> u8 {
    (xxh32(descriptor) >> 8) as u8
}

/// The default level selects the fast compressor. All other levels select the high compressor.
const FAST_LEVEL: i32 = 9;

pub(crate) fn compress(level: i32, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(bytes.len() / 2 + 64);
    out.extend_from_slice(&MAGIC.to_le_bytes());
    let descriptor = [FLAGS, BLOCK_DESCRIPTOR];
    out.extend_from_slice(&descriptor);
    out.push(descriptor_checksum(&descriptor));

    for block in bytes.chunks(BLOCK_BYTES) {
        write_block(&mut out, block, level);
    }

    // A length of zero ends the frame.
    out.extend_from_slice(&0u32.to_le_bytes());
    out
}

/// Appends a block: its length in four bytes, which are filled in last, and then its data.
fn write_block(out: &mut Vec<u8>, block: &[u8], level: i32) {
    let length_start = out.len();
    let data_start = length_start + 4;
    let compressed_size = if level == FAST_LEVEL {
        out.resize(data_start + get_maximum_output_size(block.len()), 0);
        // Cannot fail: the buffer has the worst-case size.
        compress_into(block, out.get_mut(data_start..).unwrap_or_default()).unwrap_or(usize::MAX)
    } else {
        let compressed = lz4_high::compress_block(block, level);
        out.resize(data_start, 0);
        out.extend_from_slice(&compressed);
        compressed.len()
    };

    // A block that compression has not shortened is stored uncompressed instead.
    let length = if compressed_size < block.len() {
        out.truncate(data_start + compressed_size);
        compressed_size as u32
    } else {
        out.truncate(data_start);
        out.extend_from_slice(block);
        block.len() as u32 | INCOMPRESSIBLE
    };
    if let Some(field) = out.get_mut(length_start..data_start) {
        field.copy_from_slice(&length.to_le_bytes());
    }
}

/// What a frame's header says about the rest of the frame.
struct FrameHeader {
    flags: u8,
    block_bytes_max: usize,
}

/// Takes a frame's header from the front of `bytes`, and checks it.
fn take_header(bytes: &mut &[u8]) -> Result<FrameHeader, Refused> {
    if u32::from_le_bytes(take(bytes)?) != MAGIC {
        return Err(Refused::Corrupt);
    }

    let from_descriptor = *bytes;
    let [flags, block_descriptor] = take(bytes)?;
    let block_bytes_max = match block_descriptor {
        0x40 => 64 << 10,
        0x50 => 256 << 10,
        0x60 => 1 << 20,
        0x70 => 4 << 20,
        _ => return Err(Refused::Corrupt),
    };

    // Kafka rejects dependent blocks and any version other than 1.
    if flags & VERSION_AND_INDEPENDENCE != FLAGS || flags & RESERVED != 0 {
        return Err(Refused::Corrupt);
    }

    if flags & CONTENT_SIZE != 0 {
        let _content_size = take::<8>(bytes)?;
    }

    // The descriptor is everything between the magic number and the checksum.
    let descriptor_size = from_descriptor.len() - bytes.len();
    let descriptor = from_descriptor.get(..descriptor_size).unwrap_or_default();
    let [checksum] = take(bytes)?;
    if checksum != descriptor_checksum(descriptor) {
        return Err(Refused::Corrupt);
    }

    Ok(FrameHeader { flags, block_bytes_max })
}

pub(crate) fn decompress(mut bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    let FrameHeader { flags, block_bytes_max } = take_header(&mut bytes)?;

    let mut out = Vec::new();
    loop {
        let length = u32::from_le_bytes(take(&mut bytes)?);
        let size = (length & !INCOMPRESSIBLE) as usize;
        if size == 0 {
            break;
        }
        if size > block_bytes_max {
            return Err(Refused::Corrupt);
        }

        let block = take_slice(&mut bytes, size)?;
        if flags & BLOCK_CHECKSUM != 0 {
            let checksum = u32::from_le_bytes(take(&mut bytes)?);
            if checksum != xxh32(block) {
                return Err(Refused::Corrupt);
            }
        }

        if length & INCOMPRESSIBLE != 0 {
            out.extend_from_slice(block);
        } else {
            decompress_block(block, block_bytes_max, &mut out)?;
        }

        if out.len() > limit {
            return Err(Refused::TooLarge);
        }
    }

    if flags & CONTENT_CHECKSUM != 0 {
        let _content_checksum = take::<4>(&mut bytes)?;
    }
    Ok(out)
}

/// Appends a decompressed block to `out`. Its size is not stored, so room is made for the most that it can be.
fn decompress_block(block: &[u8], block_bytes_max: usize, out: &mut Vec<u8>) -> Result<(), Refused> {
    /// The maximum expansion per input byte, reached by the length bytes of a match.
    const RATIO_MAX: usize = 256;

    let start = out.len();
    out.resize(start + block_bytes_max.min(block.len() * RATIO_MAX), 0);
    let written = decompress_into(block, out.get_mut(start..).unwrap_or_default()).map_err(|_| Refused::Corrupt)?;
    out.truncate(start + written);
    Ok(())
}
