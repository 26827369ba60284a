//! `steplog trace`: every event of a run on the virtual clock, as lines of JSON or as a table.
//!
//! Both forms come from one description of an event, so they cannot disagree.

use std::fmt::Write;
use std::sync::Arc;

use serde_json::{Map, Value as Json, json};

use super::knobs::Knobs;
use super::run::parse_instant;
use super::{Outcome, print};
use crate::basics::message::Language;
use crate::lab::simulation::Lab;
use crate::protocol::node::{CallId, Command, ConnId, Duration, EffectKind, Input, Instant, Note, Reply};
use crate::protocol::wire::ApiKey;
use crate::simulator::sim::{self, Cause, Event, EventKind, Fault, Frame, FrameId, Frames, ProcessId, Store};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// An experiment's name (see `steplog list`), or a path to an experiment.toml.
    name: String,
    #[command(flatten)]
    knobs: Knobs,
    /// Use this seed instead of the experiment's.
    #[arg(long)]
    seed: Option<u64>,
    /// Stop at this virtual time, e.g. `3.2s` or `900ms`.
    #[arg(long, value_name = "T", value_parser = parse_instant)]
    until: Option<Duration>,
    /// Print one JSON object per line instead of a table.
    #[arg(long)]
    json: bool,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    let experiment = arguments
        .knobs
        .variant_of(&arguments.name, Language::English)
        .map_err(Outcome::wrong)?
        .experiment;
    let mut lab = Lab::new(Arc::new(experiment), arguments.seed).map_err(Outcome::wrong)?;

    let mut store = Store::default();
    // If the warm-up fails, its events are still printed, and its error is returned at the end.
    let warm_up = lab.warm_up(&mut store);
    if warm_up.is_ok() {
        let limit = lab.time_limit(arguments.until);
        let mut bytes = 0;
        while lab.step_within_limits(limit, &mut store) {
            bytes += store.events().last().map_or(0, Event::estimated_bytes);
            lab.enforce_memory_limit(bytes);
        }
    }

    if lab.programs().is_stopped()
        && let Some(failure) = lab.programs().measures().failures.last()
    {
        let message = format!("{}. --until prints the events before {} ms.", failure.what, lab.elapsed().as_ms());
        return Err(Outcome::Failed(message));
    }

    let describer = Describer { frames: Frames::of(store.events()), store: &store, lab: &lab };
    let mut text = String::new();
    if !arguments.json {
        text.push_str("  event            ms  node          details\n");
    }
    for event in store.events() {
        let described = describer.describe(event);
        if arguments.json {
            let _ = writeln!(text, "{}", Json::from(described));
        } else {
            push_row(&mut text, &described);
        }
    }

    print(&text);
    warm_up.map_err(|error| Outcome::Failed(error.to_string()))
}

struct Describer<'a> {
    lab: &'a Lab,
    store: &'a Store,
    frames: Frames,
}

