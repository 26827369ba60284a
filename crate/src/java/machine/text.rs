//! The methods of `steplog.Vm` on strings, which are UTF-16.

use std::ops::Range;

use super::heap::{Content, HEAP_BYTES_MAX};
use super::interpreter::Slice;
use super::search::Search;
use super::{Fault, OrInvalid, Outcome};
use crate::java::bytecode::{Native, Value};

/// Matching one byte against a regular expression costs as much as copying this many UTF-16 units.
const MATCH_COST: usize = 16;
/// Compiling one byte of a pattern costs as much as matching this many bytes.
const PATTERN_COST: usize = 64;

impl Slice<'_> {
    pub(super) fn string(&mut self, text: &str) -> Value {
        self.string_of(text.encode_utf16().collect())
    }

    pub(super) fn string_of(&mut self, chars: Vec<u16>) -> Value {
        self.allocate(self.code.well_known.string, Content::Chars(chars))
    }

    pub(super) fn intern(&mut self, string: Value) -> Outcome<Value> {
        let chars = self.machine.heap.chars(string)?.to_vec();
        Ok(*self.machine.interned.entry(chars).or_insert(string))
    }

    /// A copy of a range of a string or array.
    fn part(&self, object: Value, range: Range<i32>) -> Outcome<Content> {
        self.machine
            .heap
            .get(object)?
            .content
            .slice(range.start as usize..range.end as usize)
            .or_invalid()
    }

    /// Runs a native method on strings.
    ///
    /// Each method takes virtual time. An allocation counts as work by itself, and reading text is charged here.
    pub(super) fn evaluate_on_text<const N: usize>(&mut self, native: Native, arguments: [Value; N]) -> Outcome<Value> {
        use Value::Int;
        let heap = &self.machine.heap;
        let well_known = &self.code.well_known;

        Ok(match (native, arguments.as_slice()) {
            (Native::Length, &[text, ..]) => Int(heap.chars(text)?.len() as i32),
            (Native::CharAt, &[text, Int(index), ..]) => heap.get(text)?.content.get(index as usize).or_invalid()?,
            (Native::FromChars, &[chars, Int(offset), Int(count), ..]) => {
                self.allocate(well_known.string, self.part(chars, offset..offset.saturating_add(count))?)
            }
            (Native::Substring, &[text, Int(begin), Int(end), ..]) => {
                self.allocate(well_known.string, self.part(text, begin..end)?)
            }
            (Native::GetChars, &[text, Int(begin), Int(end), to, Int(at)]) => {
                let part = self.part(text, begin..end)?;
                self.machine
                    .heap
                    .get_mut(to)?
                    .content
                    .overwrite(at as usize, &part)
                    .or_invalid()?;
                self.charge_units(part.len());
                Value::Null
            }
            (Native::Concat, &[first, second, ..]) => {
                let parts = [heap.chars(first)?, heap.chars(second)?];
                if parts[0].len() + parts[1].len() > HEAP_BYTES_MAX / size_of::<u16>() {
                    return Err(Fault::OutOfMemory);
                }
                self.string_of(parts.concat())
            }
            (Native::Compare, &[first, second, ..]) => {
                let first = heap.chars(first)?;
                let second = heap.chars(second)?;
                let common_length = first.iter().zip(second).take_while(|(a, b)| a == b).count();
                let difference = match (first.get(common_length), second.get(common_length)) {
                    (Some(a), Some(b)) => i32::from(*a) - i32::from(*b),
                    _ => first.len() as i32 - second.len() as i32,
                };
                self.charge_units(common_length);
                Int(difference)
            }
            (Native::IndexOf, &[text, part, Int(from), ..]) => {
                let text = heap.chars(text)?;
                let part = heap.chars(part)?;
                let from = (from.max(0) as usize).min(text.len());
                let found = (from..=text.len()).find(|at| text[*at..].starts_with(part));
                self.charge_units(found.unwrap_or(text.len()) - from);
                Int(found.map_or(-1, |at| at as i32))
            }
            (Native::Hash, &[text, ..]) => {
                let chars = heap.chars(text)?;
                let hash = chars
                    .iter()
                    .fold(0, |hash: i32, unit| hash.wrapping_mul(31).wrapping_add((*unit).into()));
                self.charge_units(chars.len());
                Int(hash)
            }
            (Native::Intern, &[text, ..]) => self.intern(text)?,
            (Native::ChangeCase, &[text, Int(upper), ..]) => self.string_of(change_case(heap.chars(text)?, upper != 0)),
            (Native::Properties, &[Int(code_point), ..]) => {
                Int(char::from_u32(code_point as u32).map_or(0, properties))
            }
            (Native::DecodeUtf8, &[bytes, Int(offset), Int(length), ..]) => {
                let Content::Bytes(bytes) = self.part(bytes, offset..offset.saturating_add(length))? else {
                    return Err(Fault::Invalid);
                };
                self.string(&decode_utf8(&bytes))
            }
            (Native::EncodeUtf8, &[text, ..]) => {
                self.allocate(well_known.byte_array, Content::Bytes(heap.text(text)?.into_bytes()))
            }
            (Native::Find, &[pattern, text, Int(from), ..]) => self.find_match(pattern, text, from as usize)?,
            (Native::ParseDouble, &[text, ..]) => heap.text(text)?.parse::<f64>().map_err(|_| Fault::Invalid)?.into(),
            (Native::ParseFloat, &[text, ..]) => heap.text(text)?.parse::<f32>().map_err(|_| Fault::Invalid)?.into(),
            _ => return Err(Fault::Invalid),
        })
    }

    /// Searches `text` for a regular expression. Returns the result of [`Search::find`] as an `int[]`, or null if the
    /// pattern is invalid.
    fn find_match(&mut self, pattern: Value, text: Value, from: usize) -> Outcome<Value> {
        let pattern = self.machine.heap.text(pattern)?;

        // Repeated searches in the same string reuse its conversion to UTF-8.
        let (mut search, units_converted) = match self.machine.search.take_if(|last| last.string == text) {
            Some(last) => (last, 0),
            None => (Search::new(text, self.machine.heap.text(text)?), self.machine.heap.chars(text)?.len()),
        };
        let (groups, bytes_read) = search.find(&pattern, from).unzip();
        self.machine.search = Some(search);

        // Compiling and matching cost far more than copying.
        self.charge_units(units_converted + MATCH_COST * (bytes_read.unwrap_or(0) + PATTERN_COST * pattern.len()));
        Ok(match groups {
            Some(groups) => self.allocate(self.code.well_known.int_array, Content::Values(groups)),
            None => Value::Null,
        })
    }

    /// Counts work on this many UTF-16 units as instructions.
    fn charge_units(&mut self, units: usize) {
        self.charge(units * size_of::<u16>());
    }
}

