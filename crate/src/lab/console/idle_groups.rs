//! Predicts whether a command line deletes a group or changes its offsets. Kafka allows that only if the group is idle,
//! which means that it has no members.

use super::{Arguments, Console};
use crate::basics::sh::{self, Command, Nesting, Operation, Scope};
use crate::kafka::tools::ToolKind;
use crate::kafka::tools::command_line::Launch;

/// Stands for a value that is known only when the line runs.
const UNKNOWN: &str = "$unknown";

impl Arguments {
    pub(super) fn changes_group(&self) -> bool {
        ["reset-offsets", "delete", "delete-offsets"]
            .iter()
            .any(|flag| self.has(flag))
    }
}

/// The variables as far as they are known before a line runs.
struct BeforeRun<'a> {
    console: &'a Console,
    /// The variables that the line sets.
    assigned: Vec<&'a str>,
    /// Whether the line has begun a `bash -c`, which can be given any variable.
    has_inline_shell: bool,
}

impl Scope for BeforeRun<'_> {
    fn variable(&self, name: &str, _: &Nesting) -> Option<String> {
        if self.has_inline_shell || self.assigned.contains(&name) {
            return Some(UNKNOWN.to_owned());
        }

        let value = self.console.variables.get(name, self.console.files.directory());
        Some(value.unwrap_or_else(|| UNKNOWN.to_owned()))
    }

    fn output(&self, _: usize) -> &str {
        UNKNOWN
    }

    fn note_unset(&mut self, _: &str, _: &Nesting, _: &str) {}
}

impl<'a> BeforeRun<'a> {
    /// Whether the command may delete the group or change its offsets.
    fn changes(&mut self, command: &'a Command, group: &str) -> bool {
        self.assigned
            .extend(command.assignments.iter().map(|(name, _)| name.as_str()));

        let fields = command
            .words
            .iter()
            .flat_map(|word| word.fields(self).unwrap_or_default());
        let words: Vec<String> = fields.map(|field| field.value).collect();
        let Launch { name, args, .. } = Launch::of(&words);
        if !matches!(ToolKind::from_name(&name), Some(ToolKind::ConsumerGroups | ToolKind::ShareGroups)) {
            return false;
        }

        let arguments = Arguments::new(args);
        let may_be_group = |named: &&str| *named == group || named.contains(UNKNOWN);
        let selects_group = arguments.has("all-groups") || arguments.values("group").iter().any(may_be_group);
        selects_group && arguments.changes_group()
    }
}

impl Console {
    /// Whether `line`, as the next line of terminal `id`, needs the group to have no members.
    pub(crate) fn needs_idle_group(&self, id: usize, line: &str, group: &str) -> bool {
        let text = self.continued_command(id).unwrap_or_default().to_owned() + line;
        let Ok(line) = sh::parse(&text) else { return false };

        let mut scope = BeforeRun { console: self, assigned: Vec::new(), has_inline_shell: false };
        line.script.iter().any(|operation| match operation {
            Operation::Pipeline(commands) => commands.iter().any(|command| scope.changes(command, group)),
            Operation::BeginSubshell { inline: Some(_), .. } => {
                scope.has_inline_shell = true;
                false
            }
            Operation::NextValue { variable, .. } => {
                scope.assigned.push(variable);
                false
            }
            _ => false,
        })
    }
}