impl Describer<'_> {
    fn describe(&self, event: &Event) -> Map<String, Json> {
        let mut object = Map::new();
        object.insert("event".into(), event.id.ordinal.into());
        // Times count from the end of the warm-up, so the events of the warm-up have negative times.
        let begun = self.lab.begun().unwrap_or(Instant::ZERO);
        object.insert("us".into(), (event.at.0.cast_signed() - begun.0.cast_signed()).into());
        object.insert("node".into(), event.process().map_or(Json::Null, |process| self.name(process)));

        let (kind, details) = self.kind(event);
        object.insert("kind".into(), kind.into());
        if let Json::Object(details) = details {
            object.extend(details);
        }
        if let Some(frame) = self.frames.of_event(event) {
            object.insert("frame".into(), self.frame(frame));
        }

        let causes = sim::causes(self.store, event, |_| true);
        object.insert("because".into(), causes.iter().map(|cause| cause.ordinal).collect());
        self.add_effects(event, &mut object);
        object
    }

    fn name(&self, process: ProcessId) -> Json {
        self.lab
            .world()
            .spec(process)
            .map_or(Json::Null, |spec| spec.name.as_str().into())
    }

    /// The event's kind, and the fields specific to that kind.
    fn kind(&self, event: &Event) -> (&'static str, Json) {
        match &event.what {
            EventKind::Handled { input, .. } => match input {
                Input::Started => ("started", Json::Null),
                Input::Listening { address, .. } => ("listening", json!({"address": address.to_string()})),
                Input::Opened { conn, peer, .. } => {
                    ("opened", json!({"connection": number_of(*conn), "peer": peer.host}))
                }
                Input::ConnectFailed { why, .. } => ("connect-failed", json!({"why": why})),
                Input::Bytes { conn, bytes } => {
                    ("bytes", json!({"connection": number_of(*conn), "bytes": bytes.len()}))
                }
                Input::Written { conn, up_to } => ("written", json!({"connection": number_of(*conn), "up_to": up_to})),
                Input::Closed { conn, why } => ("closed", json!({"connection": number_of(*conn), "why": why})),
                Input::Flushed { result, .. } => ("flushed", json!({"ok": result.is_ok()})),
                Input::Slice(_) => ("slice", Json::Null),
                Input::Tick => ("tick", Json::Null),
                Input::Command(call, command) => {
                    let mut details = json!({"call": call.0, "command": variant(json!(command))});
                    if let Command::Transaction(operation) = command {
                        details["operation"] = variant(json!(operation));
                    }
                    ("command", details)
                }
            },
            EventKind::Fault(Fault::Frame { write, action }) => {
                let details = json!({"fault": action.name(), "for_us": action.span().0, "frame": self.written(*write)});
                ("fault", details)
            }
            EventKind::Fault(fault) => ("fault", json!({"fault": variant(json!(fault))})),
            EventKind::Booted { .. } => ("booted", Json::Null),
            EventKind::Buffered { conn, len, .. } => {
                ("buffered", json!({"connection": number_of(*conn), "bytes": len}))
            }
            EventKind::ConnectRefused { by, .. } => ("connect-refused", json!({"peer": self.name(*by)})),
            EventKind::Lost { conn, len, place, why, .. } => {
                ("lost", json!({"connection": number_of(*conn), "bytes": len, "place": place, "why": why}))
            }
            EventKind::Woke { .. } => ("woke", Json::Null),
            EventKind::Line { program, line } => {
                let client = self.lab.experiment().clients.get(*program as usize);
                let name = client.map_or("", |client| client.name.as_str());
                let lines = self.lab.experiment().program_of(name).map(|program| &program.lines);
                let text = lines
                    .and_then(|lines| lines.get(*line as usize))
                    .map(|text| text.trim());
                ("line", json!({"program": name, "line": line + 1, "text": text}))
            }
            EventKind::CommandLost { call, .. } => ("command-lost", json!({"call": call.0})),
        }
    }

    /// Adds the event's effects: frames sent, replies to the client's program, and notes.
    fn add_effects(&self, event: &Event, object: &mut Map<String, Json>) {
        let mut sends = Vec::new();
        let mut replies = Vec::new();
        let mut notes = Vec::new();
        for (index, effect) in event.effects().iter().enumerate() {
            match &effect.kind {
                EffectKind::Send { .. } => {
                    let write = Cause { event: event.id, effect: Some(index as u32) };
                    sends.extend(self.frames.by_write(write).map(|frame| self.frame(frame)));
                }
                EffectKind::Reply(call, reply) => replies.push(describe_reply(*call, reply)),
                EffectKind::Note(Note::FollowsFrom { .. }) => {}
                EffectKind::Note(note) => notes.push(json!(note)),
                _ => {}
            }
        }

        for (name, list) in [("sends", sends), ("replies", replies), ("notes", notes)] {
            if !list.is_empty() {
                object.insert(name.into(), list.into());
            }
        }
    }

    /// Describes the frame that a write has sent.
    fn written(&self, write: FrameId) -> Json {
        let frame = self
            .frames
            .all()
            .iter()
            .find(|frame| FrameId::of(frame.write) == Some(write));
        frame.map_or(Json::Null, |frame| self.frame(frame))
    }

    /// Describes a frame: its header, its endpoints, and the event that sent it.
    fn frame(&self, frame: &Frame) -> Json {
        let header = frame.header;
        let direction = header.map(|header| if header.request_write.is_some() { "response" } else { "request" });
        json!({
            "sent_by": frame.write.event.ordinal,
            "from": self.name(frame.from),
            "to": self.name(frame.to),
            "connection": number_of(frame.conns.0),
            "direction": direction,
            "api": header.map(|header| ApiKey(header.api_key).name()),
            "version": header.map(|header| header.api_version),
            "correlation_id": header.map(|header| header.correlation_id),
            "bytes": frame.size,
        })
    }
}

