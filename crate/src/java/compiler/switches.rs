//! Compiles `switch` statements and expressions, as a comparison with each label in turn.

use super::code::{Code, Exit, Step, code};
use super::expressions::Typed;
use super::scope::Target;
use super::statements::Flow;
use super::types::Type;
use super::{Checked, Compiler};
use crate::java::bytecode::{Native, Op, Operator, Primitive, Value};
use crate::java::syntax::tree::*;
use crate::message::message;

fn exit(target: usize) -> Step {
    Step::Exit(Exit { target, has_value: false })
}

impl<'a> Compiler<'a> {
    pub(super) fn switch_statement(&mut self, switch: &'a Switch) -> Checked<Flow> {
        let end = self.new_target();
        self.scope.targets.push(Target::Switch(end));
        let (Flow { mut code, completes }, _) = self.scoped(|this| this.cases(switch, end))?;
        self.scope.targets.pop();
        Ok(Flow { completes: code.link(end, code.len()) || completes, code })
    }

    pub(super) fn switch_expression(
        &mut self,
        at: Position,
        switch: &'a Switch,
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        let unmatched = self.new_target();
        self.scope.targets.push(Target::SwitchExpression { wanted: wanted.cloned(), yields: Vec::new() });
        let (Flow { mut code, completes }, is_exhaustive) = self.scoped(|this| this.cases(switch, unmatched))?;
        let Some(Target::SwitchExpression { yields, .. }) =
            self.scope.targets.pop().filter(|_| is_exhaustive && !completes)
        else {
            return self.error(at, message!("java-switch-without-value"));
        };
        // Every constant of the enum has a case, so this is never reached.
        code.link(unmatched, code.len());
        code.push(code![Op::Push(Value::Null), Op::Throw]);
        let (values, end): (Vec<&Typed>, _) = (yields.iter().map(|(_, value)| value).collect(), self.new_target());
        let Some(of) = wanted.cloned().or_else(|| self.joined_type(&values)) else {
            return self.error(at, message!("java-switch-without-value"));
        };
        let branches = values.into_iter().flat_map(Typed::alternatives).collect();
        for (target, value) in yields {
            code.link(target, code.len());
            code.push(code![self.assign(value, &of)?, exit(end)]);
        }
        code.link(end, code.len());
        Ok(Typed { branches, ..Typed::new(at, code, of) })
    }

    pub(super) fn yield_value(&mut self, at: Position, value: &'a Expression) -> Checked<Flow> {
        let found = self.scope.targets.iter().enumerate().rev().find_map(|(index, target)| match target {
            Target::SwitchExpression { wanted, .. } => Some((index, wanted.clone())),
            _ => None,
        });
        let Some((index, wanted)) = found else { return self.error(at, message!("java-misplaced", word = "yield")) };
        let (mut value, target) = (self.value(value, wanted.as_ref())?, self.new_target());
        let code = code![std::mem::take(&mut value.code), Step::Exit(Exit { target, has_value: true })];
        if let Target::SwitchExpression { yields, .. } = &mut self.scope.targets[index] {
            yields.push((
                target,
                Typed { constant: value.constant.clone().filter(|_| value.of.primitive().is_some()), ..value },
            ));
        }
        Ok(Flow::abrupt(code))
    }

    /// Jumps to `end` after a case with an arrow, and if no case matches. Also returns whether one always does.
    fn cases(&mut self, Switch { on, cases }: &'a Switch, end: usize) -> Checked<(Flow, bool)> {
        // Each case is linked in a pass over the code before it.
        self.inference.spend(cases.len() * cases.len() / 8);
        let on = self.value(on, None)?;
        let (at, slot, erased) = (on.at, self.scope.slot(), self.symbols.erasure(&on.of));
        let enumeration =
            erased.class().filter(|class| self.symbols.classes[*class].declaration.kind == ClassKind::Enum);
        let of = match self.symbols.unboxed(&erased) {
            Some(primitive @ (Primitive::Byte | Primitive::Short | Primitive::Char | Primitive::Int)) => {
                Type::Primitive(primitive)
            }
            _ if enumeration.is_some() || erased == self.symbols.string() => erased,
            _ => return self.error(at, message!("java-switch-type", found = self.symbols.text(&on.of))),
        };
        let mut code = if of.is_reference() { self.non_null(on) } else { self.assign(on, &of)? }.then(Op::Store(slot));
        let (targets, mut seen): (Vec<usize>, _) = (cases.iter().map(|_| self.new_target()).collect(), Vec::new());
        for (case, target) in cases.iter().zip(&targets) {
            for label in &case.labels {
                let (test, constant) = self.label_test(label, &of)?;
                if seen.contains(&constant) {
                    return self.error(label.at, message!("java-duplicate-case"));
                }
                seen.push(constant);
                code.push(code![
                    Op::Load(slot),
                    test,
                    Op::Binary(Operator::Equal),
                    Op::JumpIf(false, 1),
                    exit(*target)
                ]);
            }
        }
        let default = cases.iter().position(|case| case.labels.is_empty());
        code.push(exit(default.map_or(end, |index| targets[index])));
        let (mut completes, outer) = (false, self.scope.locals.len());
        for (case, target) in cases.iter().zip(targets) {
            code.link(target, code.len());
            let body = self.sequence(&case.body)?;
            code.push(code![body.code, (body.completes && !case.falls_through).then(|| exit(end))]);
            completes = body.completes || (completes && !case.falls_through);
            // A later case can be reached without their declarations.
            self.scope.locals[outer..].iter().for_each(|local| self.variables[local.variable].starts_unset = true);
        }
        let code = self.scope.locals[outer..]
            .iter()
            .map(|local| Op::Unset(local.slot))
            .fold(Code::default(), Code::then)
            .then(code);
        let is_constant =
            |field: &&usize| self.symbols.fields[**field].declaration.is_some_and(|field| field.modifiers.is_implied);
        let has_all = enumeration
            .is_some_and(|class| self.symbols.classes[class].fields.iter().filter(is_constant).count() == seen.len());
        Ok((Flow { code, completes }, default.is_some() || has_all))
    }

    /// After the value, it leaves two things that are equal if the label matches.
    fn label_test(&mut self, label: &'a Expression, of: &Type) -> Checked<(Code, Constant)> {
        if of.is_reference() && *of != self.symbols.string() {
            let ExpressionKind::Name(name) = &label.kind else {
                return self.error(label.at, message!("java-enum-label"));
            };
            let field = self.field_of_type(label.at, of, name)?;
            return Ok((self.read(field).code, Constant::Text(name.encode_utf16().collect())));
        }
        let value = self.value(label, Some(of))?;
        let Typed { code, constant: Some(constant), .. } = self.assigned(value, of)? else {
            return self.error(label.at, message!("java-not-constant"));
        };
        Ok((
            code.then(of.is_reference().then(|| code![Op::Native(Native::Compare), Op::Push(Value::Int(0))])),
            constant,
        ))
    }
}
