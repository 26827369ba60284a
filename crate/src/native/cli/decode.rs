//! `steplog decode`: one frame's bytes as header and body.

mod hex;
mod packet;
mod reading;

use std::fmt::Write;
use std::io::Read;

use bytes::Bytes;
use serde_json::{Value as Json, json};

use self::reading::{LengthPrefix, Reading};
use super::{Outcome, print};
use crate::basics::spelling::did_you_mean;
use crate::native::text;
use crate::presentation::view::inspect::{Field, frame_fields};
use crate::protocol::wire::schema::Kind;
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame, WireError, WireErrorKind, json, messages};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The frame: hexadecimal digits, a byte array, or a dump from Wireshark, tcpdump, xxd, hexdump or od. `-` reads
    /// standard input.
    #[arg(required = true)]
    hex: Vec<String>,
    /// Decode a request. This is the default.
    #[arg(long, conflicts_with = "response")]
    request: bool,
    /// Decode a response to this API (a name or a number) and version.
    #[arg(long, num_args = 2, value_names = ["KEY", "VERSION"])]
    response: Option<Vec<String>>,
    /// Whether the input starts with the 4-byte length prefix.
    #[arg(long, value_name = "WHEN", default_value = "auto")]
    length_prefix: LengthPrefix,
    /// Show every field with its bytes, including record batches.
    #[arg(long)]
    tree: bool,
    /// With --tree, print a JSON array.
    #[arg(long, requires = "tree")]
    json: bool,
}

pub(crate) fn execute(arguments: Arguments) -> Result<(), Outcome> {
    decode(&arguments).map_err(Outcome::Wrong)
}

fn decode(arguments: &Arguments) -> Result<(), String> {
    let response = arguments.response.as_deref().map(parse_response).transpose()?;
    let input = read_input(&arguments.hex.join(" "))?;
    let (Reading { frame, tree, error, .. }, remarks) = reading::choose(&input, response, arguments.length_prefix)?;
    let kind = response.map_or(Kind::Request(request_key(&frame)), |(key, _)| Kind::Response(key.0));

    if arguments.tree {
        let mut fields = frame_fields(&frame, &tree);
        if error.is_some()
            && let Some(last) = fields.last_mut()
            && is_unread(&frame, last)
        {
            "(unreadable)".clone_into(&mut last.value);
        }
        print(&if arguments.json { tree_json(&fields) } else { tree_text(&frame, &fields) });
    } else if error.is_none() {
        print(&format!("{}\n", json::frame_to_json(&frame, &tree, kind)));
    }

    for remark in &remarks {
        super::remark(remark);
    }
    match error {
        Some(error) => Err(explain(&frame, kind, &error)),
        None => Ok(()),
    }
}

/// Whether decoding failed at this field. The tree shows such a field as null, although its bytes do not encode null.
fn is_unread(frame: &Bytes, field: &Field) -> bool {
    let bytes = frame.get(field.start..field.end).unwrap_or_default();
    // On the wire, null is a compact length of 0, or -1 in one, two or four bytes.
    let encodes_null = matches!(bytes, [0] | [0xff] | [0xff, 0xff] | [0xff, 0xff, 0xff, 0xff]);
    field.value == "null" && !encodes_null
}

fn read_input(argument: &str) -> Result<String, String> {
    if argument == "-" {
        let mut bytes = Vec::new();
        let text = std::io::stdin()
            .read_to_end(&mut bytes)
            .and_then(|_| text::decode(&bytes));
        let text = text.map_err(|error| format!("cannot read standard input: {error}"))?;
        Ok(crate::basics::pasted::with_line_feeds(&text).to_string())
    } else if hex::parse_plain(argument).is_err() && std::path::Path::new(argument).is_file() {
        Err(format!(
            "{argument} is a file; pass it on standard input: `steplog decode - < {argument}` if it is text, or \
             `xxd {argument} | steplog decode -` if it is binary"
        ))
    } else {
        Ok(argument.to_owned())
    }
}

/// Parses the values of `--response`: the API key and version of the request that a response belongs to.
fn parse_response(values: &[String]) -> Result<(ApiKey, i16), String> {
    let [key, version] = values else { return Err("--response takes an API and a version".to_string()) };
    let api = match key.parse() {
        Ok(number) => ApiKey(number).api(),
        Err(_) => crate::protocol::wire::api::all()
            .iter()
            .find(|api| api.name.eq_ignore_ascii_case(&key.replace(['_', '-'], ""))),
    };
    let Some(api) = api else {
        let near = did_you_mean(key, crate::protocol::wire::api::all().iter().map(|api| api.name));
        return Err(format!("--response: `{key}` is not the name or key of a Kafka 4.3.0 API{near}"));
    };

    let range = format!("{} has versions {} to {}", api.name, api.first_version, api.last_version);
    match version.strip_prefix(['v', 'V']).unwrap_or(version).parse() {
        Ok(version) if (api.first_version..=api.last_version).contains(&version) => Ok((api.key, version)),
        _ => Err(format!("--response: {range}, not `{version}`")),
    }
}

