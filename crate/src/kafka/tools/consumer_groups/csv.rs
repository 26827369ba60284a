//! The CSV that `--export` prints and `--from-file` reads: rows of `[GROUP,]TOPIC,PARTITION,OFFSET` (CsvUtils).

use super::reset::Plan;
use crate::basics::message::{Message, message};
use crate::basics::pasted::with_line_feeds;
use crate::kafka::tools::table::join;
use crate::protocol::node::TopicPartition;

/// Jackson quotes every longer field, whatever it contains.
const UNQUOTED_LENGTH_MAX: usize = 24;

pub(crate) fn line(fields: &[String]) -> String {
    let quoted = |field: &String| {
        // The characters up to the comma include the space, the quote and the control characters.
        let needs_quotes = field.encode_utf16().count() > UNQUOTED_LENGTH_MAX || field.contains(|c| c <= ',');
        if needs_quotes { format!("\"{}\"", field.replace('"', "\"\"")) } else { field.clone() }
    };
    join(fields.iter().map(quoted), ",") + "\n"
}

/// Reads the offsets of `group` from a CSV file. Rows without a group column apply only if the command names just this
/// group (`is_only_group`).
///
/// Every row must have as many columns as the first. Otherwise the typo `t,1,1,200` would pass as a row of the group
/// `t`.
pub(crate) fn plan(csv: &str, group: &str, is_only_group: bool) -> Result<Plan, Message> {
    let mut plan = Plan::new();
    // The line number and the column count of the first row.
    let mut first = None;
    for (number, line) in (1_usize..).zip(with_line_feeds(csv).lines()) {
        let invalid = |why| Message::joined(vec![message!("tool-csv-line", number, line), why], "\n");
        let fields = fields(line).ok_or_else(|| invalid(message!("tool-csv-open-quote")))?;

        let (applies, topic, partition, offset) = match &fields[..] {
            [] => continue,
            [topic, partition, offset] => (is_only_group, topic, partition, offset),
            [named, _, _, _] if named.is_empty() && named != group => {
                return Err(invalid(message!("tool-csv-empty-group")));
            }
            [named, topic, partition, offset] => (named == group, topic, partition, offset),
            [_] | [_, _] => return Err(invalid(message!("tool-csv-missing-field"))),
            _ => return Err(invalid(message!("tool-csv-extra-field"))),
        };

        let (first_number, columns) = *first.get_or_insert((number, fields.len()));
        if fields.len() != columns {
            return Err(invalid(message!("tool-csv-other-columns", count = fields.len(), first_number, columns)));
        }

        let partition = partition
            .parse()
            .map_err(|_| invalid(message!("tool-csv-partition", partition)))?;
        let offset = offset
            .parse()
            .map_err(|_| invalid(message!("tool-csv-offset", offset)))?;
        if applies {
            plan.insert(TopicPartition { topic: topic.clone(), partition }, offset);
        }
    }
    Ok(plan)
}

/// The fields of a line, without the empty ones that spreadsheets add at the end. Returns `None` if a quote is open.
fn fields(line: &str) -> Option<Vec<String>> {
    // Concatenated files can have a byte order mark at the start of any line.
    let line = line.trim_start_matches('\u{feff}');

    let mut is_quoted = false;
    let is_separator = |c| {
        is_quoted ^= c == '"';
        c == ',' && !is_quoted
    };
    let unquoted = |field: &str| match field.strip_prefix('"').and_then(|field| field.strip_suffix('"')) {
        Some(inside) => inside.replace("\"\"", "\""),
        None => field.to_owned(),
    };

    let mut fields: Vec<String> = line.split(is_separator).map(str::trim).map(unquoted).collect();
    while fields.pop_if(|last| last.is_empty()).is_some() {}
    (!is_quoted).then_some(fields)
}
