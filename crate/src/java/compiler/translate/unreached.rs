//! Finds the remaining unresolved names of a function after its compilation has stopped at the first one.
//!
//! All of them can then be reported at once. This walk knows no types or scopes. So it ignores any name that the
//! function declares anywhere, and it skips the bodies of classes.

use super::Translator;
use crate::java::compiler::{Error, Role};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

/// The most distinct names that are examined in one function.
const NAMES_MAX: usize = 200;

#[derive(Default)]
struct Names<'a> {
    declared: Vec<&'a Name>,
    /// The first use of each name.
    used: Vec<UsedName<'a>>,
}

struct UsedName<'a> {
    at: Position,
    name: &'a Name,
    how: Use,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Use {
    Variable,
    Call,
    /// A call that is a whole statement, so that its result is not used.
    Statement,
}

/// Reports the unresolved names in `body` besides that of the error `first`, and returns `first`.
pub(crate) fn report_others(cx: &mut Translator<'_, '_>, body: &[Statement], first: Error) -> Error {
    let Some(reported) = &first.unresolved else { return first };
    let mut names = Names::default();
    names.statements(body);

    for UsedName { at, name, how } in names.used {
        let is_declared_variable = how == Use::Variable && names.declared.contains(&name);
        if **name == reported.name || is_declared_variable {
            continue;
        }

        let error = match how {
            // The name is that of a type.
            Use::Variable if cx.symbols.find_simple(name, cx.resolver.place()).is_some() => None,
            Use::Variable => cx.resolver.variable(cx.symbols, at, name).err(),
            Use::Call | Use::Statement => cx.resolver.implicit_receiver(cx.symbols, at, name).err(),
        };
        if let Some(mut error) = error
            && let Some(unresolved) = &mut error.unresolved
        {
            unresolved.role = if how == Use::Statement { Role::Statement } else { Role::Unreached };
            cx.findings.errors.push(error);
        }
    }
    first
}

impl<'a> Names<'a> {
    fn add(&mut self, at: Position, name: &'a Name, how: Use) {
        if self.used.len() < NAMES_MAX && self.used.iter().all(|used| used.name != name) {
            self.used.push(UsedName { at, name, how });
        }
    }

    fn statements(&mut self, all: &'a [Statement]) {
        all.iter().for_each(|statement| self.statement(statement));
    }

    fn expressions(&mut self, all: &'a [Expression]) {
        all.iter().for_each(|expression| self.expression(expression));
    }

    fn variables(&mut self, all: &'a [Variable]) {
        for Variable { name, value, .. } in all {
            self.declared.push(name);
            self.expressions(value.as_slice());
        }
    }

    fn switch(&mut self, Switch { selector, cases }: &'a Switch) {
        self.expression(selector);
        cases.iter().for_each(|case| self.statements(&case.body));
    }

    fn statement(&mut self, statement: &'a Statement) {
        use StatementKind::*;
        match &statement.kind {
            Block(all) => self.statements(all),
            Variables(all) => self.variables(all),
            Class(class) => self.declared.push(&class.name),
            Expression(expression) => {
                // Only a name's first use counts, so this takes precedence over the `Use::Call` of the walk below.
                if let Kind::Call { receiver: None, name, .. } = &expression.kind {
                    self.add(expression.at, name, Use::Statement);
                }
                self.expression(expression);
            }
            If { condition, then, otherwise } => {
                self.expression(condition);
                self.statement(then);
                if let Some(otherwise) = otherwise {
                    self.statement(otherwise);
                }
            }
            Loop { start, condition, steps, body, .. } => {
                self.statements(start);
                self.expressions(condition.as_slice());
                self.statements(steps);
                self.statement(body);
            }
            ForEach { variable, iterable, body } => {
                self.declared.push(&variable.name);
                self.expression(iterable);
                self.statement(body);
            }
            Switch(switch) => self.switch(switch),
            Labeled(_, body) => self.statement(body),
            Yield(value) | Return(Some(value)) | Throw(value) => self.expression(value),
            Try { resources, body, catches, finally } => {
                self.variables(resources);
                self.statement(body);
                for Catch { name, body, .. } in catches {
                    self.declared.push(name);
                    self.statement(body);
                }
                if let Some(finally) = finally {
                    self.statement(finally);
                }
            }
            Synchronized(lock, body) => {
                self.expression(lock);
                self.statement(body);
            }
            Assert(parts) => self.expressions(parts),
            Break(_) | Continue(_) | Return(None) => {}
        }
    }

    /// Walks what stands before a dot, unless the convention for names says that it names a class.
    fn qualifier(&mut self, expression: &'a Expression) {
        let is_class = |name: &Name| name.starts_with(char::is_uppercase);
        if expression.path().is_none_or(|path| !path.iter().any(is_class)) {
            self.expression(expression);
        }
    }

    fn expression(&mut self, Expression { at, kind }: &'a Expression) {
        match kind {
            Kind::Name(name) => self.add(*at, name, Use::Variable),
            Kind::Field(inner, _) | Kind::Reference(inner, _) => self.qualifier(inner),
            Kind::Call { receiver, name, arguments, .. } => {
                match receiver {
                    Some(receiver) => self.qualifier(receiver),
                    None => self.add(*at, name, Use::Call),
                }
                self.expressions(arguments);
            }
            Kind::Index(left, right)
            | Kind::Binary(_, left, right)
            | Kind::ShortCircuit { left, right, .. }
            | Kind::Assign { target: left, value: right, .. } => {
                self.expression(left);
                self.expression(right);
            }
            Kind::New(creation) => self.expressions(&creation.arguments),
            Kind::NewArray { lengths: all, .. } | Kind::Elements { items: all, .. } => self.expressions(all),
            Kind::Conditional(parts) => self.expressions(&**parts),
            Kind::Unary(_, inner) | Kind::Cast(_, inner) => self.expression(inner),
            Kind::InstanceOf(inner, _, name) => {
                self.declared.extend(name);
                self.expression(inner);
            }
            Kind::Lambda(lambda) => {
                self.variables(&lambda.parameters);
                match &lambda.body {
                    LambdaBody::Expression(body) => self.expression(body),
                    LambdaBody::Block { statements, .. } => self.statements(statements),
                }
            }
            Kind::Switch(switch) => self.switch(switch),
            Kind::Constant(_) | Kind::Null | Kind::This(_) | Kind::Super(_) | Kind::Type(_) | Kind::ClassLiteral(_) => {
            }
        }
    }
}
