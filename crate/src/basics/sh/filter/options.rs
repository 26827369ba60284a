//! Parses the command line of a filter.

use crate::basics::ordered::BTreeMap;

/// The options that do not change the text in a pipe or a file.
const WITHOUT_EFFECT: [&str; 4] = ["--color", "--color=auto", "--color=never", "--line-buffered"];

/// The options by letter. An option without a value has an empty one.
pub(super) type Options = BTreeMap<char, String>;

/// The options, and the other arguments. Returns `None` for an unknown option, or a second value for one.
///
/// `switches` has the letters of the options without a value, and `with_value` those of the others.
pub(super) fn parse_options(args: &[String], switches: &str, with_value: &str) -> Option<(Options, Vec<String>)> {
    let mut options = BTreeMap::new();
    let mut operands = Vec::new();
    let mut args = args.iter();

    while let Some(arg) = args.next() {
        if WITHOUT_EFFECT.contains(&arg.as_str()) {
            continue;
        }
        let Some(letters) = arg.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
            operands.push(arg.clone());
            continue;
        };
        // `head -5` means `head -n5`.
        let letters = if letters.parse::<usize>().is_ok() { format!("n{letters}") } else { letters.to_owned() };

        for (index, letter) in letters.char_indices() {
            if switches.contains(letter) {
                options.insert(letter, String::new());
                continue;
            }
            if !with_value.contains(letter) {
                return None;
            }

            // The value is the rest of this argument, as in `-n5`, or else the next argument.
            let attached = &letters[index + letter.len_utf8()..];
            let value = if attached.is_empty() { args.next()? } else { attached };
            let is_repeated = options.insert(letter, value.to_owned()).is_some();
            if is_repeated {
                return None;
            }
            break;
        }
    }
    Some((options, operands))
}
