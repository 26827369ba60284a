//! Draws a [`Scene`], the state of the cluster at one moment, as lines of text for `steplog explain`. The picture has
//! the nodes, each partition's logs, the clients and the groups.

use unicode_width::UnicodeWidthStr;

use crate::basics::message::Language;
use crate::presentation::history::state::{GroupView, RowView};
use crate::presentation::history::status::{ProcessStatus, RecordStatus};
use crate::presentation::view::scene::shares::ShareView;
use crate::presentation::view::scene::{
    ClientView, Column, CounterView, ListItem, NetworkFault, PartitionView, ReadingValue, RecordList, RecordView,
    ReplicaView, Scene,
};
use crate::protocol::node::{RecordState, TopicPartition};
use crate::simulator::experiment::CellText;

/// How many of the latest printed lines are shown.
const OUTPUT_LINES: usize = 8;

/// `cell_text` says whether a record is shown by its key, its value or both.
pub(super) fn draw_scene(scene: &Scene, cell_text: CellText, language: Language) -> String {
    let mut lines = Vec::new();
    let nodes = scene.nodes.iter().map(|node| {
        let controller = if node.active_controller { " (active controller)" } else { "" };
        let recovered = node
            .recovered_from
            .map_or(String::new(), |status| format!(" (was {})", status.name()));
        format!("{} {}{recovered}{controller}", node.id, node.status.name())
    });
    lines.push(format!("nodes: {}", join(nodes, ", ")));
    for (from, to) in &scene.cut_links {
        lines.push(format!("cut link: {from} - {to}"));
    }

    for view in &scene.partitions {
        lines.extend(partition_lines(view, cell_text));
    }
    lines.extend(scene.clients.iter().flat_map(|view| client_lines(view, cell_text)));
    lines.extend(scene.groups.iter().map(format_group));
    for view in &scene.transactions {
        lines.push(format!(
            "transaction {}: {}, producer id {}, epoch {}",
            view.id, view.state, view.producer_id, view.producer_epoch
        ));
    }
    if !scene.database.is_empty() {
        lines.push(format!("database: {}", format_rows(&scene.database)));
    }

    let older = scene.output.len().saturating_sub(OUTPUT_LINES);
    lines.extend(scene.output.iter().skip(older).map(|line| format!("> {}", line.text)));

    for (name, counters) in [("counters", &scene.counters), ("bars", &scene.bars)] {
        if !counters.is_empty() {
            let texts = counters.iter().map(|counter| format_counter(counter, language));
            lines.push(format!("{name}: {}", join(texts, ", ")));
        }
    }

    lines
        .iter()
        .map(|line| format!("    {}\n", line.trim_end()))
        .collect()
}

fn partition_lines(view: &PartitionView, cell_text: CellText) -> Vec<String> {
    let leader = view.leader.map_or("none".to_string(), |leader| leader.to_string());
    let mut heading =
        format!("{}-{}: leader {leader}, epoch {}, ISR {:?}", view.topic, view.partition, view.leader_epoch, view.isr);
    if !view.elr.is_empty() {
        heading += &format!(", ELR {:?}", view.elr);
    }
    if let Some(offset) = view.last_stable_offset {
        heading += &format!(", last stable offset {offset}");
    }

    let mut lines = vec![heading];
    lines.extend(align_rows(&log_table(view, cell_text)));
    lines.extend(view.shares.iter().flat_map(share_group_lines));
    lines
}

/// A row in the table of a partition's logs.
struct LogRow {
    label: String,
    cells: Vec<String>,
    /// The text after the last cell.
    suffix: String,
}

/// A row of offsets, followed by a row for each replica.
fn log_table(view: &PartitionView, cell_text: CellText) -> Vec<LogRow> {
    let ruler = view
        .columns
        .iter()
        .map(|column| format_offsets(column.from, column.to));
    let mut table = vec![LogRow { label: "offset".to_string(), cells: ruler.collect(), suffix: String::new() }];

    for replica in &view.replicas {
        let columns = view.columns.iter().enumerate();
        table.push(LogRow {
            label: format!("broker {}", replica.node),
            cells: columns
                .map(|(index, column)| format_cell(replica, index, column, cell_text))
                .collect(),
            suffix: format!("HW {}", replica.high_watermark),
        });
    }
    table
}

