//! Compiles `switch` statements and expressions.
//!
//! The code saves the selector, which is the value that is switched on, and compares it with each `case` label in turn.
//! A match jumps to its case's body. The bodies follow in the order of the source, so one can fall through to the next.
//!
//! A [`Label`] is the target of a jump, and not a `case` label. Binding it puts it at the current end of the code.

use super::{CompiledStatement, Owner, Statements, Target};
use crate::java::bytecode::{Native, Op, Operator, Primitive, Value};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Code, Label, Step, code};
use crate::java::compiler::symbols::{ClassId, Type};
use crate::java::compiler::translate::Translator;
use crate::java::compiler::translate::expressions::Typed;
use crate::java::compiler::translate::variables::VariableAccess;
use crate::java::compiler::typing;
use crate::java::syntax::tree::*;
use crate::message::message;

/// The code of a `switch`'s cases.
struct CompiledCases {
    compiled: CompiledStatement,
    /// Whether one of the cases always matches.
    is_exhaustive: bool,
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

    pub fn switch_expression(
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
        let ty = wanted.cloned().or_else(|| typing::joined_type(cx.symbols, &values));
        let always_yields = is_exhaustive && !completes;
        let ty = match ty {
            Some(ty) if always_yields => ty,
            _ => return cx.error(at, message!("java-switch-without-value")),
        };

        // This is reached only if no case matches, which cannot happen in an exhaustive `switch`.
        code.bind(unmatched);
        code.push(code![Op::Push(Value::Null), Op::Throw]);
        let branches = yields.iter().flat_map(|(_, value)| value.alternatives()).collect();

        // Each `yield` jumps to a stub that converts its value to the type of the whole expression.
        for (target, value) in yields {
            code.bind(target);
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
        let target = self.cx.frame.new_label();
        let code = code![std::mem::take(&mut value.code), Step::exit_with_value(target)];
        // The constant is kept only for narrowing a number, as in `byte b = switch (x) { default -> 1; }`.
        if value.ty.primitive().is_none() {
            value.constant = None;
        }
        yields.push((target, value));
        Ok(CompiledStatement::abrupt(code))
    }

    /// Compiles the cases. The code jumps to `end` after a case with an arrow, and if no case matches.
    fn cases(&mut self, Switch { selector, cases }: &'a Switch, end: Label) -> Checked<CompiledCases> {
        // Binding the label of a case takes a pass over the code before it, so the compiler's work grows with the
        // square of their number.
        self.cx.inference.add_work(cases.len() * cases.len() / 8);
        let selector = self.cx.deciding_value(selector, None)?;
        let slot = self.cx.frame.new_slot();

        let erased = self.cx.symbols.erasure(&selector.ty);
        let enumeration = erased
            .class()
            .filter(|class| self.cx.symbols.class(*class).declaration.kind == ClassKind::Enum);
        let ty = match self.cx.symbols.unboxed(&erased) {
            Some(primitive @ (Primitive::Byte | Primitive::Short | Primitive::Char | Primitive::Int)) => {
                Type::Primitive(primitive)
            }
            _ if enumeration.is_some() || erased == self.cx.symbols.string() => erased,
            _ => {
                let found = self.cx.symbols.text(&selector.ty);
                return self.cx.error(selector.at, message!("java-switch-type", found));
            }
        };

        // Null throws, even if there is a `default` (JLS 14.11.3).
        let value =
            if ty.is_reference() { self.cx.non_null(selector) } else { self.cx.coerce_to_code(selector, &ty)? };
        let mut code = value.then(Op::Store(slot));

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

        let default = cases.iter().position(|case| case.labels.is_empty());
        code.push(Step::exit(default.map_or(end, |index| targets[index])));

        let compiled = self.case_bodies(code, cases, targets, end)?;
        let has_all_constants = enumeration.is_some_and(|class| self.constant_count(class) == constants.len());
        Ok(CompiledCases { compiled, is_exhaustive: default.is_some() || has_all_constants })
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
        if ty.is_reference() && *ty != self.cx.symbols.string() {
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
