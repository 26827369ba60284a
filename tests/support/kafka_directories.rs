//! Data directories of Apache Kafka 4.3.0, and its dump-log's output: see `tests/fixtures/directories`.

use std::collections::BTreeMap;
use std::io::Read;
use std::sync::LazyLock;

use base64::prelude::{BASE64_STANDARD, Engine};
use steplog::disk::{Disk, MemoryDisk};

#[derive(serde::Deserialize)]
pub struct Recording {
    files: BTreeMap<String, String>,
    pub dumps: Vec<Dump>,
}

#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Dump {
    pub args: Vec<String>,
    pub exit_code: i32,
    pub stdout: String,
    pub stderr: String,
}

pub static RECORDING: LazyLock<Recording> = LazyLock::new(|| {
    let mut json = Vec::new();
    flate2::read::GzDecoder::new(&include_bytes!("../fixtures/directories/kafka.json.gz")[..])
        .read_to_end(&mut json)
        .unwrap();
    serde_json::from_slice(&json).unwrap()
});

/// A disk with the recorded files below `prefix`.
pub fn disk(prefix: &str) -> MemoryDisk {
    let mut disk = MemoryDisk::new();
    copy(prefix, &mut disk);
    disk
}

pub fn copy(prefix: &str, disk: &mut MemoryDisk) {
    for (path, bytes) in &RECORDING.files {
        if let Some(path) = path.strip_prefix(prefix) {
            disk.replace(path, &BASE64_STANDARD.decode(bytes).unwrap()).unwrap();
        }
    }
}

/// Runs our dump-log with space-separated arguments.
pub fn dump_log(disk: &mut MemoryDisk, line: &str) -> Dump {
    use steplog::internals::tools::Stream;
    let args: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
    let mut stdout = String::new();
    let mut stderr = String::new();
    let exit_code = steplog::internals::tools::dump_log(&args, disk, &mut |stream, text| {
        (if stream == Stream::Stdout { &mut stdout } else { &mut stderr }).push_str(text);
        std::ops::ControlFlow::Continue(())
    });
    Dump { args, exit_code, stdout, stderr }
}
