//! Compiles blocks, declarations, conditions and jumps. Loops, `switch` and exceptions are in submodules.
//!
//! Each statement gives its code, and whether it can complete normally, which is how unreachable code and a missing
//! `return` are found.
//!
//! A `break` or `continue` is compiled as an exit to a [`Label`]. The statement that it refers to binds that label
//! afterwards, which turns the exit into a jump.

mod exceptions;
mod loops;
mod switches;

pub(crate) use self::exceptions::synchronized;

use self::loops::ConditionalLoop;
use super::Translator;
use super::classes::declare_class;
use super::expressions::{Bindings, Typed};
use crate::basics::message::message;
use crate::java::bytecode::{Op, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Label, Step, code};
use crate::java::compiler::resolver::Local;
use crate::java::compiler::symbols::Type;
use crate::java::syntax::tree::{StatementKind as Kind, *};

/// Compiles the statements of one function, initializer or `switch` expression. A `break` or `continue` cannot leave
/// any of these (JLS 14.15).
pub(crate) struct Statements<'t, 'c, 'a> {
    cx: &'t mut Translator<'c, 'a>,
    owner: Owner<'t>,
    /// The enclosing statements, the innermost last.
    targets: Vec<Target>,
}

/// The construct that the statements belong to.
enum Owner<'t> {
    Function {
        result: &'t Type,
    },
    Initializer,
    SwitchExpression {
        /// The type that the context requires of the expression.
        wanted: Option<&'t Type>,
        /// The value of each `yield`, with the label of the code that will convert it.
        yields: &'t mut Vec<(Label, Typed)>,
    },
}