/// The first field of a request's header; −1 if the frame is too short to have one.
fn request_key(frame: &Bytes) -> i16 {
    frame.first_chunk().map_or(-1, |key| i16::from_be_bytes(*key))
}

/// Describes a decoding error, with its position and a hint.
fn explain(frame: &Bytes, kind: Kind, error: &WireError) -> String {
    // If a valid request starts at byte 4, the unsupported version was really part of a wrong length prefix.
    if let (Kind::Request(_), Some((size, rest))) = (kind, frame.split_first_chunk())
        && matches!(error.kind, WireErrorKind::UnsupportedVersion { .. })
        && u32::from_be_bytes(*size) as usize != rest.len()
        && let Ok(request) = RequestFrame::new(frame.slice_ref(rest))
    {
        let name = request.api_key().name();
        let size = u32::from_be_bytes(*size);
        return format!("the length prefix of this {name} request says {size} bytes, but {} follow", rest.len());
    }

    let key = ApiKey(kind.key());
    let name = match (kind, key.api()) {
        (_, None) => "frame".to_string(),
        (Kind::Response(_), Some(api)) => format!("{} response", api.name),
        (_, Some(api)) => format!("{} request", api.name),
    };

    let problem = match error.kind {
        WireErrorKind::UnknownMessage { .. } if key.api().is_some() && messages::schema(kind).is_none() => {
            return format!("byte 0: {} (key {}) cannot be decoded: it is not implemented", key.name(), key.0);
        }
        WireErrorKind::UnknownMessage { key } => {
            return format!(
                "byte 0: unknown API key {key}. A request starts with its API key and version, 2 bytes each. For a \
                 response, use --response KEY VERSION"
            );
        }
        WireErrorKind::UnsupportedVersion { version, min, max, .. } => {
            return format!("byte 2: {} has versions {min} to {max}, not {version}", key.name());
        }
        WireErrorKind::TooShort { needed, left } => format!("{needed} bytes are needed and {left} are left"),
        // The error's own text without its position, which is printed first.
        _ => WireError { at: 0, field: "", ..error.clone() }.to_string(),
    };

    let field = if error.field.is_empty() { String::new() } else { format!(", {}", error.field) };
    let hint = match kind {
        Kind::Request(_) => "for a response, use --response KEY VERSION",
        _ => "check the API and version of the request",
    };
    format!("byte {} of {} ({name}{field}): {problem}; {hint}", error.at, frame.len())
}

fn tree_json(fields: &[Field]) -> String {
    let all = fields.iter().map(|field| {
        json!({
            "name": field.name,
            "value": field.value,
            "start": field.start,
            "end": field.end,
            "depth": field.depth,
        })
    });
    format!("{}\n", Json::from(all.collect::<Vec<Json>>()))
}

/// How many bytes of a field are shown. Longer fields are truncated with an ellipsis.
const BYTES_SHOWN: usize = 8;

/// One line per field: its byte range, its bytes, its name indented by depth, and its value.
fn tree_text(frame: &Bytes, fields: &[Field]) -> String {
    let name_width = fields
        .iter()
        .map(|field| 2 * usize::from(field.depth) + field.name.len())
        .max()
        .unwrap_or(0);
    let offset_width = frame.len().saturating_sub(1).to_string().len();

    let mut text = String::new();
    for (index, field) in fields.iter().enumerate() {
        let is_parent = fields.get(index + 1).is_some_and(|next| next.depth > field.depth);
        let bytes = frame.get(field.start..field.end).unwrap_or_default();
        let mut hex: String = bytes
            .iter()
            .take(BYTES_SHOWN)
            .map(|byte| format!("{byte:02x} "))
            .collect();
        if bytes.len() > BYTES_SHOWN {
            hex.push('…');
        }

        let range = match bytes.len() {
            0 => String::new(),
            1 => format!("{:>offset_width$}", field.start),
            _ => format!("{:>offset_width$}–{}", field.start, field.end - 1),
        };

        // The bytes of a structure or an array are shown on the lines of its children.
        let hex = if is_parent { "" } else { hex.as_str() };
        let name = format!("{:indent$}{}", "", field.name, indent = 2 * usize::from(field.depth));
        let line = format!(
            "{range:range_width$}  {hex:hex_width$}  {name:name_width$}  {}{}",
            field.value,
            symbolic_name(field),
            range_width = 2 * offset_width + 1,
            hex_width = 3 * BYTES_SHOWN + 1,
        );
        let _ = writeln!(text, "{}", line.trim_end());
    }
    text
}

/// A space and the name of the field's API key or error code. Other fields get an empty string.
fn symbolic_name(field: &Field) -> String {
    let Ok(number) = field.value.parse::<i16>() else { return String::new() };
    match field.name.as_str() {
        "request_api_key" | "api_key" => format!(" {}", ApiKey(number).name()),
        "error_code" => format!(" {}", ErrorCode(number).name()),
        _ => String::new(),
    }
}
