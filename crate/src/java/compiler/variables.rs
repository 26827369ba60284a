//! Finds the variable that an expression names, and reads or assigns it.

use super::code::{Code, Step, code};
use super::expressions::Typed;
use super::scope::Local;
use super::symbols::FieldId;
use super::types::{INT, Type};
use super::{Checked, Compiler};
use crate::java::bytecode::{Op, Operator, Primitive, Value};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

pub struct Found {
    at: Position,
    storage: Storage,
    of: Type,
}

enum Storage {
    Local(Local),
    /// A class's copy of the local variable with this number.
    Captured(Code, Name, usize),
    /// After code that has no value.
    Static(Code, FieldId),
    Field(Box<Typed>, FieldId),
    Element(Box<[Typed; 2]>),
    Length(Box<Typed>),
}

/// What stands before a dot.
pub enum Qualifier {
    Type(Type),
    Value(Typed),
    /// The instance, as its supertype.
    Super(Typed),
}

impl<'a> Compiler<'a> {
    pub(super) fn qualifier(&mut self, expression: &'a Expression) -> Checked<Qualifier> {
        let (at, place) = (expression.at, self.scope.place.clone());
        if let Kind::Type(name) = &expression.kind {
            return self.symbols.resolve(name, &place).map(Qualifier::Type);
        }
        if let Kind::Super(class) = &expression.kind {
            let named = class.as_ref().map(|class| self.symbols.resolve(class, &place)).transpose()?;
            let interface =
                named.and_then(|named| named.class()).filter(|class| self.symbols.classes[*class].is_interface());
            let this = self.this(at, class.as_ref().filter(|_| interface.is_none()))?;
            let superclass = interface.or_else(|| self.symbols.classes[this.of.class()?].superclass());
            let Some(of) = superclass.and_then(|class| self.symbols.as_ancestor(&this.of, class)) else {
                return self.error(at, message!("java-not-a-value"));
            };
            return Ok(Qualifier::Super(Typed { of, ..this }));
        }
        if let Some(path) = expression.path()
            && self.named(at, &path[0])?.is_none()
        {
            if let Some(found) = self.symbols.find_type(&path, &place) {
                return Ok(Qualifier::Type(found));
            }
            let class = path.iter().position(|part| part.starts_with(char::is_uppercase)).map(|last| &path[..=last]);
            if let Some(class) = class.filter(|class| self.symbols.find_type(class, &place).is_none()) {
                return Err(self.symbols.unknown_class(at, class, &place));
            }
        }
        self.value(expression, None).map(Qualifier::Value)
    }

    pub(super) fn variable(&mut self, expression: &'a Expression) -> Checked<Found> {
        let at = expression.at;
        match &expression.kind {
            Kind::Name(name) => self.named(at, name)?.ok_or_else(|| {
                let known = self.scope.locals.iter().map(|local| &*local.name);
                let unknown = || message!("java-unknown-variable", name = &**name).suggesting(name, known);
                self.scope
                    .place
                    .error(at, self.symbols.missing_library(name, &self.scope.place).unwrap_or_else(unknown))
            }),
            Kind::Field(of, name) => match self.qualifier(of)? {
                Qualifier::Type(of) => self.field_of_type(at, &of, name),
                Qualifier::Value(array @ Typed { of: Type::Array(_), .. }) if &**name == "length" => {
                    Ok(Found { at, storage: Storage::Length(array.into()), of: INT })
                }
                Qualifier::Value(object) | Qualifier::Super(object) => {
                    self.field(at, self.accessible_field(at, &object.of, name)?, Some(object))
                }
            },
            Kind::Index(array, index) => {
                let array = self.value(array, None)?;
                let Type::Array(element) = &array.of else { return self.error(at, message!("java-not-an-array")) };
                let of = self.symbols.readable(element);
                let index = self.value(index, Some(&INT))?;
                let index = Typed { code: self.assign(index.clone(), &INT)?, ..index };
                Ok(Found {
                    at,
                    storage: Storage::Element([Typed { code: self.reference(array.clone()), ..array }, index].into()),
                    of,
                })
            }
            _ => self.error(at, message!("java-not-a-variable")),
        }
    }

