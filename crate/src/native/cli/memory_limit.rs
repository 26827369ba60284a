//! `--memory-limit`, which `broker` and `cluster` share.

#[derive(Debug, Clone, Copy, clap::Args)]
#[group(id = "memory_options")]
pub(super) struct Options {
    #[arg(long, value_parser = parse_size, requires = "memory")]
    memory_limit: Option<i64>,
}

impl Options {
    /// The option as `KEY=VALUE`.
    pub(crate) fn setting(self) -> Option<String> {
        self.memory_limit
            .map(|bytes| format!("steplog.memory.max.bytes={bytes}"))
    }
}

/// Parses a size such as `512M` into bytes. The units are powers of 1024.
fn parse_size(text: &str) -> Result<i64, String> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let shift = match unit.trim().to_ascii_uppercase().as_str() {
        "" | "B" => Some(0),
        "K" | "KB" | "KIB" => Some(10),
        "M" | "MB" | "MIB" => Some(20),
        "G" | "GB" | "GIB" => Some(30),
        _ => None,
    };
    let bytes = shift.and_then(|shift| number.parse::<i64>().ok()?.checked_mul(1 << shift));
    bytes.ok_or_else(|| "expected a whole number of bytes, or of K, M or G, e.g. 512M".to_owned())
}
