//! The commands that only print text: `echo`, `printf` and `seq`. Each returns its whole output, or refuses an option
//! or a format that the console does not support.

use super::{Escapes, check_length};
use crate::basics::message::{Message, message};

const PRINTF_USAGE: &str = "printf FORMAT [VALUE]...";
const SEQ_USAGE: &str = "seq [-f TEXT%g] [FIRST [STEP]] LAST";

pub(crate) fn echo(args: &[String]) -> Result<String, Message> {
    let is_option = |arg: &&String| {
        arg.strip_prefix('-')
            .is_some_and(|letters| !letters.is_empty() && letters.chars().all(|c| "neE".contains(c)))
    };
    let (options, words) = args.split_at(args.iter().take_while(is_option).count());
    let options = options.concat();

    let mut text = words.join(" ");
    let last_escape_option = options.chars().rfind(|option| matches!(option, 'e' | 'E'));
    if last_escape_option == Some('e') {
        text = Escapes::Echo.text(&text)?;
    }
    if !options.contains('n') {
        text.push('\n');
    }
    Ok(text)
}

/// Runs `printf`. The format is used again while there are arguments.
pub(crate) fn printf(args: &[String]) -> Result<String, Message> {
    let (format, values) = match args {
        [dashes, format, values @ ..] if dashes == "--" => (format, values),
        [flag, ..] if flag == "-v" => return Err(message!("sh-only", usage = PRINTF_USAGE)),
        [format, values @ ..] => (format, values),
        [] => return Err(message!("sh-usage", usage = PRINTF_USAGE)),
    };

    let mut values = values.iter();
    let mut text = String::new();
    loop {
        let unused = values.len();
        print_format(format, &mut values, &mut text)?;
        check_length(text.len())?;

        // A format without conversions takes no value, so repeating it would never end.
        let has_taken_none = values.len() == unused;
        if values.len() == 0 || has_taken_none {
            return Ok(text);
        }
    }
}

/// Appends the format once to `text`, and takes the next of `values` for each conversion: `%s`, `%d` or `%i`.
fn print_format(format: &str, values: &mut std::slice::Iter<'_, String>, text: &mut String) -> Result<(), Message> {
    let mut rest = format;
    while let Some((before, after)) = rest.split_once('%') {
        *text += &Escapes::Printf.text(before)?;

        // In `%-5s`, the width is `-5`.
        let width_len = after.find(|c: char| !c.is_ascii_digit() && c != '-').unwrap_or(0);
        let (width, conversion) = after.split_at(width_len);
        if !conversion.starts_with(['s', 'd', 'i']) {
            // `%%` prints a percent sign. So does any other `%`, unless a value is left that it might be meant for.
            if values.len() > 0 && !after.starts_with('%') {
                return Err(message!("sh-printf-conversions"));
            }
            text.push('%');
            rest = after.strip_prefix('%').unwrap_or(after);
            continue;
        }

        let is_number = !conversion.starts_with('s');
        let default = if is_number { "0" } else { "" };
        let value = values.next().map_or(default, String::as_str);
        if is_number && !is_printed_as_written(value, width) {
            return Err(message!("sh-only", usage = "printf %d DECIMAL"));
        }

        let filler = if is_number && width.starts_with('0') { "0" } else { " " };
        append_padded(text, value, width, filler)?;
        rest = &conversion[1..];
    }

    *text += &Escapes::Printf.text(rest)?;
    Ok(())
}

/// Appends `value`, padded with `filler` to a conversion's width. A width such as `-5` aligns it to the left.
fn append_padded(text: &mut String, value: &str, width: &str, filler: &str) -> Result<(), Message> {
    let columns = width.trim_start_matches('-').parse().unwrap_or(0);
    check_length(text.len().saturating_add(columns))?;

    let padding = filler.repeat(columns.saturating_sub(value.chars().count()));
    let is_left_aligned = width.starts_with('-');
    text.extend(if is_left_aligned { [value, &padding] } else { [&padding, value] });
    Ok(())
}

/// Whether bash prints the number unchanged. It reads `010` as octal, refuses `1.5`, and pads after the sign.
fn is_printed_as_written(value: &str, width: &str) -> bool {
    let Ok(number) = value.parse::<i64>() else { return false };
    number.to_string() == value && (number >= 0 || !width.starts_with('0'))
}

pub(crate) fn seq(args: &[String]) -> Result<String, Message> {
    // The real `seq` has more options and formats, and fractions. Invalid arguments that look like those are reported
    // as a limit of the console, and others as a mistake.
    let may_be_valid_in_bash = args.iter().any(|arg| arg.starts_with('-') || arg.contains('.'));
    let usage = || {
        if may_be_valid_in_bash {
            message!("sh-only", usage = SEQ_USAGE)
        } else {
            message!("sh-usage", usage = SEQ_USAGE)
        }
    };

    let (format, operands) = match args {
        [flag, format, operands @ ..] if flag == "-f" => (format.replace("%.0f", "%g"), operands),
        operands => ("%g".to_owned(), operands),
    };
    let (before, after) = format.split_once("%g").ok_or_else(usage)?;

    let parsed_operands: Option<Vec<i64>> = operands.iter().map(|operand| operand.parse().ok()).collect();
    let (first, step, last) = match parsed_operands.as_deref() {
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