    fn accessible_field(&self, at: Position, of: &Type, name: &Name) -> Checked<FieldId> {
        let (symbols, place) = (&self.symbols, &self.scope.place);
        let found = symbols.find_field(of, name, &|access, owner| symbols.is_accessible(access, owner, place));
        found.ok_or_else(|| place.error(at, symbols.unknown_member(of, name, place)))
    }

    pub(super) fn field_of_type(&mut self, at: Position, of: &Type, name: &Name) -> Checked<Found> {
        self.field(at, self.accessible_field(at, of, name)?, None)
    }

    fn field(&mut self, at: Position, id: FieldId, object: Option<Typed>) -> Checked<Found> {
        let field = &self.symbols.fields[id];
        let (of, storage) = match object {
            _ if field.is_static() => {
                (field.declared.clone(), Storage::Static(code![object.map(|object| object.code.then(Op::Pop))], id))
            }
            Some(object) => {
                (self.symbols.member_type(&field.declared, field.owner, &object.of), Storage::Field(object.into(), id))
            }
            None => return self.error(at, message!("java-needs-instance", name = &*field.name)),
        };
        Ok(Found { at, storage, of })
    }

    fn named(&mut self, at: Position, name: &Name) -> Checked<Option<Found>> {
        if let Some(local) = self.scope.local(name) {
            return Ok(Some(Found { at, of: local.of.clone(), storage: Storage::Local(local.clone()) }));
        }
        for (class, instance) in self.scope.enclosing(&self.symbols) {
            let (symbols, own) = (&self.symbols, self.symbols.own_type(class));
            if let Some(field) =
                symbols.find_field(&own, name, &|access, owner| symbols.is_inherited(access, owner, class))
            {
                let this = instance.filter(|_| !symbols.fields[field].is_static());
                return self
                    .field(
                        at,
                        field,
                        this.map(|code| Typed { described: Some("\"this\"".into()), ..Typed::new(at, code, own) }),
                    )
                    .map(Some);
            }
            let captured =
                symbols.classes[class].captures.iter().rev().find(|(field, _)| symbols.fields[*field].name == *name);
            if let Some((code, (field, variable))) = instance.zip(captured) {
                let storage = Storage::Captured(code.then(Op::GetField(symbols.slot(*field))), name.clone(), *variable);
                return Ok(Some(Found { at, storage, of: symbols.fields[*field].declared.clone() }));
            }
        }
        let mut imported = self.symbols.static_imports(name, &self.scope.place).into_iter();
        let field = imported.find_map(|class| self.accessible_field(at, &Type::raw(class), name).ok());
        field.map(|field| self.field(at, field, None)).transpose()
    }

    /// The value of a `final` field with a constant initializer.
    pub(super) fn constant_of(&mut self, id: FieldId) -> Option<Constant> {
        let field = &self.symbols.fields[id];
        let (owner, of, is_static) = (field.owner, field.declared.clone(), field.is_static());
        let value = field
            .declaration
            .filter(|field| field.modifiers.is_final)?
            .value
            .as_ref()
            .filter(|value| may_be_constant(value))?;
        if let Some(known) = self.constants.get(&id) {
            return known.clone();
        }
        self.constants.insert(id, None);
        let outer = std::mem::take(&mut self.scope);
        self.enter_class(owner, "", is_static);
        let constant = self
            .value(value, Some(&of))
            .and_then(|value| self.assigned(value, &of))
            .ok()
            .and_then(|value| value.constant);
        self.scope = outer;
        self.constants.insert(id, constant.clone());
        constant
    }