/// A statement that a `break` or `continue` can refer to.
enum Target {
    /// `names` are those that the source has before the loop, as in `outer: for (…)`.
    Loop {
        names: Vec<Name>,
        on_break: Label,
        on_continue: Label,
    },
    Switch {
        on_break: Label,
    },
    /// A statement with `name:` before it.
    Labeled {
        name: Name,
        on_break: Label,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Jump {
    Break,
    Continue,
}

/// The code of a statement.
struct CompiledStatement {
    code: Code,
    /// Whether it can complete normally (JLS 14.22).
    completes: bool,
}

impl CompiledStatement {
    fn normal(code: Code) -> CompiledStatement {
        CompiledStatement { code, completes: true }
    }

    fn abrupt(code: Code) -> CompiledStatement {
        CompiledStatement { code, completes: false }
    }
}

impl<'t, 'c, 'a> Statements<'t, 'c, 'a> {
    fn new(cx: &'t mut Translator<'c, 'a>, owner: Owner<'t>) -> Self {
        Statements { cx, owner, targets: Vec::new() }
    }

    /// Compiles the body of a function. A `void` function returns at its end.
    pub(crate) fn function_body(
        cx: &mut Translator<'c, 'a>,
        result: &Type,
        statements: &'a [Statement],
        end: Position,
    ) -> Checked<Code> {
        let body = Statements::new(cx, Owner::Function { result }).block(statements)?;
        match result {
            Type::Void => Ok(code![body.code, Op::Push(Value::Null), Op::Return]),
            _ if body.completes => cx.error(end, message!("java-missing-return")),
            _ => Ok(body.code),
        }
    }

    pub(crate) fn initializer(cx: &mut Translator<'c, 'a>, body: &'a Statement) -> Checked<Code> {
        Ok(Statements::new(cx, Owner::Initializer).statement(body)?.code)
    }

    /// Runs `compile` in a scope of its own, so what it declares is forgotten afterwards.
    fn scoped<T>(&mut self, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        let scope = self.cx.resolver.begin_scope();
        let compiled = compile(self)?;
        self.cx.resolver.end_scope(scope);
        Ok(compiled)
    }

    /// Runs `compile` with one more target for jumps.
    ///
    /// The target is removed after an error too, because code completion continues with the next statement.
    fn within<T>(&mut self, target: Target, compile: impl FnOnce(&mut Self) -> Checked<T>) -> Checked<T> {
        self.targets.push(target);
        let compiled = compile(self);
        self.targets.pop();
        compiled
    }

    fn block(&mut self, statements: &'a [Statement]) -> Checked<CompiledStatement> {
        self.scoped(|this| this.sequence(statements))
    }

    /// Compiles statements in the current scope.
    fn sequence(&mut self, statements: &'a [Statement]) -> Checked<CompiledStatement> {
        let mut all = CompiledStatement::normal(Code::default());
        for statement in statements {
            if !all.completes {
                return self.cx.error(statement.at, message!("java-unreachable"));
            }

            let CompiledStatement { code, completes } = match self.statement(statement) {
                // During code completion errors are ignored, since the cursor may be in a later statement.
                Err(_) if self.cx.findings.completions.is_some() => continue,
                compiled => compiled?,
            };
            all = CompiledStatement { code: all.code.then(code), completes };
        }
        Ok(all)
    }

    fn statement(&mut self, statement: &'a Statement) -> Checked<CompiledStatement> {
        self.labeled(statement, Vec::new())
    }

    /// Compiles a statement that has these `names` before it as labels.
    fn labeled(&mut self, statement: &'a Statement, mut names: Vec<Name>) -> Checked<CompiledStatement> {
        let at = statement.at;
        // An arm returns early if a debugger does not stop at its statement. The others get this line marker below.
        let line = self.cx.statement_line(at);
        let compiled = match &statement.kind {
            Kind::Block(statements) => return self.block(statements),
            Kind::Variables(variables) => {
                let mut code = Code::default();
                for variable in variables {
                    let (declaration, _) = self.local_variable(variable)?;
                    code.push(declaration);
                }
                CompiledStatement::normal(code)
            }
            Kind::Class(declaration) => {
                return declare_class(self.cx, declaration, None).map(|_| CompiledStatement::normal(Code::default()));
            }
            Kind::Expression(expression) => {
                let first_operand = self.cx.findings.flow.next_operand();
                let code = self.cx.effect(expression)?;
                self.cx.findings.flow.discard(first_operand);
                CompiledStatement::normal(code)
            }
            Kind::If { condition, then, otherwise } => self.if_statement(condition, then, otherwise.as_deref())?,
            Kind::Loop { start, condition, steps, body, tests_first } => {
                let parts =
                    ConditionalLoop { start, condition: condition.as_ref(), steps, body, tests_first: *tests_first };
                let (compiled, bindings) = self.scoped(|this| this.conditional_loop(names, parts))?;
                self.cx.resolver.add_locals(&bindings);
                compiled
            }
            Kind::ForEach { variable, iterable, body } => {
                self.scoped(|this| this.for_each(names, variable, iterable, body))?
            }
            Kind::Switch(switch) => self.switch_statement(switch)?,
            Kind::Labeled(name, body) => {
                let on_break = self.cx.frame.new_label();
                names.push(name.clone());
                let target = Target::Labeled { name: name.clone(), on_break };
                let CompiledStatement { mut code, completes } =
                    self.within(target, |this| this.labeled(body, names))?;
                let has_break = code.bind(on_break);
                return Ok(CompiledStatement { code, completes: completes || has_break });
            }
            Kind::Break(label) => self.jump(at, label.as_ref(), Jump::Break)?,
            Kind::Continue(label) => self.jump(at, label.as_ref(), Jump::Continue)?,
            Kind::Yield(value) => self.yield_value(at, value)?,
            Kind::Return(value) => self.return_value(at, value.as_ref())?,
            Kind::Throw(exception) => self.throw(exception)?,
            Kind::Try { resources, body, catches, finally } => {
                self.try_statement(at, resources, body, catches, finally.as_deref())?
            }
            Kind::Synchronized(lock, body) => {
                let lock = self.cx.expression_as(lock, &self.cx.symbols.object())?;
                let CompiledStatement { code, completes } = self.statement(body)?;
                CompiledStatement { code: synchronized(self.cx, lock, code)?, completes }
            }
            Kind::Assert(parts) => {
                // An assertion is checked for errors, and never runs.
                for part in parts {
                    self.cx.value(part, None)?;
                }
                CompiledStatement::normal(Code::default())
            }
        };

        Ok(CompiledStatement { code: code![line, compiled.code], ..compiled })
    }

    /// Declares a local variable. Returns the code that initializes it, and the variable.
    fn local_variable(&mut self, variable: &'a Variable) -> Checked<(Code, Local)> {
        let declared = match variable.declared {
            Some(_) => Some(self.cx.symbols.declared_type(variable, self.cx.resolver.place())?),
            None => None,
        };

        let first_operand = self.cx.findings.flow.next_operand();
        let value = variable
            .value
            .as_ref()
            .map(|value| self.cx.value(value, declared.as_ref()))
            .transpose()?;
        let ty = match (declared, &value) {
            (Some(declared), _) => declared,
            // `var` takes the type of the value.
            (None, Some(value)) if value.ty != Type::Null => value.ty.clone(),
            _ => {
                return self
                    .cx
                    .error(variable.at, message!("java-needs-type", name = &*variable.name));
            }
        };

        let value = value.map(|value| self.cx.coerce(value, &ty)).transpose()?;
        let local = self.cx.declare_variable(variable, ty)?;
        let Some(Typed { code, constant, .. }) = value else {
            self.cx.variables.leave_unset(local.variable);
            return Ok((Op::Unset(local.slot).into(), local));
        };

        self.cx
            .findings
            .flow
            .define(Holder::Variable(local.variable), first_operand, None);
        self.cx.variables.initialize(local.variable, constant);
        Ok((code.then(Op::Store(local.slot)), local))
    }

    fn if_statement(
        &mut self,
        condition: &'a Expression,
        then: &'a Statement,
        otherwise: Option<&'a Statement>,
    ) -> Checked<CompiledStatement> {
        let Typed { code, bindings: Bindings { when_true, when_false }, .. } = self.cx.condition(condition)?;

        // Unlike in a loop, a constant condition makes nothing unreachable (JLS 14.22).
        let mut branch = |bindings: &[Local], body: Option<&'a Statement>| {
            self.scoped(|this| {
                this.cx.resolver.add_locals(bindings);
                body.map_or(Ok(CompiledStatement::normal(Code::default())), |body| this.statement(body))
            })
        };
        let then = branch(&when_true, Some(then))?;
        let otherwise = branch(&when_false, otherwise)?;

        // After `if (!(o instanceof String s)) return;`, `s` is in scope (JLS 6.3.2.2).
        if then.completes != otherwise.completes {
            self.cx
                .resolver
                .add_locals(if then.completes { &when_true } else { &when_false });
        }

        Ok(CompiledStatement {
            completes: then.completes || otherwise.completes,
            code: code.then(Code::branch(then.code, otherwise.code)),
        })
    }

    /// Compiles `break` or `continue`, with or without a label.
    fn jump(&mut self, at: Position, label: Option<&Name>, jump: Jump) -> Checked<CompiledStatement> {
        let found = self
            .targets
            .iter()
            .rev()
            .find_map(|target| match (jump, target, label) {
                (Jump::Break, Target::Loop { on_break, .. } | Target::Switch { on_break }, None) => Some(*on_break),
                (Jump::Break, Target::Labeled { name, on_break }, Some(label)) if name == label => Some(*on_break),
                (Jump::Continue, Target::Loop { on_continue, .. }, None) => Some(*on_continue),
                (Jump::Continue, Target::Loop { names, on_continue, .. }, Some(label)) if names.contains(label) => {
                    Some(*on_continue)
                }
                _ => None,
            });

        let Some(target) = found else {
            let word = if jump == Jump::Break { "break" } else { "continue" };
            return self.cx.error(at, message!("java-misplaced", word));
        };
        Ok(CompiledStatement::abrupt(Step::exit(target).into()))
    }

    fn return_value(&mut self, at: Position, value: Option<&'a Expression>) -> Checked<CompiledStatement> {
        let Owner::Function { result } = self.owner else {
            return self.cx.error(at, message!("java-misplaced", word = "return"));
        };
        let value = match (result, value) {
            (Type::Void, None) => Op::Push(Value::Null).into(),
            (Type::Void, Some(value)) => return self.cx.error(value.at, message!("java-unexpected-result")),
            (_, None) => {
                return self
                    .cx
                    .error(at, message!("java-missing-result", wanted = self.cx.symbols.text(result)));
            }
            (_, Some(value)) => self.cx.expression_as(value, result)?,
        };
        Ok(CompiledStatement::abrupt(value.then(Op::Return)))
    }
}
