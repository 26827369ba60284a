//! A terminal's process: a command-line tool, or the shell's `sleep`.

use crate::kafka::tools::{Environment, INTERRUPTED, Tool, ToolKind};
use crate::protocol::node::{
    At, CallId, Command, ConsoleInput, ConsoleOutput, Duration, Effect, EffectKind, ExitReason, Input, Instant, Node,
    Outbox, Reply,
};

#[derive(Clone)]
pub(crate) struct Process(Program);

#[derive(Clone)]
enum Program {
    Tool { kind: ToolKind, args: Vec<String>, environment: Environment, tool: Box<Tool> },
    Pause { duration: Duration, until: Option<Instant> },
}

impl Process {
    pub(super) fn tool(kind: ToolKind, args: Vec<String>, environment: Environment) -> Process {
        let tool = Box::new(Tool::new(kind, &args, environment.clone()));
        Process(Program::Tool { kind, args, environment, tool })
    }

    pub(super) fn pause(duration: Duration) -> Process {
        Process(Program::Pause { duration, until: None })
    }

    pub(crate) fn as_tool(&self) -> Option<&Tool> {
        if let Program::Tool { tool, .. } = &self.0 { Some(tool) } else { None }
    }

    /// Recreates the tool with the seed that the simulator gives its process.
    pub(crate) fn boot(&mut self, seed: u64) {
        if let Program::Tool { kind, args, environment, tool } = &mut self.0 {
            environment.seed = seed;
            **tool = Tool::new(*kind, args, environment.clone());
        }
    }
}

impl Node for Process {
    /// Passes the input to the program, and ends the process if the program reports its exit code.
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match &mut self.0 {
            Program::Tool { tool, .. } => tool.handle(at, input, out),
            Program::Pause { duration, until } => {
                let is_interrupted = matches!(input, Input::Command(_, Command::Console(ConsoleInput::Interrupt)));
                let end = *until.get_or_insert(at.now.mono + *duration);
                if is_interrupted || end <= at.now.mono {
                    let exit = ConsoleOutput::Exit(if is_interrupted { INTERRUPTED } else { 0 });
                    Outbox::new(at, out).emit(EffectKind::Reply(CallId::NONE, Reply::Console(exit)));
                }
            }
        }

        let code = out.iter().find_map(|effect| match effect.kind {
            EffectKind::Reply(_, Reply::Console(ConsoleOutput::Exit(code))) => Some(code),
            _ => None,
        });
        if let Some(code) = code {
            out.push(Effect { because: at.event.into(), kind: EffectKind::Exit { code, why: ExitReason::Shutdown } });
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.0 {
            Program::Tool { tool, .. } => tool.next_timeout(),
            Program::Pause { until, .. } => *until,
        }
    }
}
