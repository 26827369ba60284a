//! Checks the structure of compiled code, in builds with debug assertions.
//!
//! Each table index and operand must be in range. Then every path through each function is followed: all paths must
//! reach an instruction with the same depth of the operand stack, and inside the same `try`.
//!
//! A defect is a bug in the compiler, whatever the program. Types are not checked: inference is lenient, so a program
//! that javac refuses may misuse a value, and the machine stops it then.

use super::bytecode::{Address, Bytecode, Class, Element, Function, Op, Value};
use crate::basics::ordered::BTreeMap;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Rejection {
    /// The class or method.
    name: String,
    instruction: Option<usize>,
    defect: Defect,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Defect {
    NoSuchLocal,
    NoSuchString,
    NoSuchStatic,
    NoSuchClass,
    NoSuchFunction,
    NoSuchHostMethod,
    NoSuchDebugVariable,
    NoInitializer,
    NotAConstant,
    WrongDimensions,
    WrongArity,
    Unsorted,
    JumpOutside,
    FallsOffTheEnd,
    StackUnderflow,
    DepthsDiffer,
    HandlersDiffer,
    NoHandler,
    ReturnsInTry,
    ReturnsWithOperands,
}

type Verified<T = ()> = Result<T, Defect>;

/// The state before an instruction. It must be the same on every path there.
#[derive(Clone, Copy, Default)]
struct State {
    /// The depth of the operand stack.
    depth: usize,
    /// The index of the innermost open `Try`.
    handler: Option<usize>,
}

fn require(holds: bool, defect: Defect) -> Verified {
    if holds { Ok(()) } else { Err(defect) }
}

fn entry<T>(table: &[T], index: u32, defect: Defect) -> Verified<&T> {
    table.get(index as usize).ok_or(defect)
}

pub(super) fn verify(code: &Bytecode) -> Result<(), Rejection> {
    let mut verifier = Verifier { code, arities: BTreeMap::new() };
    let reject = |name: &str, defect| Rejection { name: name.into(), instruction: None, defect };
    verifier
        .check_arity(code.start, 0)
        .map_err(|defect| reject("the start", defect))?;

    for class in &code.classes {
        verifier
            .check_class(class)
            .map_err(|defect| reject(&class.name, defect))?;
    }

    for (number, function) in code.functions.iter().enumerate() {
        let name = || match (&function.origin, &function.name) {
            (Some(origin), _) => format!("{} in {}", origin.method, origin.file),
            (_, Some((class, method))) => format!("{class}.{method}"),
            _ => format!("function {number}"),
        };
        verifier
            .check_header(function)
            .map_err(|defect| reject(&name(), defect))?;
        verifier.check_code(function).map_err(|(at, defect)| Rejection {
            name: name(),
            instruction: Some(at),
            defect,
        })?;
    }
    Ok(())
}

struct Verifier<'a> {
    code: &'a Bytecode,
    /// The number of parameters of each selector so far. A selector is the number of a virtual method.
    arities: BTreeMap<u32, u16>,
}