/// The rows as lines, with each cell padded to the width of its column.
fn align_rows(table: &[LogRow]) -> Vec<String> {
    let column_width = |index: usize| {
        let column = table.iter().filter_map(|row| row.cells.get(index));
        column.map(|text| text.width()).max().unwrap_or(0)
    };

    let mut lines = Vec::new();
    for row in table {
        let mut line = format!("  {:<10}", row.label);
        for (index, text) in row.cells.iter().enumerate() {
            line += text;
            line += &" ".repeat(column_width(index) - text.width() + 2);
        }
        lines.push(line + &row.suffix);
    }
    lines
}

fn share_group_lines(view: &ShareView) -> Vec<String> {
    let mut lines = vec![format!("  share group {}: start offset {}", view.group, view.start_offset)];
    for range in &view.ranges {
        let state = match range.state {
            RecordState::Available => "available",
            RecordState::Acquired => "acquired",
            RecordState::Acknowledged => "acknowledged",
            RecordState::Archived => "archived",
        };
        let lock = range.lock.as_ref().map_or(String::new(), |lock| {
            let ms = lock.until_us / 1_000;
            format!(" by {} until {}.{:03} s", lock.holder, ms / 1_000, ms % 1_000)
        });

        lines.push(format!(
            "    {} {state}{lock}, delivery count {}",
            format_offsets(range.from, range.to),
            range.delivery_count
        ));
    }

    lines
}

/// A range of offsets such as `3` or `3-7`. `to` is exclusive.
fn format_offsets(from: i64, to: i64) -> String {
    if to - from == 1 { from.to_string() } else { format!("{from}-{}", to - 1) }
}

/// The text of a replica's log in one column: a record, `…` for offsets that are not shown singly, or nothing if the
/// log has none of the column's offsets. `index` is the column's position in the table.
fn format_cell(replica: &ReplicaView, index: usize, column: &Column, cell_text: CellText) -> String {
    if let Some(Some(view)) = replica.cells.get(index) {
        return format_record(view, cell_text);
    }

    let log_overlaps_column = column.from.max(replica.log_start) < column.to.min(replica.log_end);
    if !log_overlaps_column {
        return String::new();
    }
    with_status("…".to_string(), replica.gap_marks.get(index).copied().flatten())
}

fn format_record(view: &RecordView, cell_text: CellText) -> String {
    if matches!(view.mark, Some(RecordStatus::CommitMarker | RecordStatus::AbortMarker | RecordStatus::Compacted)) {
        return with_status(String::new(), view.mark);
    }

    let key = view.key.as_deref().unwrap_or("null");
    let value = view.value.as_deref().unwrap_or("null");
    let text = match cell_text {
        CellText::Value => value.to_string(),
        CellText::Key => key.to_string(),
        CellText::Both => format!("{key}={value}"),
    };
    with_status(text, view.mark)
}

/// The text followed by the status's serialized name in brackets, such as `[compacted]`.
fn with_status(text: String, status: Option<RecordStatus>) -> String {
    match status.and_then(|status| serde_json::to_value(status).ok()) {
        Some(serde_json::Value::String(name)) => format!("{text}[{name}]"),
        _ => text,
    }
}

