//! A scene as lines of text.

use unicode_width::UnicodeWidthStr;

use crate::experiment::CellText;
use crate::history::state::{GroupView, RowView};
use crate::history::status::{RecordMark, Status};
use crate::message::Language;
use crate::node::{RecordState, TopicPartition};
use crate::view::scene::shares::ShareView;
use crate::view::scene::{
    ClientView, Column, ListItem, NetworkFault, PartitionView, Reading, ReadingValue, RecordList, RecordView,
    ReplicaView, Scene,
};

/// How many of the latest printed lines are shown.
const OUTPUT_LINES: usize = 8;

pub(super) fn picture(scene: &Scene, cells: CellText, language: Language) -> String {
    let mut lines = Vec::new();
    let nodes = scene.nodes.iter().map(|node| {
        let controller = if node.active_controller { " (active controller)" } else { "" };
        let recovered = node
            .recovered_from
            .map_or(String::new(), |status| format!(" (was {})", status.name()));
        format!("{} {}{recovered}{controller}", node.id, node.status.name())
    });
    lines.push(format!("nodes: {}", join(nodes, ", ")));
    lines.extend(
        scene
            .cut_links
            .iter()
            .map(|(one, other)| format!("cut link: {one} - {other}")),
    );
    lines.extend(scene.partitions.iter().flat_map(|view| partition(view, cells)));
    lines.extend(scene.clients.iter().flat_map(|view| client(view, cells)));
    lines.extend(scene.groups.iter().map(group));
    lines.extend(scene.transactions.iter().map(|view| {
        format!(
            "transaction {}: {}, producer id {}, epoch {}",
            view.id, view.state, view.producer_id, view.producer_epoch
        )
    }));
    lines.extend((!scene.database.is_empty()).then(|| format!("database: {}", rows(&scene.database))));
    let older = scene.output.len().saturating_sub(OUTPUT_LINES);
    lines.extend(scene.output.iter().skip(older).map(|line| format!("> {}", line.text)));
    for (name, readings) in [("counters", &scene.counters), ("bars", &scene.bars)] {
        if !readings.is_empty() {
            lines.push(format!("{name}: {}", join(readings.iter().map(|of| reading(of, language)), ", ")));
        }
    }
    lines
        .iter()
        .map(|line| format!("    {}\n", line.trim_end()))
        .collect()
}

fn partition(view: &PartitionView, cells: CellText) -> Vec<String> {
    let leader = view.leader.map_or("none".to_string(), |leader| leader.to_string());
    let mut heading =
        format!("{}-{}: leader {leader}, epoch {}, ISR {:?}", view.topic, view.partition, view.leader_epoch, view.isr);
    if !view.elr.is_empty() {
        heading += &format!(", ELR {:?}", view.elr);
    }
    if let Some(offset) = view.last_stable_offset {
        heading += &format!(", last stable offset {offset}");
    }
    let ruler = view.columns.iter().map(|column| offsets(column.from, column.to));
    let mut table = vec![("offset".to_string(), ruler.collect::<Vec<_>>(), String::new())];
    for replica in &view.replicas {
        let row = view
            .columns
            .iter()
            .enumerate()
            .map(|(index, column)| cell(replica, index, column, cells));
        table.push((format!("broker {}", replica.node), row.collect(), format!("HW {}", replica.high_watermark)));
    }
    let width = |index: usize| {
        table
            .iter()
            .filter_map(|(_, row, _)| Some(row.get(index)?.width()))
            .max()
    };
    let rows = table.iter().map(|(name, row, end)| {
        let padded = row
            .iter()
            .enumerate()
            .map(|(index, text)| text.clone() + &" ".repeat(width(index).unwrap_or(0) - text.width() + 2));
        format!("  {name:<10}{}{end}", padded.collect::<String>())
    });
    std::iter::once(heading)
        .chain(rows)
        .chain(view.shares.iter().flat_map(share))
        .collect()
}

fn share(view: &ShareView) -> Vec<String> {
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
            offsets(range.from, range.to),
            range.delivery_count
        ));
    }
    lines
}

fn offsets(from: i64, to: i64) -> String {
    if to - from == 1 { from.to_string() } else { format!("{from}-{}", to - 1) }
}

fn cell(replica: &ReplicaView, index: usize, column: &Column, cells: CellText) -> String {
    match replica.cells.get(index) {
        Some(Some(view)) => record(view, cells),
        _ if column.to.min(replica.log_end) <= column.from.max(replica.log_start) => String::new(),
        _ => marked("…".to_string(), replica.gap_marks.get(index).copied().flatten()),
    }
}