impl Verifier<'_> {
    fn class(&self, class: u32) -> Verified<&Class> {
        entry(&self.code.classes, class, Defect::NoSuchClass)
    }

    fn function(&self, function: u32) -> Verified<&Function> {
        entry(&self.code.functions, function, Defect::NoSuchFunction)
    }

    fn check_arity(&self, function: u32, parameters: u16) -> Verified {
        require(self.function(function)?.parameters == parameters, Defect::WrongArity)
    }

    /// Checks that all uses of a selector have the same number of parameters, which includes the receiver.
    fn check_selector(&mut self, selector: u32, parameters: u16) -> Verified {
        require(parameters > 0, Defect::WrongArity)?;
        let first_seen = *self.arities.entry(selector).or_insert(parameters);
        require(first_seen == parameters, Defect::WrongArity)
    }

    fn check_class(&mut self, class: &Class) -> Verified {
        // The machine finds supertypes and methods by binary search.
        require(class.supertypes.is_sorted() && class.methods.is_sorted_by(|a, b| a.0 < b.0), Defect::Unsorted)?;

        let element = if let Some(Element::Class(element)) = &class.element { Some(element) } else { None };
        for other in class.supertypes.iter().chain(&class.superclass).chain(element) {
            self.class(*other)?;
        }
        for (selector, function) in &class.methods {
            self.check_selector(*selector, self.function(*function)?.parameters)?;
        }

        for function in [class.initializer, class.factory].into_iter().flatten() {
            self.check_arity(function, 0)?;
        }
        Ok(())
    }

    fn check_header(&self, function: &Function) -> Verified {
        require(function.parameters <= function.locals, Defect::NoSuchLocal)?;
        let Some(origin) = &function.origin else { return Ok(()) };
        for (index, variable) in origin.variables.iter().enumerate() {
            let Address::Local { slot, previous } = variable.address else { return Err(Defect::NoSuchLocal) };
            require(slot < function.locals, Defect::NoSuchLocal)?;
            // The debugger follows this chain to its end.
            require(previous.is_none_or(|previous| usize::from(previous) < index), Defect::NoSuchDebugVariable)?;
        }
        self.class(origin.class).map(drop)
    }

    /// Checks a function's instructions. A defect comes with the index of its instruction.
    fn check_code(&mut self, function: &Function) -> Result<(), (usize, Defect)> {
        for (index, op) in function.code.iter().enumerate() {
            self.check_operand(function, index, *op)
                .map_err(|defect| (index, defect))?;
        }

        let mut paths = Paths { states: vec![None; function.code.len()], pending: Vec::new() };
        paths.reach(0, State::default()).map_err(|defect| (0, defect))?;
        while let Some((index, state)) = paths.pending.pop() {
            let op = function.code[index];
            paths
                .follow(index, state, op, stack_effect(self.code, op))
                .map_err(|defect| (index, defect))?;
        }
        Ok(())
    }

    fn check_operand(&mut self, function: &Function, index: usize, op: Op) -> Verified {
        match op {
            Op::Push(Value::Unset | Value::Object(_)) => Err(Defect::NotAConstant),
            Op::String(string) => entry(&self.code.strings, string, Defect::NoSuchString).map(drop),
            Op::Load(slot) | Op::Store(slot) | Op::Unset(slot) => require(slot < function.locals, Defect::NoSuchLocal),
            Op::GetStatic(field) | Op::PutStatic(field) => {
                entry(&self.code.statics, field, Defect::NoSuchStatic).map(drop)
            }
            Op::New(class) | Op::InstanceOf(class) | Op::Cast(class) => self.class(class).map(drop),
            Op::Initialize(class) => {
                let initializer = self.function(self.class(class)?.initializer.ok_or(Defect::NoInitializer)?)?;
                require(initializer.initializes == Some(class), Defect::NoInitializer)
            }
            Op::NewArray { class, dimensions } => {
                // Each dimension needs one more level of array type.
                let mut element = Some(Element::Class(class));
                for _ in 0..dimensions {
                    let Some(Element::Class(array)) = element else { return Err(Defect::WrongDimensions) };
                    element = self.class(array)?.element;
                }
                require(dimensions > 0 && element.is_some(), Defect::WrongDimensions)
            }
            Op::Call(called) => self.function(called).map(drop),
            Op::CallOn(called) => require(self.function(called)?.parameters > 0, Defect::WrongArity),
            Op::Invoke { selector, arguments } => self.check_selector(selector, arguments),
            Op::Host { method, .. } => entry(&self.code.host_methods, method, Defect::NoSuchHostMethod).map(drop),
            // An unreachable jump may lead to the end, as does the one over an `else` when both branches return.
            Op::Try(offset) | Op::Jump(offset) | Op::JumpIf(_, offset) | Op::ShortCircuit(_, offset) => {
                require(target(index, offset) <= function.code.len(), Defect::JumpOutside)
            }
            Op::Line(line) => {
                let variables = function.origin.as_ref().map_or(0, |origin| origin.variables.len());
                require(line.variable.is_none_or(|last| usize::from(last) < variables), Defect::NoSuchDebugVariable)
            }
            _ => Ok(()),
        }
    }
}

/// The index of the instruction that the jump at `index` leads to. Its offset counts from the next instruction.
fn target(index: usize, offset: i32) -> usize {
    (index + 1).wrapping_add_signed(offset as isize)
}

