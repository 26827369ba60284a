//! A server that logs what it does.

use super::metadata::MetadataLog;
use super::notes::{NoteLog, log_ignored_directories, log_load_report};
use super::progress::ProgressLog;
use super::requests::RequestLog;
use crate::kafka::server::Server;
use crate::protocol::disk::Disk;
use crate::protocol::node::{At, Command, Duration, Effect, EffectKind, Input, Instant, Node, Note};

/// How often the metadata is inspected, at most. The quorum's timers provide enough inputs to need no timer for this.
const INSPECT_EVERY: Duration = Duration::from_ms(250);

/// Wraps a server, and derives log lines from its inputs and effects. Both pass through unchanged.
pub(crate) struct LoggedServer<D: Disk> {
    pub server: Server<D>,
    requests: RequestLog,
    notes: NoteLog,
    metadata: MetadataLog,
    progress: ProgressLog,
    next_inspection: Instant,
}

impl<D: Disk> LoggedServer<D> {
    pub(crate) fn new(server: Server<D>) -> LoggedServer<D> {
        LoggedServer {
            requests: RequestLog::new(server.config()),
            notes: NoteLog::new(server.config().node_id),
            metadata: MetadataLog::default(),
            progress: ProgressLog::default(),
            next_inspection: Instant::ZERO,
            server,
        }
    }

    /// Logs what has changed in the metadata, and what keeps the node from making progress.
    fn inspect(&mut self, now: Instant) {
        self.next_inspection = now + INSPECT_EVERY;
        let Some(image) = self.server.metadata() else { return };
        self.progress
            .check(self.server.config(), image, self.server.broker_state(), now);

        // Until the node serves, it may be replaying the history of earlier runs.
        if self.progress.is_serving {
            self.metadata
                .log_changes(image, self.progress.is_active_controller(self.server.config()));
            self.notes.forget_deleted_topics(image);
        }
    }

    fn log_notes(&mut self, effects: &[Effect], now: Instant) {
        // The notes for all loaded logs come from one input.
        let has_loaded_logs = effects
            .iter()
            .any(|effect| matches!(&effect.kind, EffectKind::Note(Note::LogLoaded { .. })));
        if has_loaded_logs && let Some(report) = self.server.load_report() {
            log_load_report(report);
        }

        for effect in effects {
            let EffectKind::Note(note) = &effect.kind else { continue };
            let starts_serving = matches!(note, Note::Serving { .. }) && !self.progress.is_serving;
            if starts_serving && let Some(report) = self.server.load_report() {
                log_ignored_directories(report);
            }
            self.notes.log(note);
            self.progress.observe(note, now);
        }
    }
}

impl<D: Disk> Node for LoggedServer<D> {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        let now = at.now.mono;
        if matches!(input, Input::Command(_, Command::Shutdown)) {
            self.inspect(now);
            self.notes.is_shutting_down = true;
        }
        self.requests.observe_input(&input, now);

        let first = out.len();
        self.server.handle(at, input, out);
        let effects = out.get(first..).unwrap_or_default();

        self.requests.observe_effects(effects, now);
        self.log_notes(effects, now);

        if now >= self.next_inspection && !self.notes.is_shutting_down {
            self.inspect(now);
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        self.server.next_timeout()
    }
}
