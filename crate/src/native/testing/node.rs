//! One node of a [`Cluster`](super::Cluster), across its runs.

use std::fmt;
use std::sync::mpsc::{Receiver, Sender, channel};

use super::{Error, TIMEOUT, poll};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::server::Server;
use crate::native::file_disk::FileDisk;
use crate::native::logging::{self, LoggedServer};
use crate::native::proxy::{BrokerPort, Listening};
use crate::native::random_seed;
use crate::native::server_disk::{flush_on_file, open_disk};
use crate::native::server_settings::{DynamicLimits, shell_limits};
use crate::native::shell::{self, Clock, End, Handle, Parts, Routes};
use crate::protocol::config::ServerConfig;
use crate::protocol::disk::DiskError;
use crate::protocol::node::{At, CallId, Command, Effect, EffectKind, ExitReason, Input, Instant, Node, Note};
use crate::simulator::experiment::Role;

/// Marks a command that only makes the node's thread run its jobs.
const RUN_JOBS: CallId = CallId(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum State {
    Running,
    Paused,
    Down,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            State::Running => "running",
            State::Paused => "paused",
            State::Down => "down",
        })
    }
}

#[derive(Debug)]
pub(crate) struct TestNode {
    config: ServerConfig,
    pub roles: Vec<Role>,
    /// The port for clients, if the node is a broker.
    port: Option<BrokerPort>,
    routes: Routes,
    run: Option<Run>,
}

/// One run of a node, from its start to its end.
#[derive(Debug)]
struct Run {
    /// Present while the node is paused. Sending resumes the node, and dropping the sender kills it. It is declared
    /// before `handle` so that it is dropped first, because dropping `handle` joins the node's thread.
    resume: Option<Sender<()>>,
    jobs: Sender<Job>,
    handle: Handle,
}

impl TestNode {
    pub(crate) fn new(config: ServerConfig, roles: Vec<Role>, port: Option<BrokerPort>, routes: Routes) -> TestNode {
        TestNode { config, roles, port, routes, run: None }
    }

    pub(crate) fn id(&self) -> i32 {
        self.config.node_id
    }

    pub(crate) fn state(&self) -> State {
        match &self.run {
            Some(Run { resume: None, .. }) => State::Running,
            Some(_) => State::Paused,
            None => State::Down,
        }
    }

    pub(crate) fn start(&mut self) -> Result<(), Error> {
        let id = self.id();
        let failed = |cause: &dyn fmt::Display| Error(format!("cannot start node {id}: {cause}"));

        // The directory may still be locked. If another test is spawning a process, that process shares the lock and
        // the listener of this node's previous run until its exec.
        let disk = poll(TIMEOUT, || match open_disk(&self.config) {
            Err(DiskError::Locked { .. }) => None,
            opened => Some(opened),
        });
        let disk = disk
            .ok_or_else(|| failed(&"its directory is locked"))?
            .map_err(|error| failed(&error))?;

        let config = self.config.clone();
        let port = self.port.clone();
        let routes = self.routes.clone();
        let (jobs, receiver) = channel();
        let handle = shell::spawn_with_limits(&format!("steplog-node-{id}"), move || {
            let mut dynamic = DynamicLimits::default();
            let limits = shell_limits(
                &config,
                Box::new(move |node: &mut ControlledServer, limits| {
                    dynamic.update(node.inner.server.configs(), limits)
                }),
            );

            let parts = Parts {
                node: ControlledServer {
                    _span: logging::enter_node(id),
                    inner: LoggedServer::new(Server::new(config, disk, random_seed())),
                    port,
                    listening: None,
                    jobs: receiver,
                    is_serving: false,
                    is_killed: false,
                },
                flusher: Box::new(|node: &ControlledServer, file| flush_on_file(&node.inner, file)),
                clock: Clock::starting_now(),
                routes,
                report: Box::new(drop),
            };
            (Some(limits), parts)
        });

        self.run = Some(Run { resume: None, jobs, handle: handle.map_err(|error| failed(&error))? });
        Ok(())
    }

    pub(crate) fn kill(&mut self) {
        self.run = None;
    }

    /// Starts a controlled shutdown. A second `Shutdown` command ends the wait for the controller.
    pub(crate) fn request_shutdown(&self, wait_for_controller: bool) {
        let Some(run) = &self.run else { return };
        run.handle.command(CallId(0), Command::Shutdown);
        if !wait_for_controller {
            run.handle.command(CallId(0), Command::Shutdown);
        }
    }