/// How many values an instruction pops, and how many it pushes if it does not jump.
fn stack_effect(code: &Bytecode, op: Op) -> (usize, usize) {
    match op {
        Op::Unset(_) | Op::Initialize(_) | Op::Line(_) | Op::EndIteration => (0, 0),
        Op::Try(_) | Op::EndTry | Op::Jump(_) => (0, 0),
        Op::Push(_) | Op::String(_) | Op::Load(_) | Op::GetStatic(_) | Op::New(_) => (0, 1),
        Op::Store(_) | Op::Pop | Op::PutStatic(_) => (1, 0),
        Op::Return | Op::Throw | Op::JumpIf(..) | Op::ShortCircuit(..) => (1, 0),
        Op::GetField(_) | Op::ArrayLength | Op::Not | Op::Convert(_) | Op::InstanceOf(_) | Op::Cast(_) => (1, 1),
        Op::Duplicate => (1, 2),
        Op::PutField(_) => (2, 0),
        Op::GetElement | Op::Binary(_) => (2, 1),
        Op::PutElement => (3, 0),
        Op::NewArray { dimensions, .. } => (dimensions.into(), 1),
        Op::Call(function) | Op::CallOn(function) => (code.functions[function as usize].parameters.into(), 1),
        Op::Invoke { arguments, .. } | Op::Host { arguments, .. } => (arguments.into(), 1),
        Op::Native(native) => (native.arguments(), 1),
    }
}

/// Visits each reachable instruction of a function once.
struct Paths {
    /// The state before each instruction that has been reached.
    states: Vec<Option<State>>,
    /// The instructions that have been reached and not yet checked, with their states.
    pending: Vec<(usize, State)>,
}

impl Paths {
    /// Records that a path reaches the instruction at `index`. A later path must arrive in the same state as the first.
    fn reach(&mut self, index: usize, state: State) -> Verified {
        let slot = self.states.get_mut(index).ok_or(Defect::FallsOffTheEnd)?;
        let Some(known) = slot.replace(state) else {
            self.pending.push((index, state));
            return Ok(());
        };
        require(known.depth == state.depth, Defect::DepthsDiffer)?;
        require(known.handler == state.handler, Defect::HandlersDiffer)
    }

    /// Checks the instruction at `index`, and passes the resulting state on to each instruction that can follow it.
    fn follow(&mut self, index: usize, before: State, op: Op, (pops, pushes): (usize, usize)) -> Verified {
        // `outside` is the state before the innermost open `Try`. An exception cuts the stack back to that depth, so no
        // instruction in the `Try` may pop below it.
        let outside = before.handler.and_then(|start| self.states[start]);
        require(before.depth >= outside.map_or(0, |state| state.depth) + pops, Defect::StackUnderflow)?;

        let mut after = State { depth: before.depth - pops + pushes, ..before };
        match op {
            Op::Return if outside.is_some() => return Err(Defect::ReturnsInTry),
            Op::Return => return require(after.depth == 0, Defect::ReturnsWithOperands),
            Op::Throw => return Ok(()),
            Op::Jump(offset) => return self.reach(target(index, offset), after),
            Op::JumpIf(_, offset) => self.reach(target(index, offset), after)?,
            // The condition stays on the stack if this instruction jumps.
            Op::ShortCircuit(_, offset) => self.reach(target(index, offset), before)?,
            Op::Try(offset) => {
                // The handler starts with the exception on the stack.
                self.reach(target(index, offset), State { depth: before.depth + 1, ..before })?;
                after.handler = Some(index);
            }
            Op::EndTry => after.handler = outside.ok_or(Defect::NoHandler)?.handler,
            _ => {}
        }
        self.reach(index + 1, after)
    }
}

#[cfg(test)]
mod tests {
    use super::Defect::*;
    use super::Op::*;
    use super::*;
    use crate::java::bytecode::{DebugVariable, Line, Origin, Primitive, WellKnown};

    const NULL: Op = Push(Value::Null);

    /// One function with one local, the class 0, and the array type 1.
    fn program(code: &[Op]) -> Bytecode {
        let array = Class { element: Some(Element::Primitive(Primitive::Int)), ..Class::default() };
        Bytecode {
            classes: vec![Class::default(), array],
            functions: vec![Function { locals: 1, code: code.to_vec(), ..Function::default() }],
            strings: Vec::new(),
            statics: Vec::new(),
            host_methods: Vec::new(),
            well_known: WellKnown::default(),
            start: 0,
        }
    }

    fn assert_rejected(code: &[Op], instruction: usize, defect: Defect) {
        let expected = Rejection { name: "function 0".into(), instruction: Some(instruction), defect };
        assert_eq!(verify(&program(code)), Err(expected), "{code:?}");
    }

