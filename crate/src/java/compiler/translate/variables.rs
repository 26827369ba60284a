//! Reads and assigns local variables, fields and array elements.

use super::Translator;
use super::expressions::{Qualifier, Typed};
use super::operators::binary;
use crate::java::bytecode::{Op, Operator, Primitive, Value};
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Frame, Step, code};
use crate::java::compiler::resolver::{Binding, Local};
use crate::java::compiler::symbols::{FieldId, INT, Symbols, Type, VariableId};
use crate::java::compiler::{Checked, ReferenceKind, Role};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

/// A variable that an expression names, with the code of the object and the index that lead to it.
pub struct VariableAccess {
    at: Position,
    storage: Storage,
    of: Type,
}

enum Storage {
    Local(Local),
    /// A class's copy of a local variable.
    Captured(Code, Name, VariableId),
    /// After code that has no value.
    Static(Code, FieldId),
    Field(Box<Typed>, FieldId),
    Element(Box<[Typed; 2]>),
    Length(Box<Typed>),
}

impl VariableAccess {
    pub fn new<'a>(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Self> {
        let at = expression.at;
        Ok(match &expression.kind {
            Kind::Name(name) => match cx.resolver.variable(cx.symbols, at, name)? {
                Binding::Local(local) => Self { at, of: local.of.clone(), storage: Storage::Local(local) },
                Binding::Captured { path, of, variable } => Self {
                    at,
                    of,
                    storage: Storage::Captured(cx.frame.load(cx.symbols, &path), name.clone(), variable),
                },
                Binding::Field(instance, field) => Self::field(cx.symbols, at, field, Some(cx.instance(at, &instance))),
                Binding::Static(field) => Self::field(cx.symbols, at, field, None),
            },
            Kind::Field(of, name) => match cx.qualifier(of)? {
                Qualifier::Type(of) => Self::static_field(cx, at, &of, name)?,
                Qualifier::Value(array @ Typed { of: Type::Array(_), .. }) if &**name == "length" => {
                    Self { at, storage: Storage::Length(array.into()), of: INT }
                }
                Qualifier::Value(object) | Qualifier::Super(object) => {
                    Self::field(cx.symbols, at, cx.resolver.field(cx.symbols, at, &object.of, name)?, Some(object))
                }
            },
            Kind::Index(array, index) => {
                let array = cx.value(array, None)?;
                let Type::Array(element) = &array.of else { return cx.error(at, message!("java-not-an-array")) };
                let of = cx.symbols.readable(element);
                let index = cx.value(index, Some(&INT))?;
                let index = Typed { code: cx.assign(index.clone(), &INT)?, ..index };
                let array = Typed { code: cx.reference(array.clone()), ..array };
                Self { at, storage: Storage::Element([array, index].into()), of }
            }
            _ => return cx.error(at, message!("java-not-a-variable")),
        })
    }

    pub fn static_field(cx: &Translator<'_, '_>, at: Position, of: &Type, name: &Name) -> Checked<Self> {
        Ok(Self::field(cx.symbols, at, cx.resolver.static_field(cx.symbols, at, of, name)?, None))
    }

    fn field(symbols: &Symbols<'_>, at: Position, id: FieldId, object: Option<Typed>) -> Self {
        let field = symbols.field(id);
        let (of, storage) = match object {
            Some(object) if !field.is_static() => {
                (symbols.member_type(&field.declared, field.owner, &object.of), Storage::Field(object.into(), id))
            }
            // An object before a static field is evaluated, and may be null (JLS 15.11.1).
            _ => (field.declared.clone(), Storage::Static(code![object.map(|object| object.code.then(Op::Pop))], id)),
        };
        Self { at, storage, of }
    }

    fn holder(&self) -> Option<Holder> {
        match self.storage {
            Storage::Local(Local { variable, .. }) | Storage::Captured(_, _, variable) => {
                Some(Holder::Variable(variable))
            }
            Storage::Static(_, id) | Storage::Field(_, id) => Some(Holder::Field(id)),
            Storage::Element(_) | Storage::Length(_) => None,
        }
    }

    fn refer(&self, cx: &mut Translator<'_, '_>, kind: ReferenceKind) {
        if let Storage::Static(_, id) | Storage::Field(_, id) = self.storage
            && let Some(declaration) = cx.symbols.field(id).declaration
        {
            cx.refer(self.at, kind, cx.symbols.field(id).owner, &declaration.name, declaration.at);
        }
    }

    pub fn read(self, cx: &mut Translator<'_, '_>) -> Typed {
        self.refer(cx, ReferenceKind::Read);
        if let Some(holder) = self.holder() {
            let is_immutable = cx.is_immutable(&self.of);
            cx.findings.flow.read(holder, is_immutable);
        }
        let Self { at, storage, of } = self;
        let (code, described, constant, declared) = match storage {
            Storage::Local(Local { name, slot, variable, is_captured, .. }) => {
                let check =
                    (cx.variables.starts_unset(variable) && !is_captured).then(|| Step::Use(slot, at, name.clone()));
                if is_captured {
                    cx.variables.capture(variable, cx.resolver.place(), at, name.clone());
                }
                (code![check, Op::Load(slot)], Some(name.to_string()), cx.variables.constant(variable), None)
            }
            Storage::Captured(code, name, variable) => {
                cx.variables.capture(variable, cx.resolver.place(), at, name.clone());
                (code, Some(format!("this.val${name}")), cx.variables.constant(variable), None)
            }
            Storage::Static(before, id) => {
                // Reading a constant does not initialize its class (JLS 12.4.1).
                if let Some(constant) = cx.constant_of(id).filter(|_| before.len() == 0) {
                    return cx.constant(at, constant);
                }
                let field = cx.symbols.field(id);
                let (owner, described) =
                    (field.owner, format!("{}.{}", cx.symbols.class(field.owner).name, field.name));
                let get = cx.constant_of(id).map(|constant| cx.constant(at, constant).code);
                let get =
                    get.unwrap_or_else(|| code![cx.initialize(owner), Op::GetStatic(cx.emitter.static_field(id))]);
                (before.then(get), Some(described), None, None)
            }
            Storage::Field(object, id) => {
                let name = cx.symbols.field(id).name.clone();
                let declared = cx.symbols.field(id).declared.clone();
                let constant = cx
                    .constant_of(id)
                    .filter(|_| object.described.as_deref() == Some("\"this\""));
                let message = cx
                    .frame
                    .because_null(&object.described, || format!("read field \"{name}\""));
                let described = path_text(&object).map(|outer| format!("{outer}.{name}"));
                (
                    code![cx.reference(*object), message, Op::GetField(cx.symbols.slot(id))],
                    described,
                    constant,
                    Some(declared),
                )
            }
            Storage::Element(parts) => {
                let [array, index] = *parts;
                let message = element_message(cx, &array, "load from");
                let position = match index.constant {
                    Some(Constant::Number(_, Value::Int(number))) => Some(number.to_string()),
                    _ => path_text(&index),
                };
                let described =
                    path_text(&array).map(|array| format!("{array}[{}]", position.as_deref().unwrap_or("...")));
                (code![array.code, index.code, message, Op::GetElement], described, None, None)
            }
            Storage::Length(array) => {
                let message = cx
                    .frame
                    .because_null(&array.described, || "read the array length".into());
                (code![cx.reference(*array), message, Op::ArrayLength], None, None, None)
            }
        };
        let typed = Typed {
            erased: declared,
            described: described.map(|name| format!("\"{name}\"")),
            ..Typed::new(at, code, cx.symbols.readable(&of))
        };
        constant.map_or(typed, |constant| cx.constant(at, constant))
    }

    /// With `yields_old` it has a value: the old one or the new one.
    pub fn assignment<'a>(
        cx: &mut Translator<'_, 'a>,
        operator: Option<Operator>,
        target: &'a Expression,
        value: &'a Expression,
        yields_old: Option<bool>,
    ) -> Checked<Typed> {
        let role = if operator.is_some() { Role::Updated } else { Role::Assigned };
        let mark = cx.findings.flow.mark();
        let mut found = Self::new(cx, target).map_err(|error| cx.as_peer(error, target, value, role))?;
        found.refer(cx, ReferenceKind::Write);
        let at = found.at;
        let of = found.of.clone();
        let holder = found.holder();
        let object = cx.findings.flow.merge(mark);
        let mark = cx.findings.flow.mark();
        let (before, address, store) = found.address(cx, operator.is_some())?;
        let result = yields_old.map(|_| cx.frame.slot());
        let keep = |is_old: bool| {
            result
                .filter(|_| yields_old == Some(is_old))
                .map(|slot| code![Op::Duplicate, Op::Store(slot)])
        };
        let value = match operator {
            None => cx.expression_as(value, &of)?,
            Some(operator) => {
                let mut old = found.read(cx);
                let operand = cx.value(value, None)?;
                old.code.push(keep(true));
                let new = binary(cx, at, operator, old, operand)?;
                // `b += 1` is `b = (byte) (b + 1)`, with the variable's object and index evaluated once (JLS 15.26.2).
                let narrow = cx
                    .symbols
                    .unboxed(&of)
                    .filter(|_| !new.of.is_reference())
                    .map_or_else(|| of.clone(), Type::Primitive);
                let new = cx.cast(new, &narrow)?;
                cx.assign(new, &of)?
            }
        };
        let assigned = cx.findings.flow.merge(mark);
        match holder {
            Some(holder) => cx.findings.flow.assign(holder, assigned),
            None => cx.findings.flow.store(object, assigned),
        }
        Ok(Typed::new(
            at,
            code![before, address, value, keep(false), store, result.map(Op::Load)],
            cx.symbols.readable(&of),
        ))
    }

    /// The code that runs once, that which stands before the value, and the store. `is_read` keeps it readable.
    fn address(&mut self, cx: &mut Translator<'_, '_>, is_read: bool) -> Checked<(Code, Code, Code)> {
        let at = self.at;
        let mut before = Code::default();
        let mut once = |frame: &mut Frame, code: &mut Code| {
            if is_read {
                let slot = frame.slot();
                before.push(code![std::mem::replace(code, Op::Load(slot).into()), Op::Store(slot)]);
            }
            code.clone()
        };
        let (address, store) = match &mut self.storage {
            Storage::Local(Local { name, is_captured: true, .. }) | Storage::Captured(_, name, _) => {
                return cx.error(at, message!("java-not-effectively-final", name = &**name));
            }
            Storage::Local(Local { name, slot, variable, .. }) => {
                if !cx.variables.assign(*variable, is_read) {
                    return cx.error(at, message!("java-final", name = &**name));
                }
                (Code::default(), Op::Store(*slot).into())
            }
            Storage::Static(code, id) => {
                assign_field(cx, at, *id)?;
                let store =
                    code![cx.initialize(cx.symbols.field(*id).owner), Op::PutStatic(cx.emitter.static_field(*id))];
                (std::mem::take(code), store)
            }
            Storage::Field(object, id) => {
                assign_field(cx, at, *id)?;
                object.code = cx.reference(Typed::clone(object));
                let message = cx
                    .frame
                    .because_null(&object.described, || format!("assign field \"{}\"", cx.symbols.field(*id).name));
                (once(&mut cx.frame, &mut object.code), code![message, Op::PutField(cx.symbols.slot(*id))])
            }
            Storage::Element(parts) => {
                let [array, index] = &mut **parts;
                (
                    code![once(&mut cx.frame, &mut array.code), once(&mut cx.frame, &mut index.code)],
                    code![element_message(cx, array, "store to"), Op::PutElement],
                )
            }
            Storage::Length(_) => return cx.error(at, message!("java-final", name = "length")),
        };
        Ok((before, address, store))
    }
}

fn assign_field(cx: &mut Translator<'_, '_>, at: Position, id: FieldId) -> Checked<()> {
    match cx.variables.assign_field(cx.symbols, id, cx.initializes) {
        true => Ok(()),
        false => cx.error(at, message!("java-final", name = &*cx.symbols.field(id).name)),
    }
}

fn element_message(cx: &Translator<'_, '_>, array: &Typed, action: &str) -> Option<Step> {
    cx.frame.because_null(&array.described, || match array.of.parts() {
        [Type::Primitive(Primitive::Byte | Primitive::Boolean)] => format!("{action} byte/boolean array"),
        [element @ Type::Primitive(_)] => format!("{action} {} array", cx.symbols.text(element)),
        _ => format!("{action} object array"),
    })
}

/// What the JVM calls a value within the description of another.
fn path_text(value: &Typed) -> Option<String> {
    Some(
        value
            .described
            .as_ref()?
            .trim_start_matches("the return value of ")
            .trim_matches('"')
            .to_string(),
    )
}
