//! Pieces of code while a function is compiled, and their assembly into instructions.
//!
//! A [`Code`] is a list of steps. A step is an instruction, a jump to a label that is not bound yet, or an annotation
//! for the compiler. Until the code is assembled, the distance of a jump counts steps, from the step after the jump.

use crate::java::bytecode::{Function, Op, Value};
use crate::java::compiler::symbols::{FieldId, Symbols};
use crate::java::syntax::tree::{Name, Position};

/// Checking one step for this many variables counts as one unit of the compiler's limited work.
const VARIABLES_PER_WORK_UNIT: usize = 8;

/// The target of jumps whose distance is not known yet. It is unique in its function.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Label(pub(super) usize);

#[derive(Debug, Clone)]
pub(crate) enum Step {
    Op(Op),
    /// A jump out of this code, such as a `break`. An enclosing statement binds its label.
    Exit(Exit),
    /// A read of a variable that was declared without a value. The position and name are for the error if the variable
    /// may still be unassigned there.
    Use {
        slot: u16,
        at: Position,
        name: Name,
    },
    /// The end of an assignment to a `final` variable that was declared without a value. The position and name are for
    /// the error if the variable may have been assigned before.
    FinalAssigned {
        slot: u16,
        at: Position,
        name: Name,
    },
    /// The message of the NullPointerException, should the next instruction throw one.
    NullMessage(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Exit {
    target: Label,
    /// Whether the value of a `yield` is on the stack.
    has_value: bool,
}

impl Step {
    pub(crate) fn exit(target: Label) -> Step {
        Step::Exit(Exit { target, has_value: false })
    }

    pub(crate) fn exit_with_value(target: Label) -> Step {
        Step::Exit(Exit { target, has_value: true })
    }
}

/// How the body of a `try` is left early.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Departure {
    Exit(Exit),
    Return,
}

impl Departure {
    /// Whether a value is on the stack. A `return` always has one, which is null in a `void` method.
    fn has_value(self) -> bool {
        match self {
            Departure::Exit(exit) => exit.has_value,
            Departure::Return => true,
        }
    }
}

/// A sequence of steps. Jumps are relative, so a piece of code can be moved and copied.
#[derive(Debug, Clone, Default)]
pub(crate) struct Code(Vec<Step>);

/// Joins instructions, steps and other code.
macro_rules! code {
    ($($part:expr),* $(,)?) => { Code::default()$(.then($part))* };
}
pub(in crate::java::compiler) use code;

impl From<Step> for Code {
    fn from(step: Step) -> Code {
        Code(vec![step])
    }
}

impl From<Op> for Code {
    fn from(op: Op) -> Code {
        Step::Op(op).into()
    }
}

impl<T: Into<Code>> From<Option<T>> for Code {
    fn from(part: Option<T>) -> Code {
        part.map_or_else(Code::default, T::into)
    }
}

impl Code {
    pub(crate) fn then(mut self, part: impl Into<Code>) -> Code {
        self.push(part);
        self
    }

    pub(crate) fn push(&mut self, part: impl Into<Code>) {
        let Code(mut steps) = part.into();
        if self.0.is_empty() { self.0 = steps } else { self.0.append(&mut steps) }
    }

    pub(crate) fn len(&self) -> i32 {
        self.0.len() as i32
    }

    /// Appends the reads of a chain of fields, as in `value.a.b`.
    pub(crate) fn get_fields(self, symbols: &Symbols<'_>, path: &[FieldId]) -> Code {
        path.iter()
            .fold(self, |code, field| code.then(Op::GetField(symbols.field_slot(*field))))
    }

    /// The two branches of an `if`, which follow the code of its condition.
    pub(crate) fn branch(then: Code, otherwise: Code) -> Code {
        if otherwise.len() == 0 {
            return code![Op::JumpIf(false, then.len()), then];
        }

        code![Op::JumpIf(false, then.len() + 1), then, Op::Jump(otherwise.len()), otherwise]
    }

    /// Binds the label `target` to the current end of the code: the exits to it become jumps there. Returns whether
    /// there are any such exits.
    pub(crate) fn bind(&mut self, target: Label) -> bool {
        let end = self.len();
        let mut is_used = false;
        for (index, step) in self.0.iter_mut().enumerate() {
            if matches!(step, Step::Exit(exit) if exit.target == target) {
                *step = Step::Op(Op::Jump(end - index as i32 - 1));
                is_used = true;
            }
        }
        is_used
    }