    pub(super) fn read(&mut self, Found { at, storage, of }: Found) -> Typed {
        let (code, described, constant, declared) = match storage {
            Storage::Local(Local { name, slot, variable, is_captured, .. }) => {
                let check =
                    (self.variables[variable].starts_unset && !is_captured).then(|| Step::Use(slot, at, name.clone()));
                (
                    code![check, Op::Load(slot)],
                    Some(name.to_string()),
                    self.use_variable(at, name, variable, is_captured),
                    None,
                )
            }
            Storage::Captured(code, name, variable) => {
                (code, Some(format!("this.val${name}")), self.use_variable(at, name, variable, true), None)
            }
            Storage::Static(before, id) => {
                if let Some(constant) = self.constant_of(id).filter(|_| before.len() == 0) {
                    return self.constant(at, constant);
                }
                let field = &self.symbols.fields[id];
                let (owner, described) =
                    (field.owner, format!("{}.{}", self.symbols.classes[field.owner].name, field.name));
                let get = self.constant_of(id).map(|constant| self.constant(at, constant).code);
                let get =
                    get.unwrap_or_else(|| code![self.initialize(owner), Op::GetStatic(self.output.static_field(id))]);
                (before.then(get), Some(described), None, None)
            }
            Storage::Field(object, id) => {
                let (name, declared) = (self.symbols.fields[id].name.clone(), self.symbols.fields[id].declared.clone());
                let constant = self.constant_of(id).filter(|_| object.described.as_deref() == Some("\"this\""));
                let message = self.because_null(&object, || format!("read field \"{name}\""));
                let described = path_text(&object).map(|outer| format!("{outer}.{name}"));
                (
                    code![self.reference(*object), message, Op::GetField(self.symbols.slot(id))],
                    described,
                    constant,
                    Some(declared),
                )
            }
            Storage::Element(parts) => {
                let [array, index] = *parts;
                let message = self.element_message(&array, "load from");
                let position = match index.constant {
                    Some(Constant::Number(_, Value::Int(number))) => Some(number.to_string()),
                    _ => path_text(&index),
                };
                let described =
                    path_text(&array).map(|array| format!("{array}[{}]", position.as_deref().unwrap_or("...")));
                (code![array.code, index.code, message, Op::GetElement], described, None, None)
            }
            Storage::Length(array) => {
                let message = self.because_null(&array, || "read the array length".into());
                (code![self.reference(*array), message, Op::ArrayLength], None, None, None)
            }
        };
        let typed = Typed {
            erased: declared,
            described: described.map(|name| format!("\"{name}\"")),
            ..Typed::new(at, code, self.symbols.readable(&of))
        };
        constant.map_or(typed, |constant| self.constant(at, constant))
    }

    fn element_message(&self, array: &Typed, action: &str) -> Option<Step> {
        self.because_null(array, || match array.of.parts() {
            [Type::Primitive(Primitive::Byte | Primitive::Boolean)] => format!("{action} byte/boolean array"),
            [element @ Type::Primitive(_)] => format!("{action} {} array", self.symbols.text(element)),
            _ => format!("{action} object array"),
        })
    }

    fn use_variable(&mut self, at: Position, name: Name, variable: usize, is_captured: bool) -> Option<Constant> {
        let state = &mut self.variables[variable];
        if is_captured {
            state.captured_at.get_or_insert((self.scope.place.unit, at, name));
        }
        state.constant.clone()
    }

    /// With `yields_old` it has a value: the old one or the new one.
    pub(super) fn assignment(
        &mut self,
        operator: Option<Operator>,
        target: &'a Expression,
        value: &'a Expression,
        yields_old: Option<bool>,
    ) -> Checked<Typed> {
        let mut found = self.variable(target)?;
        let (at, of) = (found.at, found.of.clone());
        let (before, address, store) = self.address(&mut found, operator.is_some())?;
        let result = yields_old.map(|_| self.scope.slot());
        let keep = |is_old: bool| {
            result.filter(|_| yields_old == Some(is_old)).map(|slot| code![Op::Duplicate, Op::Store(slot)])
        };
        let value = match operator {
            None => self.expression_as(value, &of)?,
            Some(operator) => {
                let (mut old, operand) = (self.read(found), self.value(value, None)?);
                old.code.push(keep(true));
                let new = self.binary(at, operator, old, operand)?;
                let narrow = self
                    .symbols
                    .unboxed(&of)
                    .filter(|_| !new.of.is_reference())
                    .map_or_else(|| of.clone(), Type::Primitive);
                let new = self.cast(new, &narrow)?;
                self.assign(new, &of)?
            }
        };
        Ok(Typed::new(
            at,
            code![before, address, value, keep(false), store, result.map(Op::Load)],
            self.symbols.readable(&of),
        ))
    }