/// A character's properties as bits, from the lowest: alphabetic, numeric, upper case and lower case.
fn properties(c: char) -> i32 {
    let bits = [c.is_alphabetic(), c.is_numeric(), c.is_uppercase(), c.is_lowercase()];
    bits.into_iter()
        .enumerate()
        .map(|(bit, is_set)| i32::from(is_set) << bit)
        .sum()
}

/// Changes a string to upper or lower case. Lone surrogates stay as they are.
fn change_case(chars: &[u16], upper: bool) -> Vec<u16> {
    let mut changed = Vec::new();
    // The characters since the last lone surrogate. They are converted together, because case can depend on context.
    let mut run = String::new();
    let mut flush = |run: &mut String, surrogate: Option<u16>| {
        let text = if upper { run.to_uppercase() } else { run.to_lowercase() };
        changed.extend(text.encode_utf16().chain(surrogate));
        run.clear();
    };

    for decoded in char::decode_utf16(chars.iter().copied()) {
        match decoded {
            Ok(c) => run.push(c),
            Err(lone) => flush(&mut run, Some(lone.unpaired_surrogate())),
        }
    }
    flush(&mut run, None);
    changed
}

/// Decodes UTF-8, and replaces what is malformed. Unlike Rust, Java replaces an encoded surrogate with one U+FFFD.
fn decode_utf8(mut bytes: &[u8]) -> String {
    let mut text = String::new();
    while let Some(chunk) = bytes.utf8_chunks().next() {
        text += chunk.valid();
        bytes = &bytes[chunk.valid().len()..];
        // These are an encoded surrogate, whole and truncated.
        let invalid = match bytes {
            [0xed, 0xa0..=0xbf, 0x80..=0xbf, ..] => 3,
            [0xed, 0xa0..=0xbf, ..] => 2,
            _ => chunk.invalid().len(),
        };
        if invalid > 0 {
            text.push(char::REPLACEMENT_CHARACTER);
        }
        bytes = &bytes[invalid..];
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn malformed_utf8_is_replaced_as_on_a_jvm() {
        assert_eq!(decode_utf8(b"a\xed\xa0\x80b\xc0\x80c\xe4\xb8"), "a\u{fffd}b\u{fffd}\u{fffd}c\u{fffd}");
    }

    #[test]
    fn a_change_of_case_may_lengthen_a_string_and_keeps_a_lone_surrogate() {
        assert_eq!(change_case(&[0xdf, 0xd800, 0x61], true), [0x53, 0x53, 0xd800, 0x41]);
    }
}
