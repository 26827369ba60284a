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
use crate::message::{Argument, Language, Message, message};
use crate::native::experiment;
use crate::native::nodes::TemporaryDirectory;
use crate::native::os::{self, Signal};

const FILE: &str = "experiment.toml";
const FILE_BYTES_MAX: usize = 1 << 20;
const NODES_MAX: usize = 12;
const RUN_MAX: Duration = Duration::from_secs(600);
/// How long a run may take to stop after SIGTERM, before it is killed.
const STOP_MAX: Duration = Duration::from_secs(10);

/// A broker key with one of these words names a path or an address, which a page must not choose.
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
    pub async fn run(&self, body: Incoming, language: Language) -> Response {
        let fail = |status, message: Message| text(status, message.text(language));
        let Ok(body) = Limited::new(body, FILE_BYTES_MAX).collect().await else {
            return fail(StatusCode::PAYLOAD_TOO_LARGE, message!("lab-run-file-too-large", limit = FILE_BYTES_MAX));
        };
        let Ok(file) = String::from_utf8(body.to_bytes().into()) else {
            return fail(StatusCode::BAD_REQUEST, message!("lab-run-not-utf8"));
        };

        let checked = experiment::read_default("lab", FILE, &file).map_err(|error| error.to_message());
        if let Err(message) = checked.and_then(|experiment| check(&experiment)) {
            return fail(StatusCode::BAD_REQUEST, message);
        }

        let Ok(permit) = self.permit.clone().try_acquire_owned() else {
            return fail(StatusCode::CONFLICT, message!("lab-run-busy"));
        };

        // A task of its own, so that the processes end in order even if the page is closed.
        let is_stopping = self.is_stopping.subscribe();
        let runs = tokio::spawn(async move {
            let _permit = permit;
            run_both(&file, language, is_stopping).await
        });
        match runs.await.map_err(io::Error::other).flatten() {
            Ok(results) => response(StatusCode::OK, "application/json", results.to_string()),
            Err(error) => fail(StatusCode::INTERNAL_SERVER_ERROR, message!("lab-run-failed", error)),
        }
    }
}

/// Refuses too many nodes, and broker keys that could name a path or an address. The reader already refuses a client's
/// `bootstrap.servers`.
fn check(experiment: &Experiment) -> Result<(), Message> {
    let nodes = &experiment.cluster.nodes;
    if nodes.len() > NODES_MAX {
        return Err(message!("lab-run-too-many-nodes", limit = NODES_MAX));
    }

    for (key, value) in nodes.iter().flat_map(|node| &node.config) {
        let is_plain = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.');
        let names_path_or_address = key.split('.').any(|word| REFUSED_WORDS.contains(&word));
        if !is_plain || names_path_or_address || value.contains(char::is_control) {
            return Err(message!("lab-run-refused-key", key = format!("{key:?}")));
        }
    }
    Ok(())
}

async fn run_both(file: &str, language: Language, mut is_stopping: watch::Receiver<bool>) -> io::Result<Value> {
    let directory = TemporaryDirectory::create("lab")?;
    std::fs::write(directory.path().join(FILE), file)?;
    let simulated = run_one(directory.path(), &[], language, &mut is_stopping).await?;
    let real = run_one(directory.path(), &["--real"], language, &mut is_stopping).await?;
    Ok(json!({ "simulated": simulated, "real": real }))
}

async fn run_one(
    directory: &Path,
    flags: &[&str],
    language: Language,
    is_stopping: &mut watch::Receiver<bool>,
) -> io::Result<Value> {
    let mut command = Command::new(std::env::current_exe()?);
    command
        .current_dir(directory)
        // The run's own directory goes into this one, which is removed however the run ends.
        .envs(["TMPDIR", "TMP"].map(|variable| (variable, directory)))
        .args(["run", "./experiment.toml", "--json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    if language == Language::Chinese {
        command.arg("--lang=zh");
    }
    command.args(flags);
    let (child, signaller) = os::spawn(&mut command)?;

    let mut output = std::pin::pin!(child.wait_with_output());
    let ended = tokio::select! {
        output = &mut output => Ok(output),
        () = tokio::time::sleep(RUN_MAX) => Err(message!("lab-run-timed-out", seconds = RUN_MAX.as_secs())),
        _ = is_stopping.wait_for(|is_stopping| *is_stopping) => Err(message!("lab-run-server-stopped")),
    };
    let output = match ended {
        Ok(output) => output?,
        Err(message) => {
            // Unlike a kill, this signal lets the child stop its nodes.
            signaller.send(Signal::Terminate)?;
            if tokio::time::timeout(STOP_MAX, &mut output).await.is_err() {
                signaller.send(Signal::Kill)?;
            }
            return Ok(json!({ "messages": message.text(language) }));
        }
    };

    let report = serde_json::from_slice::<Value>(&output.stdout).ok();
    Ok(json!({ "report": report, "messages": String::from_utf8_lossy(&output.stderr).trim() }))
}
