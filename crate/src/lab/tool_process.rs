//! The simulated processes that no experiment declares: a command-line tool, the shell's `sleep`, or a host's gateway.

use crate::experiment::Member;
use crate::gateway::Gateway;
use crate::node::{
    At, CallId, Command, ConsoleInput, ConsoleOutput, Duration, Effect, EffectKind, ExitReason, Input, Instant, Node,
    Outbox, Reply,
};
use crate::tools::{Environment, INTERRUPTED, Tool, ToolKind};

#[derive(Clone)]
pub struct ToolProcess(Program);

#[derive(Clone)]
enum Program {
    Tool { kind: ToolKind, args: Vec<String>, environment: Environment, tool: Box<Tool> },
    Pause { duration: Duration, until: Option<Instant> },
    Gateway(Box<Gateway>),
}

impl Member {
    pub(crate) fn tool(kind: ToolKind, args: Vec<String>, environment: Environment) -> Member {
        let tool = Box::new(Tool::new(kind, &args, environment.clone()));
        Member::Tool(Box::new(ToolProcess(Program::Tool { kind, args, environment, tool })))
    }

    pub(crate) fn pause(duration: Duration) -> Member {
        Member::Tool(Box::new(ToolProcess(Program::Pause { duration, until: None })))
    }

    pub(crate) fn gateway(gateway: Gateway) -> Member {
        Member::Tool(Box::new(ToolProcess(Program::Gateway(Box::new(gateway)))))
    }

    pub(crate) fn as_tool(&self) -> Option<&Tool> {
        let Member::Tool(process) = self else { return None };
        if let Program::Tool { tool, .. } = &process.0 { Some(tool) } else { None }
    }

    pub(crate) fn as_gateway(&self) -> Option<&Gateway> {
        let Member::Tool(process) = self else { return None };
        if let Program::Gateway(gateway) = &process.0 { Some(gateway) } else { None }
    }

    pub(crate) fn as_gateway_mut(&mut self) -> Option<&mut Gateway> {
        let Member::Tool(process) = self else { return None };
        if let Program::Gateway(gateway) = &mut process.0 { Some(gateway) } else { None }
    }
}

impl ToolProcess {
    pub(crate) fn boot(&mut self, seed: u64) {
        if let Program::Tool { kind, args, environment, tool } = &mut self.0 {
            environment.seed = seed;
            **tool = Tool::new(*kind, args, environment.clone());
        }
    }
}

impl Node for ToolProcess {
    /// Ends the process when the program reports its exit code.
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match &mut self.0 {
            Program::Tool { tool, .. } => tool.handle(at, input, out),
            Program::Gateway(gateway) => gateway.handle(at, input, out),
            Program::Pause { duration, until } => {
                let is_interrupted = matches!(input, Input::Command(_, Command::Console(ConsoleInput::Interrupt)));
                if is_interrupted || *until.get_or_insert(at.now.mono + *duration) <= at.now.mono {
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
            Program::Gateway(gateway) => gateway.next_timeout(),
            Program::Pause { until, .. } => *until,
        }
    }
}
