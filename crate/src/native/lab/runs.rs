//! Runs an experiment from the page twice, in the simulator and on real processes, each time in a child process.

use std::io;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt, Limited};
use hyper::StatusCode;
use hyper::body::Incoming;
use serde_json::{Value, json};
use tokio::process::Command;
use tokio::sync::{Semaphore, watch};

use super::{Response, response, text};
use crate::experiment::Experiment;
use crate::native::experiment;
use crate::native::nodes::TemporaryDirectory;
use crate::native::os::{self, Signal};

const FILE: &str = "experiment.toml";
const FILE_BYTES_MAX: usize = 1 << 20;
const NODES_MAX: usize = 12;
const RUN_MAX: Duration = Duration::from_secs(600);
const STOP_MAX: Duration = Duration::from_secs(10);

/// A broker key with one of these words names a path or an address.
const REFUSED_WORDS: [&str; 8] = ["dir", "dirs", "path", "location", "listener", "listeners", "servers", "voters"];

pub(super) struct Runs {
    /// One run at a time.
    permit: Arc<Semaphore>,
    is_stopping: watch::Sender<bool>,
}

impl Default for Runs {
    fn default() -> Runs {
        Runs { permit: Arc::new(Semaphore::new(1)), is_stopping: watch::Sender::new(false) }
    }
}

impl Runs {
    /// Stops the run in progress, waits until its processes and files are gone, and lets no other begin.
    pub async fn stop(&self) {
        self.is_stopping.send_replace(true);
        if let Ok(permit) = self.permit.acquire().await {
            permit.forget();
        }
    }

    /// The body is an experiment file. The response has `simulated` and `real`, each with a `report` and `messages`.
    pub async fn run(&self, body: Incoming) -> Response {
        let Ok(body) = Limited::new(body, FILE_BYTES_MAX).collect().await else {
            return text(StatusCode::PAYLOAD_TOO_LARGE, format!("The file must be at most {FILE_BYTES_MAX} bytes."));
        };
        let Ok(file) = String::from_utf8(body.to_bytes().into()) else {
            return text(StatusCode::BAD_REQUEST, "The file must be UTF-8.");
        };
        let checked = experiment::read("lab", FILE, &file).map_err(|error| error.to_string());
        if let Err(message) = checked.and_then(|experiment| check(&experiment)) {
            return text(StatusCode::BAD_REQUEST, message);
        }
        let Ok(permit) = self.permit.clone().try_acquire_owned() else {
            return text(StatusCode::CONFLICT, "Another run is in progress. Try again when it has ended.");
        };
        // A task of its own, so that the processes end in order even if the page is closed.
        let is_stopping = self.is_stopping.subscribe();
        let runs = tokio::spawn(async move {
            let _permit = permit;
            run_both(&file, is_stopping).await
        });
        match runs.await.map_err(io::Error::other).flatten() {
            Ok(results) => response(StatusCode::OK, "application/json", results.to_string()),
            Err(error) => text(StatusCode::INTERNAL_SERVER_ERROR, format!("Cannot run the experiment: {error}.")),
        }
    }
}

/// The reader already refuses a client's `bootstrap.servers`.
fn check(experiment: &Experiment) -> Result<(), String> {
    let nodes = &experiment.cluster.nodes;
    if nodes.len() > NODES_MAX {
        return Err(format!("A run from the page has at most {NODES_MAX} nodes. Use `steplog run FILE --real`."));
    }
    for (key, value) in nodes.iter().flat_map(|node| &node.config) {
        let is_plain = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.');
        if !is_plain || key.split('.').any(|word| REFUSED_WORDS.contains(&word)) || value.contains(char::is_control) {
            return Err(format!(
                "A run from the page cannot set {key:?}: it takes no paths or addresses. Use `steplog run FILE --real`."
            ));
        }
    }
    Ok(())
}

async fn run_both(file: &str, mut is_stopping: watch::Receiver<bool>) -> io::Result<Value> {
    let directory = TemporaryDirectory::create("lab")?;
    std::fs::write(directory.path().join(FILE), file)?;
    let simulated = run_one(directory.path(), &[], &mut is_stopping).await?;
    Ok(json!({ "simulated": simulated, "real": run_one(directory.path(), &["--real"], &mut is_stopping).await? }))
}

async fn run_one(directory: &Path, flags: &[&str], is_stopping: &mut watch::Receiver<bool>) -> io::Result<Value> {
    let mut command = Command::new(std::env::current_exe()?);
    command
        .current_dir(directory)
        // The run's own directory goes into this one, which is removed however the run ends.
        .envs(["TMPDIR", "TMP"].map(|variable| (variable, directory)))
        .args(["run", "./experiment.toml", "--json"])
        .args(flags)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let (child, signaller) = os::spawn(&mut command)?;
    let mut output = std::pin::pin!(child.wait_with_output());
    let ended = tokio::select! {
        output = &mut output => Ok(output),
        () = tokio::time::sleep(RUN_MAX) => Err(format!("The run was stopped after {} s.", RUN_MAX.as_secs())),
        _ = is_stopping.wait_for(|is_stopping| *is_stopping) => Err("The server was stopped.".to_owned()),
    };
    let output = match ended {
        Ok(output) => output?,
        Err(message) => {
            // This lets it stop its nodes.
            signaller.send(Signal::Terminate)?;
            if tokio::time::timeout(STOP_MAX, &mut output).await.is_err() {
                signaller.send(Signal::Kill)?;
            }
            return Ok(json!({ "messages": message }));
        }
    };
    let report = serde_json::from_slice::<Value>(&output.stdout).ok();
    Ok(json!({ "report": report, "messages": String::from_utf8_lossy(&output.stderr).trim() }))
}