    /// The code that runs once, that which stands before the value, and the store. `is_read` keeps `found` readable.
    fn address(&mut self, found: &mut Found, is_read: bool) -> Checked<(Code, Code, Code)> {
        let (at, mut before) = (found.at, Code::default());
        let mut once = |this: &mut Self, code: &mut Code| {
            if is_read {
                let slot = this.scope.slot();
                before.push(code![std::mem::replace(code, Op::Load(slot).into()), Op::Store(slot)]);
            }
            code.clone()
        };
        let (address, store) = match &mut found.storage {
            Storage::Local(Local { name, is_captured: true, .. }) | Storage::Captured(_, name, _) => {
                return self.error(at, message!("java-not-effectively-final", name = &**name));
            }
            Storage::Local(Local { name, slot, variable, .. }) => {
                let state = &mut self.variables[*variable];
                state.is_changed |= is_read || !state.starts_unset;
                if state.is_final && state.is_changed {
                    return self.error(at, message!("java-final", name = &**name));
                }
                (Code::default(), Op::Store(*slot).into())
            }
            Storage::Static(code, id) => {
                self.check_not_final(at, *id)?;
                let store = code![
                    self.initialize(self.symbols.fields[*id].owner),
                    Op::PutStatic(self.output.static_field(*id))
                ];
                (std::mem::take(code), store)
            }
            Storage::Field(object, id) => {
                self.check_not_final(at, *id)?;
                object.code = self.reference(Typed::clone(object));
                let message =
                    self.because_null(object, || format!("assign field \"{}\"", self.symbols.fields[*id].name));
                (once(self, &mut object.code), code![message, Op::PutField(self.symbols.slot(*id))])
            }
            Storage::Element(parts) => {
                let [array, index] = &mut **parts;
                (
                    code![once(self, &mut array.code), once(self, &mut index.code)],
                    code![self.element_message(array, "store to"), Op::PutElement],
                )
            }
            Storage::Length(_) => return self.error(at, message!("java-final", name = "length")),
        };
        Ok((before, address, store))
    }

    fn check_not_final(&mut self, at: Position, id: FieldId) -> Checked<()> {
        self.symbols.fields[id].is_assigned = true;
        let field = &self.symbols.fields[id];
        let is_initializing = self.scope.is_constructor && self.scope.place.class == Some(field.owner);
        match field.declaration {
            Some(declared) if declared.modifiers.is_final && (declared.value.is_some() || !is_initializing) => {
                self.error(at, message!("java-final", name = &*field.name))
            }
            _ => Ok(()),
        }
    }
}

/// What the JVM calls a value within the description of another.
fn path_text(value: &Typed) -> Option<String> {
    Some(value.described.as_ref()?.trim_start_matches("the return value of ").trim_matches('"').to_string())
}

fn may_be_constant(expression: &Expression) -> bool {
    match &expression.kind {
        Kind::Constant(_) | Kind::Name(_) => true,
        Kind::Field(inner, _) | Kind::Unary(_, inner) | Kind::Cast(_, inner) => may_be_constant(inner),
        Kind::Binary(_, left, right) | Kind::ShortCircuit { left, right, .. } => {
            may_be_constant(left) && may_be_constant(right)
        }
        Kind::Conditional(parts) => parts.iter().all(may_be_constant),
        _ => false,
    }
}