    /// Wraps the code as the body of a `try`.
    ///
    /// `on_exit` runs whenever the body is left without an exception, as a `finally` block does. `handler` runs after
    /// an exception, which is then on the stack. `result_slot` is a spare local, which holds the value of a `return` or
    /// `yield` while `on_exit` runs.
    ///
    /// Each `return` and exit in the body becomes a jump to a stub, which runs `on_exit` and then leaves. The layout
    /// is:
    ///
    /// ```text
    /// Try(to handler), body, EndTry, on_exit, Jump(to end), stubs, handler
    /// ```
    pub(crate) fn guarded(mut self, on_exit: &Code, handler: Code, result_slot: u16) -> Code {
        let mut stubs = Code::default();
        // For each distinct departure, the index in `stubs` at which its stub begins.
        let mut stub_offsets = Vec::<(Departure, i32)>::new();
        // The stubs follow the body and `on_exit`, and two more instructions: `EndTry` and the jump to the end.
        let stubs_start = self.len() + on_exit.len() + 2;

        for (index, step) in self.0.iter_mut().enumerate() {
            let departure = match step {
                Step::Exit(exit) => Departure::Exit(*exit),
                Step::Op(Op::Return) => Departure::Return,
                _ => continue,
            };

            let stub_offset = if let Some((_, offset)) = stub_offsets.iter().find(|(known, _)| *known == departure) {
                *offset
            } else {
                let offset = stubs.len();
                // The result is saved while `on_exit` runs, because a `finally` block may itself leave with another
                // result (JLS 14.20.2).
                let save = departure.has_value().then_some(Op::Store(result_slot));
                let restore = departure.has_value().then_some(Op::Load(result_slot));
                stubs.push(code![Op::EndTry, save, on_exit.clone(), restore, step.clone()]);
                stub_offsets.push((departure, offset));
                offset
            };
            *step = Step::Op(Op::Jump(stubs_start + stub_offset - index as i32 - 1));
        }

        let jump_to_end = Op::Jump(stubs.len() + handler.len());
        code![Op::Try(stubs_start + stubs.len()), self, Op::EndTry, on_exit.clone(), jump_to_end, stubs, handler]
    }

    /// An estimate of the work of [`Code::unassigned_use`] and [`Code::final_reassignment`], which make a pass for each
    /// variable without a value.
    pub(crate) fn analysis_work(&self) -> usize {
        let unset = self
            .0
            .iter()
            .filter(|step| matches!(step, Step::Op(Op::Unset(_))))
            .count();
        self.0.len().saturating_mul(1 + unset / VARIABLES_PER_WORK_UNIT)
    }

    /// The first use of a variable that some path reaches without assigning the variable.
    ///
    /// This search along the jumps replaces Java's rules for definite assignment (JLS 16). It starts at each
    /// [`Op::Unset`], which is the code of a variable that is declared without a value.
    pub(crate) fn unassigned_use(&self) -> Option<(Position, Name)> {
        let first_use = |(start, slot)| {
            self.first_reached(&[start], Op::Store(slot), &|step| match step {
                Step::Use { slot: used, at, name } if *used == slot => Some((*at, name.clone())),
                _ => None,
            })
        };
        self.declarations().filter_map(first_use).min()
    }

    /// The first assignment to a `final` variable that some path reaches from another, or from itself in a loop.
    ///
    /// An exception's path is followed only from the start of its `try`, so this accepts a second assignment in a
    /// `catch`, which javac does not.
    pub(crate) fn final_reassignment(&self) -> Option<(Position, Name)> {
        let first_reassignment = |(_, slot)| {
            let assignment = |step: &Step| match step {
                Step::FinalAssigned { slot: assigned, at, name } if *assigned == slot => Some((*at, name.clone())),
                _ => None,
            };
            let assignments = self
                .0
                .iter()
                .enumerate()
                .filter(|(_, step)| assignment(step).is_some());
            let starts: Vec<usize> = assignments.map(|(index, _)| index + 1).collect();
            self.first_reached(&starts, Op::Unset(slot), &assignment)
        };
        self.declarations().filter_map(first_reassignment).min()
    }

    /// The index of the step and the slot of each variable that is declared without a value.
    fn declarations(&self) -> impl Iterator<Item = (usize, u16)> {
        self.0.iter().enumerate().filter_map(|(index, step)| match step {
            Step::Op(Op::Unset(slot)) => Some((index, *slot)),
            _ => None,
        })
    }