    #[test]
    fn loops_nested_handlers_and_unreachable_code_are_accepted() {
        for code in [
            &[Load(0), ShortCircuit(true, 1), Load(0), JumpIf(true, -4), NULL, Return][..],
            &[Try(5), Try(2), EndTry, NULL, Throw, Pop, Return],
            &[NULL, NewArray { class: 1, dimensions: 1 }, Return, Jump(0)],
        ] {
            assert_eq!(verify(&program(code)), Ok(()), "{code:?}");
        }
    }

    #[test]
    fn a_bad_operand_is_rejected_even_in_unreachable_code() {
        for (op, defect) in [
            (Load(1), NoSuchLocal),
            (String(0), NoSuchString),
            (PutStatic(0), NoSuchStatic),
            (Cast(2), NoSuchClass),
            (Call(1), NoSuchFunction),
            (Host { method: 0, arguments: 0 }, NoSuchHostMethod),
            (Op::Line(Line { variable: Some(0), ..Line::default() }), NoSuchDebugVariable),
            (Initialize(0), NoInitializer),
            (Push(Value::Object(0)), NotAConstant),
            (NewArray { class: 0, dimensions: 1 }, WrongDimensions),
            (NewArray { class: 1, dimensions: 2 }, WrongDimensions),
            (CallOn(0), WrongArity),
            (Jump(-4), JumpOutside),
            (Try(1), JumpOutside),
        ] {
            assert_rejected(&[NULL, Return, op], 2, defect);
        }
        assert_rejected(&[Invoke { selector: 0, arguments: 1 }, Invoke { selector: 0, arguments: 2 }], 1, WrongArity);
    }

    #[test]
    fn every_path_must_end_with_a_balanced_stack() {
        assert_rejected(&[], 0, FallsOffTheEnd);
        assert_rejected(&[Load(0), JumpIf(true, 2), NULL, Return], 1, FallsOffTheEnd);
        assert_rejected(&[NULL, PutField(0)], 1, StackUnderflow);
        assert_rejected(&[NULL, Jump(-2)], 1, DepthsDiffer);
        assert_rejected(&[Load(0), JumpIf(true, 1), NULL, NULL, Return], 2, DepthsDiffer);
        assert_rejected(&[NULL, NULL, Return], 2, ReturnsWithOperands);
    }

    #[test]
    fn handlers_must_nest() {
        assert_rejected(&[EndTry], 0, NoHandler);
        assert_rejected(&[Try(2), NULL, Return, Throw], 2, ReturnsInTry);
        assert_rejected(&[Try(1), Jump(-2), Throw], 1, HandlersDiffer);
        assert_rejected(&[NULL, Try(1), Throw, Throw], 2, StackUnderflow);
    }

    #[test]
    fn bad_tables_are_rejected() {
        let defect = |change: &dyn Fn(&mut Bytecode)| {
            let mut code = program(&[NULL, Return]);
            change(&mut code);
            verify(&code).unwrap_err().defect
        };
        assert_eq!(defect(&|code| code.functions[0].parameters = 1), WrongArity);
        assert_eq!(defect(&|code| code.functions.push(Function { parameters: 1, ..Function::default() })), NoSuchLocal);
        assert_eq!(defect(&|code| code.classes[0].supertypes = vec![1, 0]), Unsorted);
        assert_eq!(defect(&|code| code.classes[0].methods = vec![(1, 0), (0, 0)]), Unsorted);
        assert_eq!(defect(&|code| code.classes[0].methods = vec![(0, 0)]), WrongArity);
        assert_eq!(defect(&|code| code.classes[0].superclass = Some(2)), NoSuchClass);
        assert_eq!(defect(&|code| code.classes[0].factory = Some(1)), NoSuchFunction);
        for (slot, previous, expected) in [(1, None, NoSuchLocal), (0, Some(0), NoSuchDebugVariable)] {
            let variables =
                vec![DebugVariable { name: "x".into(), primitive: None, address: Address::Local { slot, previous } }];
            let origin =
                Origin { source: 0, file: "A.java".into(), class: 0, method: "m".into(), this: None, variables };
            assert_eq!(defect(&|code| code.functions[0].origin = Some(origin.clone())), expected);
        }
    }
}
