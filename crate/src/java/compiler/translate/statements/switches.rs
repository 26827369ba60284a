//! Compiles `switch` statements and expressions.
//!
//! The code saves the selector, which is the value that is switched on, and compares it with each `case` label in turn.
//! A match jumps to its case's body. The bodies follow in the order of the source, so one can fall through to the next.
//!
//! A [`Label`] is the target of a jump, and not a `case` label. `bind` puts it at the current end of the code, and
//! returns whether anything jumps to it.

use super::{CompiledStatement, Owner, Statements, Target};
use crate::basics::message::message;
use crate::java::bytecode::{Native, Op, Operator, Primitive, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Label, Step, code};
use crate::java::compiler::symbols::{ClassId, Type};
use crate::java::compiler::translate::Translator;
use crate::java::compiler::translate::expressions::Typed;
use crate::java::compiler::translate::variables::VariableAccess;
use crate::java::compiler::typing;
use crate::java::syntax::tree::*;

/// The code of a `switch`'s cases.
struct CompiledCases {
    compiled: CompiledStatement,
    /// Whether one of the cases always matches.
    is_exhaustive: bool,
}

/// The value that is switched on, which is saved in a slot.
struct Selector {
    /// The code that evaluates and saves the value.
    save: Code,
    slot: u16,
    /// The type of the labels: a primitive type, `String` or an enum.
    ty: Type,
    /// The class of `ty`, if that is an enum.
    enumeration: Option<ClassId>,
}

impl<'a> Statements<'_, '_, 'a> {
    pub(super) fn switch_statement(&mut self, switch: &'a Switch) -> Checked<CompiledStatement> {
        let end = self.cx.frame.new_label();
        let target = Target::Switch { on_break: end };
        let cases = self.within(target, |this| this.scoped(|this| this.cases(switch, end)))?;
        let CompiledStatement { mut code, completes } = cases.compiled;
        let jumps_to_end = code.bind(end);
        Ok(CompiledStatement { code, completes: completes || jumps_to_end })
    }

    /// Compiles a `switch` expression. Its type may depend on all of its `yield`s, so their values are converted only
    /// after the cases, each in a stub of its own:
    ///
    /// ```text
    ///            the cases, in which each `yield` pushes its value and jumps to its stub
    /// unmatched: throw
    /// stub:      convert the value, jump to end
    /// end:
    /// ```
    pub(crate) fn switch_expression(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        switch: &'a Switch,
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let unmatched = cx.frame.new_label();
        let end = cx.frame.new_label();
        let mut yields = Vec::new();
        let mut body = Statements::new(cx, Owner::SwitchExpression { wanted, yields: &mut yields });
        let CompiledCases { compiled, is_exhaustive } = body.scoped(|body| body.cases(switch, unmatched))?;
        let CompiledStatement { mut code, completes } = compiled;

        // Unlike a numeric conditional, a `switch` converts each result to its target separately (JLS 15.28.1).
        let values: Vec<_> = yields.iter().map(|(_, value)| value.operand()).collect();
        let result_type = wanted.cloned().or_else(|| typing::joined_type(cx.symbols, &values));
        let always_yields = is_exhaustive && !completes;
        let ty = match result_type {
            Some(ty) if always_yields => ty,
            _ => return cx.error(at, message!("java-switch-without-value")),
        };

        // This is reached only if no case matches, which cannot happen in an exhaustive `switch`.
        code.bind(unmatched);
        code.push(code![Op::Push(Value::Null), Op::Throw]);
        let branches = yields.iter().flat_map(|(_, value)| value.alternatives()).collect();

        for (stub, value) in yields {
            code.bind(stub);
            code.push(code![cx.coerce_to_code(value, &ty)?, Step::exit(end)]);
        }
        code.bind(end);
        Ok(Typed { branches, ..Typed::new(at, code, ty) })
    }

    /// Compiles `yield value`. Its code is emitted here, and its conversion later, when the type of the `switch` is
    /// known.
    pub(super) fn yield_value(&mut self, at: Position, value: &'a Expression) -> Checked<CompiledStatement> {
        let Owner::SwitchExpression { wanted, yields } = &mut self.owner else {
            return self.cx.error(at, message!("java-misplaced", word = "yield"));
        };
        let mut value = self.cx.value(value, *wanted)?;
        let stub = self.cx.frame.new_label();
        let code = code![std::mem::take(&mut value.code), Step::exit_with_value(stub)];
        // The constant is kept only for narrowing a number, as in `byte b = switch (x) { default -> 1; }`.
        if value.ty.primitive().is_none() {
            value.constant = None;
        }
        yields.push((stub, value));
        Ok(CompiledStatement::abrupt(code))
    }