    /// Waits for the thread of a node that has exited. Fails unless the exit was a shutdown.
    pub(crate) fn join(&mut self) -> Result<(), Error> {
        let cause = match self.run.take().map(|run| run.handle.join()) {
            None | Some(Ok(End::Exited(ExitReason::Shutdown) | End::Stopped)) => return Ok(()),
            Some(Ok(End::Exited(ExitReason::BadDirectory(text) | ExitReason::StorageFailed(text)))) => text,
            Some(Ok(End::ListenFailed { address, error })) => format!("cannot listen on {address}: {error}"),
            Some(Err(error)) => error.to_string(),
        };
        Err(Error(format!("node {} failed: {cause}", self.id())))
    }

    /// Pauses the node with a job that blocks its thread until it is resumed or killed.
    pub(crate) fn pause(&mut self) {
        let Some(run) = &mut self.run else { return };
        let (resume, resumed) = channel();
        let (acknowledge, paused) = channel();
        run.submit(Box::new(move |server| {
            // Dropping this sender tells the caller that the pause has begun.
            drop::<Sender<()>>(acknowledge);
            server.is_killed = resumed.recv().is_err();
        }));

        // Returns once the job has started, or was dropped by a node that has exited.
        let _ = paused.recv();
        run.resume = Some(resume);
    }

    pub(crate) fn resume(&mut self) {
        if let Some(resume) = self.run.as_mut().and_then(|run| run.resume.take()) {
            let _ = resume.send(());
        }
    }

    pub(crate) fn is_serving(&self) -> bool {
        self.inspect(|server| server.is_serving) == Some(true)
    }

    /// Fails if the node serves, but the proxy could not listen on its port.
    pub(crate) fn check_port(&self) -> Result<(), Error> {
        let listen_error = |server: &ControlledServer| match &server.listening {
            Some(Err(cause)) => Some(cause.clone()),
            _ => None,
        };
        match self.inspect(listen_error).flatten() {
            Some(cause) => Err(Error(format!("node {} failed: {cause}", self.id()))),
            None => Ok(()),
        }
    }

    /// Whether the node has stopped by itself.
    pub(crate) fn has_exited(&self) -> bool {
        self.state() == State::Running && self.inspect(|_| ()).is_none()
    }

    /// Reads the node's copy of the cluster's metadata.
    pub(crate) fn metadata<T: Send + 'static>(
        &self,
        read: impl FnOnce(&MetadataImage) -> T + Send + 'static,
    ) -> Option<T> {
        self.inspect(|server| server.inner.server.metadata().map(read))?
    }

    /// Calls `read` on the node's thread. `None` unless the node is running.
    fn inspect<T: Send + 'static>(&self, read: impl FnOnce(&ControlledServer) -> T + Send + 'static) -> Option<T> {
        let run = self.run.as_ref().filter(|run| run.resume.is_none())?;
        let (sender, result) = channel();
        run.submit(Box::new(move |server| _ = sender.send(read(server))));
        result.recv().ok()
    }
}

impl Run {
    /// Runs a job on the node's thread. A node that has exited drops the job.
    fn submit(&self, job: Job) {
        let _ = self.jobs.send(job);
        // The command itself is ignored. Only its call id matters.
        self.handle.command(RUN_JOBS, Command::Flush);
    }
}

type Job = Box<dyn FnOnce(&mut ControlledServer) + Send>;

/// A server that runs the test's jobs between its inputs. A job that blocks pauses the whole node, which has one thread.
struct ControlledServer {
    /// The port for clients, until the broker serves.
    port: Option<BrokerPort>,
    /// The result of opening that port. It is dropped before `inner`, whose directory lock the next run waits for.
    listening: Option<Result<Listening, String>>,
    inner: LoggedServer<FileDisk>,
    jobs: Receiver<Job>,
    is_serving: bool,
    /// Whether the node was killed while paused. The inputs that arrived meanwhile must then have no effect.
    is_killed: bool,
    _span: tracing::span::EnteredSpan,
}

impl Node for ControlledServer {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        if matches!(input, Input::Command(RUN_JOBS, _)) {
            while let Ok(job) = self.jobs.try_recv() {
                job(self);
            }
        } else if !self.is_killed {
            self.inner.handle(at, input, out);
            self.is_serving |= out
                .iter()
                .any(|effect| matches!(effect.kind, EffectKind::Note(Note::Serving { .. })));
            if self.is_serving
                && let Some(port) = self.port.take()
            {
                self.listening = Some(port.listen());
            }
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        if self.is_killed { None } else { self.inner.next_timeout() }
    }
}
