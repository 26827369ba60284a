//! Compiles calls of methods and constructors.
//!
//! A call is begun, which selects its method, and completed once the type that is wanted of it is known. In between,
//! a generic call is an argument of the call around it, and its lambdas wait for the types of their parameters.

use super::code::{Code, code};
use super::expressions::Typed;
use super::lambdas::{Functional, is_functional};
use super::overloads::{Candidates, Selected, parameter_at};
use super::symbols::{ClassId, MethodId, Place};
use super::types::Type;
use super::variables::Qualifier;
use super::{Checked, Compiler};
use crate::java::bytecode::{Native, Op, Value};
use crate::java::completion::CURSOR;
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// Each generic call can double the size of a type.
const TYPE_PARTS_MAX: usize = 200;

pub enum Argument<'a> {
    Typed(Typed),
    /// A `switch` or conditional with numbers in its branches, which a parameter converts separately.
    Choice(Typed, &'a Expression),
    Function(Functional<'a>),
    Call(Box<Call<'a>>),
}

impl Argument<'_> {
    pub fn known_type(&self) -> Option<&Type> {
        match self {
            Argument::Typed(typed) | Argument::Choice(typed, _) => Some(&typed.of),
            Argument::Function(_) => None,
            Argument::Call(call) => Some(&call.result),
        }
    }
}

pub struct Call<'a> {
    at: Position,
    callee: Callee<'a>,
    selected: Selected,
    arguments: Vec<Argument<'a>>,
    pub result: Type,
}

enum Callee<'a> {
    /// The code before and after the arguments, and the type through which it is called.
    Method(Code, Code, Type),
    /// With the explicit enclosing instance.
    Constructor(Option<&'a Creation>, Option<Box<Typed>>),
}

impl<'a> Compiler<'a> {
    fn arguments(&mut self, expressions: &'a [Expression]) -> Checked<Vec<Argument<'a>>> {
        let argument = |expression: &'a Expression| match expression.kind {
            _ if is_functional(expression) => self.begin_functional(expression).map(Argument::Function),
            Kind::Call { .. } | Kind::New(_) => match self.nested(expression.at, |this| this.begin_call(expression))? {
                call if call.result.has_unknowns() => Ok(Argument::Call(call.into())),
                call if call.result == Type::Void => self.error(call.at, message!("java-void-value")),
                call => self.complete(call, None).map(Argument::Typed),
            },
            _ => self.value(expression, None).map(|typed| {
                match typed.branches.iter().any(|of| *of != typed.of && self.symbols.unboxed(of).is_some()) {
                    true => Argument::Choice(typed, expression),
                    false => Argument::Typed(typed),
                }
            }),
        };
        expressions.iter().map(argument).collect()
    }