    /// Compiles the cases. The code jumps to `end` after a case with an arrow, and if no case matches.
    fn cases(&mut self, Switch { selector, cases }: &'a Switch, end: Label) -> Checked<CompiledCases> {
        // Binding the label of a case takes a pass over the code before it, so the compiler's work grows with the
        // square of their number.
        self.cx.inference.add_work(cases.len() * cases.len() / 8);
        let Selector { save, slot, ty, enumeration } = self.selector(selector)?;
        let mut code = save;

        let targets: Vec<Label> = cases.iter().map(|_| self.cx.frame.new_label()).collect();
        let mut constants = Vec::new();
        for (case, target) in cases.iter().zip(&targets) {
            for label in &case.labels {
                let (test, constant) = self.label_test(label, &ty)?;
                if constants.contains(&constant) {
                    return self.cx.error(label.at, message!("java-duplicate-case"));
                }
                constants.push(constant);
                code.push(code![Op::Load(slot), test, Op::Binary(Operator::Equal)]);
                // If the label does not match, this jumps over the exit to the case.
                code.push(code![Op::JumpIf(false, 1), Step::exit(*target)]);
            }
        }

        // A case without labels is the `default`.
        let default = cases.iter().position(|case| case.labels.is_empty());
        code.push(Step::exit(default.map_or(end, |index| targets[index])));

        let compiled = self.case_bodies(code, cases, targets, end)?;
        let has_all_constants = enumeration.is_some_and(|class| self.constant_count(class) == constants.len());
        Ok(CompiledCases { compiled, is_exhaustive: default.is_some() || has_all_constants })
    }

    /// Compiles the selector, and fails if its type is not one that can be switched on.
    fn selector(&mut self, expression: &'a Expression) -> Checked<Selector> {
        let value = self.cx.deciding_value(expression, None)?;
        let slot = self.cx.frame.new_slot();

        let erased = self.cx.symbols.erasure(&value.ty);
        let enumeration = erased
            .class()
            .filter(|class| self.cx.symbols.class(*class).declaration.kind == ClassKind::Enum);
        let ty = match self.cx.symbols.unboxed(&erased) {
            Some(primitive @ (Primitive::Byte | Primitive::Short | Primitive::Char | Primitive::Int)) => {
                Type::Primitive(primitive)
            }
            _ if enumeration.is_some() || erased == self.cx.symbols.string() => erased,
            _ => {
                let found = self.cx.symbols.text(&value.ty);
                return self.cx.error(value.at, message!("java-switch-type", found));
            }
        };

        // Null throws, even if there is a `default` (JLS 14.11.3).
        let evaluate = if ty.is_reference() { self.cx.non_null(value) } else { self.cx.coerce_to_code(value, &ty)? };
        Ok(Selector { save: evaluate.then(Op::Store(slot)), slot, ty, enumeration })
    }

    /// Appends the body of each case to `code`, whose jumps to `targets` select one of them.
    fn case_bodies(
        &mut self,
        mut code: Code,
        cases: &'a [Case],
        targets: Vec<Label>,
        end: Label,
    ) -> Checked<CompiledStatement> {
        let mut completes = false;
        let first_local = self.cx.resolver.locals().len();
        for (case, target) in cases.iter().zip(targets) {
            code.bind(target);
            let body = self.sequence(&case.body)?;
            code.push(body.code);
            if body.completes && !case.falls_through {
                code.push(Step::exit(end));
            }
            // A case with an arrow adds one more way to reach the end. Among cases with a colon, which fall through,
            // only the last one can reach it without a `break`.
            completes = if case.falls_through { body.completes } else { completes || body.completes };

            // A case's variables are in scope in later cases, which can be reached without the declarations (JLS 6.3).
            for local in &self.cx.resolver.locals()[first_local..] {
                self.cx.variables.leave_unset(local.variable);
            }
        }

        // These variables are unset before the jump to a case, so that a use without an assignment is found.
        let mut unset = Code::default();
        for local in &self.cx.resolver.locals()[first_local..] {
            unset.push(Op::Unset(local.slot));
        }
        Ok(CompiledStatement { code: unset.then(code), completes })
    }

    /// The number of an enum's constants, which are its implied fields.
    fn constant_count(&self, enumeration: ClassId) -> usize {
        let symbols = &*self.cx.symbols;
        let fields = symbols.class(enumeration).fields.iter();
        let declarations = fields.filter_map(|field| symbols.field(*field).declaration);
        declarations.filter(|field| field.modifiers.is_implied).count()
    }

    /// The test of one label, and the label's constant.
    ///
    /// The code runs with the selector on the stack, and leaves two values that are equal if the label matches.
    fn label_test(&mut self, label: &'a Expression, ty: &Type) -> Checked<(Code, Constant)> {
        // The label of an enum is the simple name of a constant.
        let is_enum = ty.is_reference() && *ty != self.cx.symbols.string();
        if is_enum {
            let ExpressionKind::Name(name) = &label.kind else {
                return self.cx.error(label.at, message!("java-enum-label"));
            };
            let field = VariableAccess::static_field(self.cx, label.at, ty, name)?;
            return Ok((field.read(self.cx).code, Constant::Text(name.encode_utf16().collect())));
        }

        let value = self.cx.value(label, Some(ty))?;
        let Typed { mut code, constant: Some(constant), .. } = self.cx.coerce(value, ty)? else {
            return self.cx.error(label.at, message!("java-not-constant"));
        };
        // Strings match if their comparison gives 0.
        if ty.is_reference() {
            code.push(code![Op::Native(Native::Compare), Op::Push(Value::Int(0))]);
        }
        Ok((code, constant))
    }
}
