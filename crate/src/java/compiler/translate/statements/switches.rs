//! Compiles `switch` statements and expressions, as a comparison with each label in turn.

use super::{Flow, Owner, Statements, Target};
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
    flow: Flow,
    /// Whether one of the cases always matches.
    is_exhaustive: bool,
}

impl<'a> Statements<'_, '_, 'a> {
    pub(super) fn switch_statement(&mut self, switch: &'a Switch) -> Checked<Flow> {
        let end = self.cx.frame.label();
        let cases = self.within(Target::Switch(end), |this| this.scoped(|this| this.cases(switch, end)))?;
        let Flow { mut code, completes } = cases.flow;
        let jumps_to_end = code.link(end);
        Ok(Flow { code, completes: completes || jumps_to_end })
    }

    pub fn switch_expression(
        cx: &mut Translator<'_, 'a>,
        at: Position,
        switch: &'a Switch,
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let unmatched = cx.frame.label();
        let end = cx.frame.label();
        let mut yields = Vec::new();
        let mut body = Statements::new(cx, Owner::SwitchExpression { wanted, yields: &mut yields });
        let CompiledCases { flow, is_exhaustive } = body.scoped(|body| body.cases(switch, unmatched))?;
        let Flow { mut code, completes } = flow;

        // Unlike a numeric conditional, a `switch` converts each result to its target separately (JLS 15.28.1).
        let values: Vec<_> = yields.iter().map(|(_, value)| value.operand()).collect();
        let of = wanted.cloned().or_else(|| typing::joined_type(cx.symbols, &values));
        let always_yields = is_exhaustive && !completes;
        let of = match of {
            Some(of) if always_yields => of,
            _ => return cx.error(at, message!("java-switch-without-value")),
        };

        // This is reached only if no case matches, which cannot happen in an exhaustive `switch`.
        code.link(unmatched);
        code.push(code![Op::Push(Value::Null), Op::Throw]);
        let branches = yields.iter().flat_map(|(_, value)| value.alternatives()).collect();

        // Each `yield` jumps to a stub that converts its value to the type of the whole expression.
        for (target, value) in yields {
            code.link(target);
            code.push(code![cx.assign(value, &of)?, Step::exit(end)]);
        }
        code.link(end);
        Ok(Typed { branches, ..Typed::new(at, code, of) })
    }

    /// Compiles `yield value`. Its code is emitted here, and its conversion later, when the type of the `switch` is
    /// known.
    pub(super) fn yield_value(&mut self, at: Position, value: &'a Expression) -> Checked<Flow> {
        let Owner::SwitchExpression { wanted, yields } = &mut self.owner else {
            return self.cx.error(at, message!("java-misplaced", word = "yield"));
        };
        let mut value = self.cx.value(value, *wanted)?;
        let target = self.cx.frame.label();
        let code = code![std::mem::take(&mut value.code), Step::exit_with_value(target)];
        if value.of.primitive().is_none() {
            value.constant = None;
        }
        yields.push((target, value));
        Ok(Flow::abrupt(code))
    }

    /// Compiles the cases. The code jumps to `end` after a case with an arrow, and if no case matches.
    fn cases(&mut self, Switch { on, cases }: &'a Switch, end: Label) -> Checked<CompiledCases> {
        // Linking a case takes a pass over the code before it, so the work grows with the square of their number.
        self.cx.inference.spend(cases.len() * cases.len() / 8);
        let on = self.cx.deciding_value(on, None)?;
        let at = on.at;
        let slot = self.cx.frame.slot();

        let erased = self.cx.symbols.erasure(&on.of);
        let enumeration = erased
            .class()
            .filter(|class| self.cx.symbols.class(*class).declaration.kind == ClassKind::Enum);
        let of = match self.cx.symbols.unboxed(&erased) {
            Some(primitive @ (Primitive::Byte | Primitive::Short | Primitive::Char | Primitive::Int)) => {
                Type::Primitive(primitive)
            }
            _ if enumeration.is_some() || erased == self.cx.symbols.string() => erased,
            _ => {
                return self
                    .cx
                    .error(at, message!("java-switch-type", found = self.cx.symbols.text(&on.of)));
            }
        };

        // Null throws, even if there is a `default` (JLS 14.11.3).
        let value = if of.is_reference() { self.cx.non_null(on) } else { self.cx.assign(on, &of)? };
        let mut code = value.then(Op::Store(slot));

        let targets: Vec<Label> = cases.iter().map(|_| self.cx.frame.label()).collect();
        let mut seen = Vec::new();
        for (case, target) in cases.iter().zip(&targets) {
            for label in &case.labels {
                let (test, constant) = self.label_test(label, &of)?;
                if seen.contains(&constant) {
                    return self.cx.error(label.at, message!("java-duplicate-case"));
                }
                seen.push(constant);
                code.push(code![
                    Op::Load(slot),
                    test,
                    Op::Binary(Operator::Equal),
                    Op::JumpIf(false, 1),
                    Step::exit(*target)
                ]);
            }
        }

        let default = cases.iter().position(|case| case.labels.is_empty());
        code.push(Step::exit(default.map_or(end, |index| targets[index])));

        let flow = self.case_bodies(code, cases, targets, end)?;
        let has_all_constants = enumeration.is_some_and(|class| self.constant_count(class) == seen.len());
        Ok(CompiledCases { flow, is_exhaustive: default.is_some() || has_all_constants })
    }

    /// Appends the body of each case to `code`, whose jumps to `targets` select one of them.
    fn case_bodies(&mut self, mut code: Code, cases: &'a [Case], targets: Vec<Label>, end: Label) -> Checked<Flow> {
        let mut completes = false;
        let first_local = self.cx.resolver.locals().len();
        for (case, target) in cases.iter().zip(targets) {
            code.link(target);
            let body = self.sequence(&case.body)?;
            code.push(body.code);
            if body.completes && !case.falls_through {
                code.push(Step::exit(end));
            }
            // If an earlier case completed, the whole `switch` still does, unless that case falls through into this
            // one.
            completes = body.completes || (completes && !case.falls_through);

            // A case's variables are in scope in later cases, which can be reached without the declarations (JLS 6.3).
            for local in &self.cx.resolver.locals()[first_local..] {
                self.cx.variables.leave_unset(local.variable);
            }
        }

        let mut unset = Code::default();
        for local in &self.cx.resolver.locals()[first_local..] {
            unset.push(Op::Unset(local.slot));
        }
        Ok(Flow { code: unset.then(code), completes })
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
    /// The code runs with the switch's value on the stack, and leaves two values that are equal if the label matches.
    fn label_test(&mut self, label: &'a Expression, of: &Type) -> Checked<(Code, Constant)> {
        // The label of an enum is the simple name of a constant.
        if of.is_reference() && *of != self.cx.symbols.string() {
            let ExpressionKind::Name(name) = &label.kind else {
                return self.cx.error(label.at, message!("java-enum-label"));
            };
            let field = VariableAccess::static_field(self.cx, label.at, of, name)?;
            return Ok((field.read(self.cx).code, Constant::Text(name.encode_utf16().collect())));
        }

        let value = self.cx.value(label, Some(of))?;
        let Typed { mut code, constant: Some(constant), .. } = self.cx.assigned(value, of)? else {
            return self.cx.error(label.at, message!("java-not-constant"));
        };
        // Strings match if their comparison gives 0.
        if of.is_reference() {
            code.push(code![Op::Native(Native::Compare), Op::Push(Value::Int(0))]);
        }
        Ok((code, constant))
    }
}