fn describe_reply(call: CallId, reply: &Reply) -> Json {
    let mut details = json!({"call": call.0, "reply": variant(json!(reply))});
    match reply {
        Reply::Acked(metadata) => details["offset"] = metadata.offset.into(),
        Reply::Failed(exception) | Reply::Threw(exception) => {
            details["exception"] = format!("{}: {}", exception.class, exception.message).into();
        }
        Reply::Polled { records, .. } | Reply::Acquired { records, .. } => details["records"] = records.len().into(),
        Reply::Rebalance { event, partitions } => {
            details["event"] = json!(event);
            details["partitions"] = json!(partitions);
        }
        _ => {}
    }
    details
}

/// The two ends of a connection have adjacent ids, and share this number.
fn number_of(conn: ConnId) -> u64 {
    conn.0 / 2
}

/// The serde name of an enum variant.
fn variant(value: Json) -> Json {
    match value {
        Json::Object(fields) => fields.into_iter().next().map_or(Json::Null, |(name, _)| name.into()),
        other => other,
    }
}

/// Appends one row of the table. Everything but the event's number, its time and its node is in the details column.
fn push_row(text: &mut String, object: &Map<String, Json>) {
    let us = object["us"].as_i64().unwrap_or(0);
    let sign = if us < 0 { "-" } else { "" };
    let ms = format!("{sign}{}.{:03}", us.unsigned_abs() / 1000, us.unsigned_abs() % 1000);

    let mut details = String::new();
    for (key, value) in object {
        match key.as_str() {
            "event" | "us" | "node" => {}
            "kind" => details.push_str(plain(value).as_str()),
            "fault" => _ = write!(details, " {}", plain(value)),
            "frame" => _ = write!(details, ": {}", frame_text(value)),
            "because" => {
                let ids: Vec<String> = value.as_array().into_iter().flatten().map(Json::to_string).collect();
                if !ids.is_empty() {
                    _ = write!(details, "  ← {}", ids.join(", "));
                }
            }
            "sends" => push_lines(&mut details, value, |frame| format!("sends {}", frame_text(frame))),
            "replies" => push_lines(&mut details, value, |reply| format!("replies {}", fields_text(reply))),
            "notes" => push_lines(&mut details, value, note_text),
            // The frame's text has these already.
            "connection" | "bytes" if object.contains_key("frame") => {}
            key => _ = write!(details, " {key} {}", plain(value)),
        }
    }

    let _ = writeln!(text, "{:>7}  {ms:>12}  {:<12}  {details}", plain(&object["event"]), plain(&object["node"]));
}

/// Appends one continuation line per item, aligned with the details column.
fn push_lines(details: &mut String, list: &Json, text: impl Fn(&Json) -> String) {
    for item in list.as_array().into_iter().flatten() {
        let _ = write!(details, "\n{:39}{}", "", text(item));
    }
}

fn frame_text(frame: &Json) -> String {
    let ends = format!("{} → {}, {} B", plain(&frame["from"]), plain(&frame["to"]), frame["bytes"]);
    match frame["api"].as_str() {
        Some(api) => {
            let direction = plain(&frame["direction"]);
            format!("{api} v{} {direction} #{}, {ends}", frame["version"], frame["correlation_id"])
        }
        None => ends,
    }
}

fn note_text(note: &Json) -> String {
    match note.as_object().and_then(|note| note.iter().next()) {
        Some((name, fields)) => format!("{name} {}", fields_text(fields)),
        None => plain(note),
    }
}

fn fields_text(fields: &Json) -> String {
    let Some(fields) = fields.as_object() else { return plain(fields) };
    let present = fields.iter().filter(|(_, value)| !value.is_null());
    present
        .map(|(name, value)| format!("{name} {}", field_text(value)))
        .collect::<Vec<_>>()
        .join(", ")
}

/// Partitions are written `topic-0`, in lists too.
fn field_text(value: &Json) -> String {
    match (value["topic"].as_str(), value.as_array()) {
        (Some(topic), _) => format!("{topic}-{}", value["partition"]),
        (_, Some(items)) if items.iter().all(Json::is_object) => {
            format!("[{}]", items.iter().map(field_text).collect::<Vec<_>>().join(","))
        }
        _ => plain(value),
    }
}

/// Text without quotes, anything else as JSON.
fn plain(value: &Json) -> String {
    match value {
        Json::String(text) => text.clone(),
        Json::Null => String::new(),
        other => other.to_string(),
    }
}