fn client_lines(view: &ClientView, cell_text: CellText) -> Vec<String> {
    let mut lines = vec![format!("{}: {}", view.name, client_state(view))];
    let mut add_list = |name: &str, records: &RecordList| {
        if records.total > 0 {
            lines.push(format!("  {name}: {}", format_record_list(records, cell_text)));
        }
    };

    let acknowledged = if view.acks.as_deref() == Some("0") { "reported as sent" } else { "acknowledged" };
    add_list("buffered", &view.buffered);
    add_list("in flight", &view.in_flight);
    add_list(acknowledged, &view.acknowledged);
    add_list("failed", &view.failed);
    add_list("received", &view.received);
    if let Some(processed) = &view.processed {
        add_list("processed", processed);
    }
    for (index, thread) in view.threads.iter().enumerate() {
        add_list(&format!("thread {}", index + 1), &thread.records);
    }

    if !view.uncommitted_rows.is_empty() {
        lines.push(format!("  uncommitted: {}", format_rows(&view.uncommitted_rows)));
    }
    lines
}

/// The text beside a client's name: its status, followed by the details that apply to it.
fn client_state(view: &ClientView) -> String {
    let mut parts = vec![view.status.name().to_string()];
    if view.restarts > 0 {
        parts.push(format!("restarts {}", view.restarts));
    }
    if let Some(line) = view.line
        && view.status != ProcessStatus::Closed
    {
        parts.push(format!("line {}", line + 1));
    }
    if !view.assignment.is_empty() {
        parts.push(format!("assigned {}", format_partitions(&view.assignment)));
    }
    if let Some(error) = view.error {
        parts.push(error.to_string());
    }
    if let Some(faulted_frame) = view.network {
        let direction = if faulted_frame.response { "response" } else { "request" };
        let fault = if faulted_frame.fault == NetworkFault::Held { "held" } else { "lost" };
        parts.push(format!("{} {direction} {fault}", faulted_frame.api));
    }

    parts.join(", ")
}

fn format_record_list(list: &RecordList, cell_text: CellText) -> String {
    let items = list.items.iter().map(|item| match item {
        ListItem::Record { record: view } => format_record(view, cell_text),
        ListItem::Gap { gap, mark } => with_status(format!("({gap} more)"), *mark),
    });
    join(items, " ")
}

fn format_group(view: &GroupView) -> String {
    let (kind, epoch_label, offset_label) = if view.is_share_group() {
        ("share group", "epoch", "start offset")
    } else {
        ("group", "generation", "committed")
    };
    let mut text = format!("{kind} {}: {}, {epoch_label} {}", view.id, view.state, view.generation);

    for member in &view.members {
        text += &format!("; {} has {}", member.client_id, format_partitions(&member.assignment));
    }

    for offset in &view.offsets {
        if offset.committed.is_none() && offset.pending.is_none() {
            continue;
        }
        let numbers = [(offset_label, offset.committed), ("pending", offset.pending), ("lag", offset.lag)];
        let known = numbers
            .into_iter()
            .filter_map(|(name, number)| Some(format!("{name} {}", number?)));
        text += &format!("; {} {}", format_partitions(std::slice::from_ref(&offset.partition)), join(known, ", "));
    }
    text
}

fn format_partitions(partitions: &[TopicPartition]) -> String {
    match partitions {
        [] => "no partition".to_string(),
        _ => join(partitions.iter().map(|id| format!("{}-{}", id.topic, id.partition)), " "),
    }
}

fn format_rows(rows: &[RowView]) -> String {
    join(
        rows.iter()
            .map(|row| format!("{}({}, {})", row.table, row.key, row.value.as_deref().unwrap_or("deleted"))),
        " ",
    )
}

/// A counter or a bar as `label = value`, with `(!)` if it is alarming.
fn format_counter(counter: &CounterView, language: Language) -> String {
    let value = match &counter.value {
        Some(ReadingValue::Number(number)) => format!("{number} {}", counter.unit).trim_end().to_string(),
        Some(ReadingValue::Text(text)) => match &counter.labeled {
            Some(display_value) => language.of(display_value).to_owned(),
            None => text.clone(),
        },
        None => "–".to_string(),
    };
    format!("{} = {value}{}", language.of(&counter.label), if counter.alarm { " (!)" } else { "" })
}

fn join(items: impl Iterator<Item = String>, separator: &str) -> String {
    items.collect::<Vec<_>>().join(separator)
}