fn record(view: &RecordView, cells: CellText) -> String {
    let [key, value] = [&view.key, &view.value].map(|text| text.as_deref().unwrap_or("null"));
    let text = match cells {
        _ if matches!(view.mark, Some(RecordMark::CommitMarker | RecordMark::AbortMarker | RecordMark::Compacted)) => {
            String::new()
        }
        CellText::Value => value.to_string(),
        CellText::Key => key.to_string(),
        CellText::Both => format!("{key}={value}"),
    };
    marked(text, view.mark)
}

fn marked(text: String, mark: Option<RecordMark>) -> String {
    match mark.and_then(|mark| serde_json::to_value(mark).ok()) {
        Some(serde_json::Value::String(name)) => format!("{text}[{name}]"),
        _ => text,
    }
}

fn client(view: &ClientView, cells: CellText) -> Vec<String> {
    let mut state = vec![view.status.name().to_string()];
    state.extend((view.restarts > 0).then(|| format!("restarts {}", view.restarts)));
    state.extend(
        view.line
            .filter(|_| view.status != Status::Closed)
            .map(|line| format!("line {}", line + 1)),
    );
    state.extend((!view.assignment.is_empty()).then(|| format!("assigned {}", partitions(&view.assignment))));
    state.extend(view.error.map(str::to_string));
    state.extend(view.network.map(|frame| {
        let direction = if frame.response { "response" } else { "request" };
        format!("{} {direction} {}", frame.api, if frame.fault == NetworkFault::Held { "held" } else { "lost" })
    }));
    let lists = [
        ("buffered", &view.buffered),
        ("in flight", &view.in_flight),
        (if view.acks.as_deref() == Some("0") { "reported as sent" } else { "acknowledged" }, &view.acknowledged),
        ("failed", &view.failed),
        ("received", &view.received),
    ];
    let lists = lists
        .into_iter()
        .chain(view.processed.as_ref().map(|list| ("processed", list)));
    let mut lines = vec![format!("{}: {}", view.name, state.join(", "))];
    lines.extend(
        lists
            .filter(|(_, of)| of.total > 0)
            .map(|(name, of)| format!("  {name}: {}", list(of, cells))),
    );
    let busy = view
        .threads
        .iter()
        .map(|thread| &thread.records)
        .zip(1..)
        .filter(|(of, _)| of.total > 0);
    lines.extend(busy.map(|(of, number)| format!("  thread {number}: {}", list(of, cells))));
    lines.extend(
        (!view.uncommitted_rows.is_empty()).then(|| format!("  uncommitted: {}", rows(&view.uncommitted_rows))),
    );
    lines
}

fn list(list: &RecordList, cells: CellText) -> String {
    let items = list.items.iter().map(|item| match item {
        ListItem::Record { record: view } => record(view, cells),
        ListItem::Gap { gap, mark } => marked(format!("({gap} more)"), *mark),
    });
    join(items, " ")
}

fn group(view: &GroupView) -> String {
    let (kind, epoch, committed) = if view.is_share_group() {
        ("share group", "epoch", "start offset")
    } else {
        ("group", "generation", "committed")
    };
    let members = view
        .members
        .iter()
        .map(|member| format!("; {} has {}", member.client_id, partitions(&member.assignment)));
    let offsets = view
        .offsets
        .iter()
        .filter(|offset| offset.committed.or(offset.pending).is_some())
        .map(|offset| {
            let numbers = [(committed, offset.committed), ("pending", offset.pending), ("lag", offset.lag)];
            let numbers = numbers
                .into_iter()
                .filter_map(|(name, number)| Some(format!("{name} {}", number?)));
            format!("; {} {}", partitions(std::slice::from_ref(&offset.partition)), join(numbers, ", "))
        });
    format!("{kind} {}: {}, {epoch} {}{}", view.id, view.state, view.generation, join(members.chain(offsets), ""))
}

fn partitions(partitions: &[TopicPartition]) -> String {
    match partitions {
        [] => "no partition".to_string(),
        _ => join(partitions.iter().map(|of| format!("{}-{}", of.topic, of.partition)), " "),
    }
}

fn rows(rows: &[RowView]) -> String {
    join(
        rows.iter()
            .map(|row| format!("{}({}, {})", row.table, row.key, row.value.as_deref().unwrap_or("deleted"))),
        " ",
    )
}

fn reading(reading: &Reading, language: Language) -> String {
    let value = match &reading.value {
        Some(ReadingValue::Number(number)) => format!("{number} {}", reading.unit).trim_end().to_string(),
        Some(ReadingValue::Text(text)) => reading
            .labeled
            .as_ref()
            .map_or(text.as_str(), |labeled| language.of(labeled))
            .to_owned(),
        None => "–".to_string(),
    };
    format!("{} = {value}{}", language.of(&reading.label), if reading.alarm { " (!)" } else { "" })
}

fn join(items: impl Iterator<Item = String>, separator: &str) -> String {
    items.collect::<Vec<_>>().join(separator)
}