    /// The first result of `goal` among the steps that a path from one of `starts` reaches without passing `barrier`.
    ///
    /// A path also tracks the boolean on top of the stack, if its value is known. So in `if (a && (x = b)) use(x)`, the
    /// path on which `a` is false does not reach the use.
    fn first_reached(
        &self,
        starts: &[usize],
        barrier: Op,
        goal: &dyn Fn(&Step) -> Option<(Position, Name)>,
    ) -> Option<(Position, Name)> {
        // A step is visited once for each state of that boolean: false, true and unknown.
        let mut visits = vec![[false; 3]; self.0.len()];
        let mut pending: Vec<(usize, Option<bool>)> = starts.iter().map(|start| (*start, None)).collect();
        let mut first = None;

        while let Some((index, top_of_stack)) = pending.pop() {
            let Some(is_visited) = visits.get_mut(index) else { continue };
            let state = match top_of_stack {
                Some(false) => 0,
                Some(true) => 1,
                None => 2,
            };
            if is_visited[state] {
                continue;
            }
            is_visited[state] = true;

            let next = index + 1;
            let jump_target = |offset: i32| next.wrapping_add_signed(offset as isize);
            match &self.0[index] {
                Step::Op(op) if *op == barrier => {}
                Step::Op(Op::Return | Op::Throw) => {}
                step if let Some(found) = goal(step) => {
                    if first.as_ref().is_none_or(|first| found < *first) {
                        first = Some(found);
                    }
                }
                Step::Op(Op::Jump(offset)) => pending.push((jump_target(*offset), top_of_stack)),
                Step::Op(Op::Try(offset)) => pending.extend([(jump_target(*offset), None), (next, None)]),
                Step::Op(op @ (Op::JumpIf(jumps_on, offset) | Op::ShortCircuit(jumps_on, offset))) => {
                    // A `ShortCircuit` that jumps leaves its condition on the stack, so that value is known.
                    let top_after_jump = matches!(op, Op::ShortCircuit(..)).then_some(*jumps_on);
                    let may_jump = top_of_stack.is_none_or(|condition| condition == *jumps_on);
                    let may_fall_through = top_of_stack.is_none_or(|condition| condition != *jumps_on);
                    if may_jump {
                        pending.push((jump_target(*offset), top_after_jump));
                    }
                    if may_fall_through {
                        pending.push((next, None));
                    }
                }
                Step::Op(Op::Not) => pending.push((next, top_of_stack.map(|value| !value))),
                Step::Op(Op::Push(Value::Int(value))) => pending.push((next, Some(*value != 0))),
                _ => pending.push((next, None)),
            }
        }
        first
    }

    /// Appends the instructions to `function`. Other steps are left out, so the distances of jumps are recomputed.
    pub(super) fn assemble(self, function: &mut Function) {
        debug_assert!(!self.0.iter().any(|step| matches!(step, Step::Exit(_))), "a label was never bound");

        // For each step, the number of instructions before it.
        let mut instruction_indexes = vec![0];
        let mut instructions = 0;
        for step in &self.0 {
            if let Step::Op(_) = step {
                instructions += 1;
            }
            instruction_indexes.push(instructions);
        }

        for (index, step) in self.0.into_iter().enumerate() {
            match step {
                Step::Op(mut op) => {
                    if let Op::Jump(offset) | Op::JumpIf(_, offset) | Op::ShortCircuit(_, offset) | Op::Try(offset) =
                        &mut op
                    {
                        let target = (index + 1).wrapping_add_signed(*offset as isize);
                        *offset = instruction_indexes[target] - instruction_indexes[index + 1];
                    }
                    function.code.push(op);
                }
                Step::NullMessage(message) => function
                    .null_messages
                    .push((instruction_indexes[index] as u32, message)),
                Step::Exit(_) | Step::Use { .. } | Step::FinalAssigned { .. } => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_does_not_count_the_steps_that_are_no_instructions() {
        let mut code = code![Step::exit(Label(1)), Step::NullMessage("null".into()), Op::Throw];
        assert!(!code.bind(Label(2)) && code.bind(Label(1)));
        let mut function = Function::default();
        code.assemble(&mut function);
        assert_eq!(function.code, [Op::Jump(1), Op::Throw]);
        assert_eq!(function.null_messages, [(1, "null".to_string())]);
    }

    /// `boolean x; if (a && (x = a)) use(x);` is valid, and is not with `||`.
    #[test]
    fn definite_assignment_follows_a_short_circuit() {
        for is_or in [false, true] {
            let a = 0;
            let x = 1;
            let assign_x = code![Op::Load(a), Op::Duplicate, Op::Store(x)];
            let condition = code![Op::Load(a), Op::ShortCircuit(is_or, assign_x.len()), assign_x];
            let then = Step::Use { slot: x, at: Position::default(), name: "x".into() }.into();
            let code = code![Op::Unset(x), condition, Code::branch(then, Code::default())];
            assert_eq!(code.unassigned_use().is_some(), is_or);
        }
    }
}
