//! A command-line tool as a process of the simulated cluster.

use super::Member;
use crate::node::{At, ConsoleOutput, Effect, EffectKind, ExitReason, Input, Instant, Node, Reply};
use crate::tools::{Environment, Tool, ToolKind};

#[derive(Clone)]
pub struct ToolProcess {
    kind: ToolKind,
    args: Vec<String>,
    environment: Environment,
    tool: Tool,
}

impl Member {
    pub(super) fn tool(kind: ToolKind, args: Vec<String>, environment: Environment) -> Member {
        let tool = Tool::new(kind, &args, environment.clone());
        Member::Tool(Box::new(ToolProcess { kind, args, environment, tool }))
    }
}

impl ToolProcess {
    pub(super) fn boot(&mut self, seed: u64) {
        self.environment.seed = seed;
        self.tool = Tool::new(self.kind, &self.args, self.environment.clone());
    }

    pub(super) fn prompt(&self) -> &'static str {
        self.tool.prompt()
    }
}

impl Node for ToolProcess {
    /// Ends the process when the tool reports its exit code.
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        self.tool.handle(at, input, out);
        let code = out.iter().find_map(|effect| match effect.kind {
            EffectKind::Reply(_, Reply::Console(ConsoleOutput::Exit(code))) => Some(code),
            _ => None,
        });
        if let Some(code) = code {
            out.push(Effect { because: at.event.into(), kind: EffectKind::Exit { code, why: ExitReason::Shutdown } });
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        self.tool.next_timeout()
    }
}