    pub(super) fn begin_call(&mut self, expression: &'a Expression) -> Checked<Call<'a>> {
        let at = expression.at;
        match &expression.kind {
            Kind::Call { name, .. } if matches!(&**name, "this" | "super") => {
                self.error(at, message!("java-misplaced", word = format!("{name}(…)")))
            }
            Kind::Call { receiver, name, .. } if &**name == CURSOR && self.completions.is_some() => {
                let receiver = receiver.as_ref().map(|receiver| self.qualifier(receiver)).transpose()?;
                self.completions = Some(self.names_at_cursor(receiver));
                self.error(at, message!("java-not-a-value"))
            }
            Kind::Call { receiver, type_arguments, name, arguments } => {
                let receiver = match receiver {
                    Some(receiver) => self.qualifier(receiver)?,
                    None => self.implicit_receiver(at, name)?,
                };
                let (type_arguments, arguments) =
                    (self.symbols.resolve_all(type_arguments, &self.scope.place)?, self.arguments(arguments)?);
                self.begin_method(at, receiver, name, type_arguments, arguments)
            }
            Kind::New(creation) => self.begin_creation(at, creation),
            _ => self.error(at, message!("java-not-a-value")),
        }
    }

    /// The innermost class that has a method of this name.
    fn implicit_receiver(&mut self, at: Position, name: &Name) -> Checked<Qualifier> {
        let (symbols, place) = (&self.symbols, &self.scope.place);
        let has = |class: ClassId, accepts: &dyn Fn(Access, ClassId) -> bool| {
            !symbols.find_methods(&Type::raw(class), name, accepts).is_empty()
        };
        let mut enclosing = self.scope.enclosing(symbols).into_iter();
        match enclosing.find(|(class, _)| {
            has(*class, &|access, owner| {
                !self.scope.has_lines && access > Access::Private || symbols.is_inherited(access, owner, *class)
            })
        }) {
            Some((class, Some(code))) => Ok(Qualifier::Value(Typed::new(at, code, symbols.own_type(class)))),
            Some((class, None)) => Ok(Qualifier::Type(symbols.own_type(class))),
            None => match symbols
                .static_imports(name, place)
                .into_iter()
                .find(|class| has(*class, &|access, _| access == Access::Public))
            {
                Some(class) => Ok(Qualifier::Type(Type::raw(class))),
                None => {
                    let own = place.class.map_or_else(|| symbols.object(), Type::raw);
                    self.error(
                        at,
                        symbols
                            .missing_library(name, place)
                            .unwrap_or_else(|| symbols.unknown_member(&own, name, place)),
                    )
                }
            },
        }
    }

    /// The members that Java implies may use the library's own.
    pub(super) fn accessible_methods(&self, of: &Type, name: &str) -> Vec<MethodId> {
        let (symbols, scope) = (&self.symbols, &self.scope);
        symbols.find_methods(of, name, &|access, owner| {
            let is_member = access > Access::Private || symbols.is_library_class(owner) || of.class() == Some(owner);
            (!scope.has_lines && access > Access::Private)
                || (is_member && symbols.is_accessible(access, owner, &scope.place))
        })
    }

    fn candidates(&self, at: Position, receiver: &Type, name: &Name, type_arguments: Vec<Type>) -> Checked<Candidates> {
        let methods = self.accessible_methods(receiver, name);
        if methods.is_empty() {
            let shown = if &**name == CONSTRUCTOR {
                format!("new {}", self.symbols.text(&self.symbols.erasure(receiver))).into()
            } else {
                name.clone()
            };
            return self.error(at, self.symbols.unknown_member(receiver, &shown, &self.scope.place));
        }
        Ok(Candidates { methods, receiver: receiver.clone(), type_arguments })
    }

    pub(super) fn begin_method(
        &mut self,
        at: Position,
        receiver: Qualifier,
        name: &Name,
        type_arguments: Vec<Type>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        let (of, is_virtual) = match &receiver {
            Qualifier::Type(of) => (of.clone(), true),
            Qualifier::Value(typed) => (typed.of.clone(), true),
            Qualifier::Super(typed) => (typed.of.clone(), false),
        };
        let is_array_clone = matches!(of, Type::Array(_)) && &**name == "clone" && arguments.is_empty();
        let candidates =
            self.candidates(at, &of, &if is_array_clone { "hashCode".into() } else { name.clone() }, type_arguments)?;
        let selected = self.select(at, &candidates, &mut arguments)?;
        let method = &self.symbols.methods[selected.method];
        let (is_static, mut result) = (method.is_static(), selected.signature.result.clone());
        let (before, after) = match receiver {
            _ if method.is_abstract() && !is_virtual => {
                return self.error(at, message!("java-abstract", name = &**name));
            }
            Qualifier::Type(_) if !is_static => return self.error(at, message!("java-needs-instance", name = &**name)),
            Qualifier::Type(_) => (Code::default(), self.invoke(selected.method, false)?),
            Qualifier::Value(array) if is_array_clone => {
                result = of.clone();
                (self.reference(array), Op::Native(Native::Copy).into())
            }
            Qualifier::Value(object) | Qualifier::Super(object) => {
                let message = self.null_message(&object, selected.method).filter(|_| !is_static);
                (
                    code![self.reference(object), is_static.then_some(Op::Pop)],
                    code![message, self.invoke(selected.method, is_virtual)?],
                )
            }
        };
        Ok(Call { at, callee: Callee::Method(before, after, of), selected, arguments, result })
    }

    fn begin_creation(&mut self, at: Position, creation: &'a Creation) -> Checked<Call<'a>> {
        let outer = creation.outer.as_ref().map(|outer| self.value(outer, None)).transpose()?;
        let class = outer.as_ref().and_then(|outer| outer.of.class());
        let place = Place { class: class.or(self.scope.place.class), ..self.scope.place.clone() };
        let of = self.symbols.resolve(&creation.class, &place)?;
        let is_diamond =
            matches!(&creation.class, TypeName::Named { arguments: Some(arguments), .. } if arguments.is_empty());
        let arguments = self.arguments(&creation.arguments)?;
        self.begin_constructor(at, of, is_diamond, Some(creation), outer, arguments)
    }

    pub(super) fn begin_constructor(
        &mut self,
        at: Position,
        mut of: Type,
        is_diamond: bool,
        creation: Option<&'a Creation>,
        outer: Option<Typed>,
        mut arguments: Vec<Argument<'a>>,
    ) -> Checked<Call<'a>> {
        if of == self.symbols.string() {
            let outer = std::mem::replace(&mut self.scope.has_lines, false);
            let call = self.begin_method(at, Qualifier::Type(of), &"create".into(), Vec::new(), arguments);
            self.scope.has_lines = outer;
            return call;
        }
        let (has_body, is_constant) =
            creation.map_or((false, false), |creation| (creation.body.is_some(), creation.constant.is_some()));
        let can_create = |id: &ClassId| {
            let (class, declaration) = (&self.symbols.classes[*id], self.symbols.classes[*id].declaration);
            (declaration.kind == ClassKind::Enum) == is_constant
                && if has_body { !declaration.modifiers.is_final } else { !class.is_abstract() }
        };
        let Some(id) = of.class().filter(can_create) else {
            return self.error(at, message!("java-abstract", name = self.symbols.text(&of)));
        };
        let class = &self.symbols.classes[id];
        if is_diamond {
            of = Type::Class(
                id,
                self.inference.unknowns_for(&self.symbols, &class.type_parameters, &Type::clone).into(),
            );
        }
        let constructed = if class.is_interface() { self.symbols.object() } else { of.clone() };
        let selected =
            self.select(at, &self.candidates(at, &constructed, &CONSTRUCTOR.into(), Vec::new())?, &mut arguments)?;
        Ok(Call { at, callee: Callee::Constructor(creation, outer.map(Box::new)), selected, arguments, result: of })
    }

    /// `this(…)` or `super(…)`.
    pub(super) fn delegate(&mut self, at: Position, to: Type, arguments: &'a [Expression]) -> Checked<Code> {
        let mut arguments = self.arguments(arguments)?;
        let selected = self.select(at, &self.candidates(at, &to, &CONSTRUCTOR.into(), Vec::new())?, &mut arguments)?;
        let callee = Callee::Method(Op::Load(0).into(), self.invoke(selected.method, false)?, to);
        Ok(self.complete(Call { at, callee, selected, arguments, result: Type::Void }, None)?.code)
    }

    /// If `wanted` cannot be met it is ignored here, and the caller's conversion reports it.
    pub(super) fn complete(&mut self, mut call: Call<'a>, wanted: Option<&Type>) -> Checked<Typed> {
        let is_guess = wanted.is_none() && call.result.has_unknowns();
        let wanted = wanted.filter(|_| call.result.has_unknowns());
        if let Some(wanted) = wanted.filter(|wanted| wanted.is_reference()) {
            self.inference.try_subtype(&self.symbols, &call.result, wanted);
        }
        self.compile_functions(&mut call)?;
        let typed = self.finish_call(call, wanted)?;
        // In a branch of an argument, other type arguments may yet be wanted.
        Ok(Typed { branches: Vec::from_iter(is_guess.then(|| self.symbols.erasure(&typed.of))), ..typed })
    }

    /// First those whose parameter types are known, since their results may say more about the others'.
    fn compile_functions(&mut self, Call { selected, arguments, .. }: &mut Call<'a>) -> Checked<()> {
        for may_guess in [false, true] {
            for (index, argument) in arguments.iter_mut().enumerate() {
                let parameter = parameter_at(&selected.signature, index, selected.is_spread);
                match argument {
                    Argument::Call(inner) if !may_guess => self.compile_functions(inner)?,
                    Argument::Function(function) if may_guess || self.has_parameter_types(function, parameter) => {
                        *argument = Argument::Typed(self.function_object(function, parameter)?);
                    }
                    _ => {}
                }
            }
        }
        Ok(())
    }

    fn finish_call(
        &mut self,
        Call { at, callee, selected, arguments, result }: Call<'a>,
        wanted: Option<&Type>,
    ) -> Checked<Typed> {
        if let Some(primitive) = wanted.filter(|wanted| !wanted.is_reference() && self.inference.is_open(&result)) {
            self.inference.try_subtype(&self.symbols, &result, &self.symbols.boxed(primitive));
        }
        let Selected { method, mut signature, is_spread } = selected;
        signature.throws.retain(|thrown| !self.inference.is_bounded_only_above(thrown));
        let signature = signature.map(&mut |of| self.inference.resolve(&self.symbols, of));
        let (result, mut parts) = (self.inference.resolve(&self.symbols, &result), 0);
        let is_too_large = result.contains(&mut |_| {
            parts += 1;
            parts > TYPE_PARTS_MAX
        });
        if is_too_large {
            return self.error(at, message!("java-too-complex"));
        }
        let mut values = Vec::new();
        for (index, argument) in arguments.into_iter().enumerate() {
            let parameter = parameter_at(&signature, index, is_spread);
            let typed = match argument {
                Argument::Choice(_, choice) => self.value(choice, Some(parameter))?,
                Argument::Typed(typed) => typed,
                Argument::Call(inner) => self.finish_call(*inner, Some(parameter))?,
                Argument::Function(function) => self.function_object(&function, parameter)?,
            };
            values.push(self.pass(typed, parameter)?);
        }
        if is_spread {
            let (rest, element) =
                (values.split_off(signature.parameters.len() - 1), parameter_at(&signature, usize::MAX, true));
            values.push(self.array_of(element, rest));
        }
        self.add_thrown(at, &signature.throws);
        let values = values.into_iter().fold(Code::default(), Code::then);
        let declared = &self.symbols.methods[method];
        match callee {
            Callee::Method(before, after, receiver) => Ok(Typed {
                erased: Some(declared.signature.result.clone()).filter(Type::is_reference),
                is_poly: declared.type_parameters.contains(&declared.signature.result),
                described: self
                    .scope
                    .has_lines
                    .then(|| format!("the return value of {}", self.jvm_method_text(&receiver, method))),
                ..Typed::new(at, code![before, values, after], self.symbols.readable(&result))
            }),
            Callee::Constructor(creation, outer) => {
                let call = code![values, self.invoke(method, false)?];
                self.construct(at, result, creation, outer.map(|outer| *outer), call)
            }
        }
    }

    fn construct(
        &mut self,
        at: Position,
        mut of: Type,
        creation: Option<&'a Creation>,
        outer: Option<Typed>,
        call: Code,
    ) -> Checked<Typed> {
        let anonymous = creation
            .and_then(|creation| creation.body.as_ref())
            .map(|body| self.declare_class(body, Some(of.clone())))
            .transpose()?;
        of = anonymous.map_or(of, Type::raw);
        let mut code = self.allocate(at, of.class().unwrap_or(self.symbols.known.object), outer)?;
        // `Enum` has them in its first two fields.
        if let Some((name, ordinal)) = creation.and_then(|creation| creation.constant.as_ref()) {
            let name = Op::String(self.output.string(&name.encode_utf16().collect::<Vec<_>>()));
            code.push(code![
                Op::Duplicate,
                name,
                Op::PutField(0),
                Op::Duplicate,
                Op::Push(Value::Int(*ordinal)),
                Op::PutField(1)
            ]);
        }
        let fields = anonymous.and_then(|class| self.initialize_fields(class, Op::Duplicate));
        Ok(Typed::new(at, code![code, Op::Duplicate, call, Op::Pop, fields], of))
    }
}
