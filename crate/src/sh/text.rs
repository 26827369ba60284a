//! `echo`, `printf` and `seq`.

use super::check_length;
use crate::message::{Message, message};

/// Replaces `\n`, `\r`, `\t` and `\\`, and `\xNN` if `has_hex`. Any other backslash stays.
pub fn unescape(mut text: &str, has_hex: bool) -> Vec<u8> {
    let mut bytes = Vec::new();
    while let Some((before, after)) = text.split_once('\\') {
        let hex = after.get(1..3).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        let (byte, length) = match (after.bytes().next(), hex) {
            (Some(b'n'), _) => (b'\n', 1),
            (Some(b'r'), _) => (b'\r', 1),
            (Some(b't'), _) => (b'\t', 1),
            (Some(b'\\'), _) => (b'\\', 1),
            (Some(b'x'), Some(byte)) if has_hex => (byte, 3),
            _ => (b'\\', 0),
        };
        bytes.extend_from_slice(before.as_bytes());
        bytes.push(byte);
        text = after.get(length..).unwrap_or_default();
    }
    bytes.extend_from_slice(text.as_bytes());
    bytes
}

fn unescape_text(text: &str) -> String {
    String::from_utf8_lossy(&unescape(text, false)).into_owned()
}

pub fn echo(args: &[String]) -> String {
    let is_option = |arg: &&String| ["-e", "-n", "-en", "-ne"].contains(&arg.as_str());
    let (options, words) = args.split_at(args.iter().take_while(is_option).count());
    let has = |option| options.iter().any(|given| given.contains(option));
    let text = if has('e') { unescape_text(&words.join(" ")) } else { words.join(" ") };
    if has('n') { text } else { text + "\n" }
}

/// The format is used again while there are arguments. A `%` that begins no conversion is text.
pub fn printf(args: &[String]) -> Result<String, Message> {
    let (format, values) =
        args.split_first().ok_or_else(|| message!("sh-usage", usage = "printf FORMAT [VALUE]..."))?;
    let (format, mut values, mut text) = (unescape_text(format), values.iter(), String::new());
    loop {
        let (mut rest, unused) = (format.as_str(), values.len());
        while let Some((before, after)) = rest.split_once('%') {
            let (width, conversion) =
                after.split_at(after.find(|c: char| !c.is_ascii_digit() && c != '-').unwrap_or(0));
            text += before;
            if !conversion.starts_with(['s', 'd', 'i']) {
                if values.len() > 0 && !after.starts_with('%') {
                    return Err(message!("sh-printf-conversions"));
                }
                text.push('%');
                rest = after.strip_prefix('%').unwrap_or(after);
                continue;
            }
            let value = values.next().map_or(if conversion.starts_with('s') { "" } else { "0" }, String::as_str);
            let columns = width.trim_start_matches('-').parse().unwrap_or(0);
            check_length(text.len().saturating_add(columns))?;
            let padding = if width.starts_with('0') { "0" } else { " " };
            let padding = padding.repeat(columns.saturating_sub(value.chars().count()));
            text.extend(if width.starts_with('-') { [value, &padding] } else { [&padding, value] });
            rest = &conversion[1..];
        }
        text += rest;
        check_length(text.len())?;
        if values.len() == 0 || values.len() == unused {
            return Ok(text);
        }
    }
}

pub fn seq(args: &[String]) -> Result<String, Message> {
    let usage = || message!("sh-usage", usage = "seq [-f FORMAT] [FIRST [STEP]] LAST");
    let (format, args) = match args {
        [flag, format, args @ ..] if flag == "-f" => (format.replace("%.0f", "%g"), args),
        args => ("%g".to_owned(), args),
    };
    let (before, after) = format.split_once("%g").ok_or_else(usage)?;
    let numbers: Option<Vec<i64>> = args.iter().map(|arg| arg.parse().ok()).collect();
    let (first, step, last) = match numbers.as_deref() {
        Some(&[last]) => (1, 1, last),
        Some(&[first, last]) => (first, 1, last),
        Some(&[first, step, last]) if step != 0 => (first, step, last),
        _ => return Err(usage()),
    };
    let numbers = std::iter::successors(Some(first), |number| number.checked_add(step));
    let mut text = String::new();
    for number in numbers.take_while(|number| if step > 0 { *number <= last } else { *number >= last }) {
        text += &format!("{before}{number}{after}\n");
        check_length(text.len())?;
    }
    Ok(text)
}
