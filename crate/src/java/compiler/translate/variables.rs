//! Reads and assigns local variables, fields and array elements.
//!
//! [`VariableAccess::new`] resolves an expression such as `a.b[i]` to a variable, and compiles the object and the index
//! that lead to it. The variable is then read, or assigned, or both for a compound assignment.
//!
//! Each access is also recorded in the data flow, where a variable or field is called a [`Holder`]. The data flow has
//! a stack of operands, onto which each expression pushes what it reads. `merge` turns the operands that were pushed
//! since a given `next_operand` into one vertex, which stands for the value of the code that was compiled meanwhile.
//!
//! A value's `described` is its name in the message of a NullPointerException, such as `"this.name"`. `because_null`
//! makes the step that records such a message for the instruction after it.

use super::Translator;
use super::expressions::{Qualifier, Typed};
use super::operators::binary;
use crate::basics::message::message;
use crate::java::bytecode::{Op, Operator, Primitive, Value};
use crate::java::compiler::data_flow::Holder;
use crate::java::compiler::emitter::{Code, Frame, Step, code};
use crate::java::compiler::resolver::{Binding, Local};
use crate::java::compiler::symbols::{FieldId, INT, Symbols, Type, VariableId};
use crate::java::compiler::{Checked, ReferenceKind, Role};
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

/// A variable that an expression names, with the code of the object and the index that lead to it.
pub(crate) struct VariableAccess {
    at: Position,
    storage: Storage,
    ty: Type,
}

enum Storage {
    Local(Local),
    /// A local class's copy of a local variable, with the code that reads the copy.
    Captured {
        load: Code,
        name: Name,
        variable: VariableId,
    },
    /// A static field. The code evaluates and drops the object before the dot, if there is one.
    Static(Code, FieldId),
    /// An object and its field.
    Field(Box<Typed>, FieldId),
    Element(Box<Element>),
    /// The `length` of an array.
    Length(Box<Typed>),
}

/// An element of an array. Each part's code includes the cast or conversion that it needs.
struct Element {
    array: Typed,
    index: Typed,
}

/// The value that an assignment leaves on the stack.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Yields {
    Nothing,
    OldValue,
    NewValue,
}

/// The code of a variable that is read, and what is known about its value.
#[derive(Default)]
struct Read {
    code: Code,
    /// How the message of a NullPointerException names the variable.
    described: Option<String>,
    constant: Option<Constant>,
    /// The declared type of an instance field, which may be a type variable. See [`Typed::erased`].
    erased: Option<Type>,
}

/// The code around the value in an assignment.
struct Store {
    /// Evaluates the object and the index once, if the variable is also read.
    prepare: Code,
    /// Pushes the object and the index.
    address: Code,
    /// Stores the value.
    store: Code,
}

impl VariableAccess {
    pub(crate) fn new<'a>(cx: &mut Translator<'_, 'a>, expression: &'a Expression) -> Checked<Self> {
        let at = expression.at;
        Ok(match &expression.kind {
            Kind::Name(name) => match cx.resolver.variable(cx.symbols, at, name)? {
                Binding::Local(local) => Self { at, ty: local.ty.clone(), storage: Storage::Local(local) },
                Binding::Captured { path, ty, variable } => {
                    let load = cx.frame.load(cx.symbols, &path);
                    Self { at, ty, storage: Storage::Captured { load, name: name.clone(), variable } }
                }
                Binding::Field(instance, field) => Self::field(cx.symbols, at, field, Some(cx.instance(at, &instance))),
                Binding::Static(field) => Self::field(cx.symbols, at, field, None),
            },
            Kind::Field(before_dot, name) => match cx.qualifier(before_dot)? {
                Qualifier::Type(ty) => Self::static_field(cx, at, &ty, name)?,
                Qualifier::Value(array @ Typed { ty: Type::Array(_), .. }) if &**name == "length" => {
                    Self { at, storage: Storage::Length(array.into()), ty: INT }
                }
                Qualifier::Value(object) | Qualifier::Super(object) => {
                    Self::field(cx.symbols, at, cx.resolver.field(cx.symbols, at, &object.ty, name)?, Some(object))
                }
            },
            Kind::Index(array, index) => {
                let array = cx.value(array, None)?;
                let Type::Array(element) = &array.ty else { return cx.error(at, message!("java-not-an-array")) };
                let ty = cx.symbols.readable(element);
                let index = cx.value(index, Some(&INT))?;
                let index = Typed { code: cx.coerce_to_code(index.clone(), &INT)?, ..index };
                let array = Typed { code: cx.object_code(array.clone()), ..array };
                Self { at, storage: Storage::Element(Box::new(Element { array, index })), ty }
            }
            _ => return cx.error(at, message!("java-not-a-variable")),
        })
    }

    pub(crate) fn static_field(cx: &Translator<'_, '_>, at: Position, ty: &Type, name: &Name) -> Checked<Self> {
        Ok(Self::field(cx.symbols, at, cx.resolver.static_field(cx.symbols, at, ty, name)?, None))
    }

    fn field(symbols: &Symbols<'_>, at: Position, id: FieldId, object: Option<Typed>) -> Self {
        let field = symbols.field(id);
        let (ty, storage) = match object {
            Some(object) if !field.is_static() => {
                (symbols.member_type(&field.declared, field.owner, &object.ty), Storage::Field(object.into(), id))
            }
            // An object before a static field is evaluated, and may be null (JLS 15.11.1).
            _ => (field.declared.clone(), Storage::Static(code![object.map(|object| object.code.then(Op::Pop))], id)),
        };
        Self { at, storage, ty }
    }

    /// The variable in the data flow. An array's elements and length have no holder of their own.
    fn holder(&self) -> Option<Holder> {
        match self.storage {
            Storage::Local(Local { variable, .. }) | Storage::Captured { variable, .. } => {
                Some(Holder::Variable(variable))
            }
            Storage::Static(_, id) | Storage::Field(_, id) => Some(Holder::Field(id)),
            Storage::Element(_) | Storage::Length(_) => None,
        }
    }

    /// Records the use among the program's references, if the variable is a field.
    fn add_reference(&self, cx: &mut Translator<'_, '_>, kind: ReferenceKind) {
        if let Storage::Static(_, id) | Storage::Field(_, id) = self.storage
            && let Some(declaration) = cx.symbols.field(id).declaration
        {
            cx.add_reference(self.at, kind, cx.symbols.field(id).owner, &declaration.name, declaration.at);
        }
    }

    pub(crate) fn read(self, cx: &mut Translator<'_, '_>) -> Typed {
        self.add_reference(cx, ReferenceKind::Read);
        if let Some(holder) = self.holder() {
            let is_immutable = cx.is_immutable(&self.ty);
            cx.findings.flow.read(holder, is_immutable);
        }

        let Self { at, storage, ty } = self;
        let Read { code, described, constant, erased } = match storage {
            Storage::Local(local) => read_local(cx, at, local),
            Storage::Captured { load, name, variable } => {
                cx.variables.capture(variable, cx.resolver.place(), at, name.clone());
                // javac calls the field with the copy `val$name`.
                let described = Some(format!("this.val${name}"));
                Read { code: load, described, constant: cx.variables.constant(variable), erased: None }
            }
            Storage::Static(before, id) => read_static(cx, at, before, id),
            Storage::Field(object, id) => read_field(cx, *object, id),
            Storage::Element(element) => read_element(cx, *element),
            Storage::Length(array) => {
                let message = cx
                    .frame
                    .because_null(&array.described, || "read the array length".into());
                Read { code: code![cx.object_code(*array), message, Op::ArrayLength], ..Read::default() }
            }
        };

        if let Some(constant) = constant {
            return cx.constant(at, constant);
        }
        let described = described.map(|name| format!("\"{name}\""));
        Typed { erased, described, ..Typed::new(at, code, cx.symbols.readable(&ty)) }
    }

    /// Compiles `target = value`, or a compound assignment with `operator`.
    ///
    /// Storing consumes the value. So if the assignment yields a result, a copy of it waits in a slot. For `a[i]++`,
    /// which yields the old value, the code is:
    ///
    /// ```text
    /// prepare    save `a` and `i` in slots
    /// address    push `a` and `i`
    /// new value  read the element, keep a copy, add 1
    /// store      store the element
    ///            push the copy
    /// ```
    pub(crate) fn assignment<'a>(
        cx: &mut Translator<'_, 'a>,
        operator: Option<Operator>,
        target: &'a Expression,
        value: &'a Expression,
        yields: Yields,
    ) -> Checked<Typed> {
        let role = if operator.is_some() { Role::Updated } else { Role::Assigned };
        let first_target_operand = cx.findings.flow.next_operand();
        // If the target is a name that nothing declares, its error records that it should have the value's type.
        let mut variable = Self::new(cx, target).map_err(|error| cx.with_peer_type(error, target, value, role))?;
        variable.add_reference(cx, ReferenceKind::Write);
        let at = variable.at;
        let ty = variable.ty.clone();
        let holder = variable.holder();
        // The data flow needs this vertex only if an element is assigned, and then it stands for the array.
        let target_vertex = cx.findings.flow.merge(first_target_operand);
        let first_value_operand = cx.findings.flow.next_operand();

        let is_compound = operator.is_some();
        let Store { prepare, address, store } = variable.store(cx, is_compound)?;
        let result_slot = if yields == Yields::Nothing { None } else { Some(cx.frame.new_slot()) };
        // `on_stack` says which value is on top of the stack where this code runs.
        let keep_if_yielded = |on_stack: Yields| match result_slot {
            Some(slot) if on_stack == yields => code![Op::Duplicate, Op::Store(slot)],
            _ => Code::default(),
        };

        let new_value = match operator {
            None => cx.expression_as(value, &ty)?,
            Some(operator) => {
                let mut old = variable.read(cx);
                let operand = cx.value(value, None)?;
                old.code.push(keep_if_yielded(Yields::OldValue));
                let combined = binary(cx, at, operator, old, operand)?;
                convert_compound(cx, combined, &ty)?
            }
        };

        let value_vertex = cx.findings.flow.merge(first_value_operand);
        match holder {
            Some(holder) => cx.findings.flow.assign(holder, value_vertex),
            None => cx.findings.flow.store(target_vertex, value_vertex),
        }

        let code =
            code![prepare, address, new_value, keep_if_yielded(Yields::NewValue), store, result_slot.map(Op::Load)];
        Ok(Typed::new(at, code, cx.symbols.readable(&ty)))
    }

    /// The code that assigns the variable.
    ///
    /// In a compound assignment such as `a[i()] += 1`, the object and the index are saved in slots. `self` is changed
    /// to use those, so that reading the old value does not evaluate them again.
    fn store(&mut self, cx: &mut Translator<'_, '_>, is_compound: bool) -> Checked<Store> {
        let at = self.at;
        let mut prepare = Code::default();
        // Returns the code that pushes an object or index. If that is needed twice, its `code` first moves to
        // `prepare`, and is replaced by a load of the saved value.
        let mut evaluate_once = |frame: &mut Frame, code: &mut Code| {
            if is_compound {
                let slot = frame.new_slot();
                prepare.push(code![std::mem::replace(code, Op::Load(slot).into()), Op::Store(slot)]);
            }
            code.clone()
        };

        let (address, store) = match &mut self.storage {
            Storage::Local(Local { name, is_captured: true, .. }) | Storage::Captured { name, .. } => {
                return cx.error(at, message!("java-not-effectively-final", name = &**name));
            }
            Storage::Local(Local { name, slot, variable, .. }) => {
                let is_allowed = cx.variables.assign(*variable, is_compound);
                if !is_allowed {
                    return cx.error(at, message!("java-final", name = &**name));
                }
                let assigned = Step::FinalAssigned { slot: *slot, at, name: name.clone() };
                (Code::default(), code![Op::Store(*slot), cx.variables.is_final(*variable).then_some(assigned)])
            }
            Storage::Static(before, id) => {
                assign_field(cx, at, *id)?;
                let store =
                    code![cx.initialize(cx.symbols.field(*id).owner), Op::PutStatic(cx.emitter.static_field(*id))];
                // The code of the object before the dot is taken out, so that reading the old value does not repeat it.
                (std::mem::take(before), store)
            }
            Storage::Field(object, id) => {
                assign_field(cx, at, *id)?;
                object.code = cx.object_code(Typed::clone(object));
                let message = cx
                    .frame
                    .because_null(&object.described, || format!("assign field \"{}\"", cx.symbols.field(*id).name));
                let push_object = evaluate_once(&mut cx.frame, &mut object.code);
                (push_object, code![message, Op::PutField(cx.symbols.field_slot(*id))])
            }
            Storage::Element(element) => {
                let Element { array, index } = &mut **element;
                let push_array = evaluate_once(&mut cx.frame, &mut array.code);
                let push_index = evaluate_once(&mut cx.frame, &mut index.code);
                (code![push_array, push_index], code![element_message(cx, array, "store to"), Op::PutElement])
            }
            Storage::Length(_) => return cx.error(at, message!("java-final", name = "length")),
        };
        Ok(Store { prepare, address, store })
    }
}

/// Converts the result of a compound assignment's operator to the variable's type. That includes a cast: `b += 1` is
/// `b = (byte) (b + 1)` (JLS 15.26.2).
fn convert_compound(cx: &mut Translator<'_, '_>, result: Typed, variable_type: &Type) -> Checked<Code> {
    // For a variable such as a `Byte`, a number is narrowed before it is boxed.
    let cast_type = match cx.symbols.unboxed(variable_type) {
        Some(primitive) if !result.ty.is_reference() => Type::Primitive(primitive),
        _ => variable_type.clone(),
    };
    let narrowed = cx.cast(result, &cast_type)?;
    cx.coerce_to_code(narrowed, variable_type)
}

fn read_local(cx: &mut Translator<'_, '_>, at: Position, local: Local) -> Read {
    let Local { name, slot, variable, is_captured, .. } = local;
    let mut code = Code::default();
    if is_captured {
        cx.variables.capture(variable, cx.resolver.place(), at, name.clone());
    } else if cx.variables.starts_unset(variable) {
        // This step lets the compiler check that the variable is assigned before it is read.
        code.push(Step::Use { slot, at, name: name.clone() });
    }
    code.push(Op::Load(slot));

    Read { code, described: Some(name.to_string()), constant: cx.variables.constant(variable), erased: None }
}

/// Reads a static field. `before` is the code of the object before the dot, if there is one.
fn read_static(cx: &mut Translator<'_, '_>, at: Position, before: Code, id: FieldId) -> Read {
    // Reading a constant does not initialize its class (JLS 12.4.1). With an object before the dot, the read is no
    // constant expression, since that object must still be evaluated.
    let constant = cx.constant_of(id);
    if constant.is_some() && before.len() == 0 {
        return Read { constant, ..Read::default() };
    }

    let field = cx.symbols.field(id);
    let owner = field.owner;
    let described = format!("{}.{}", cx.symbols.class(owner).name, field.name);
    let get = match constant {
        Some(constant) => cx.constant(at, constant).code,
        None => code![cx.initialize(owner), Op::GetStatic(cx.emitter.static_field(id))],
    };
    Read { code: before.then(get), described: Some(described), ..Read::default() }
}

fn read_field(cx: &mut Translator<'_, '_>, object: Typed, id: FieldId) -> Read {
    let name = cx.symbols.field(id).name.clone();
    let declared = cx.symbols.field(id).declared.clone();
    let constant = cx.constant_of(id);
    // A constant replaces the read only on `this`. Any other object must be evaluated, and may be null.
    let is_of_this = object.described.as_deref() == Some("\"this\"");
    let constant = if is_of_this { constant } else { None };

    let message = cx
        .frame
        .because_null(&object.described, || format!("read field \"{name}\""));
    let described = path_text(&object).map(|outer| format!("{outer}.{name}"));
    let code = code![cx.object_code(object), message, Op::GetField(cx.symbols.field_slot(id))];
    Read { code, described, constant, erased: Some(declared) }
}

fn read_element(cx: &Translator<'_, '_>, Element { array, index }: Element) -> Read {
    let message = element_message(cx, &array, "load from");
    let position = match index.constant {
        Some(Constant::Number(_, Value::Int(number))) => Some(number.to_string()),
        _ => path_text(&index),
    };
    let described = path_text(&array).map(|array| format!("{array}[{}]", position.as_deref().unwrap_or("...")));
    Read { code: code![array.code, index.code, message, Op::GetElement], described, ..Read::default() }
}

/// Records that a field is assigned, and fails if it is `final` and may not be assigned here.
fn assign_field(cx: &mut Translator<'_, '_>, at: Position, id: FieldId) -> Checked<()> {
    let is_allowed = cx.variables.assign_field(cx.symbols, id, cx.initializes);
    if !is_allowed {
        return cx.error(at, message!("java-final", name = &*cx.symbols.field(id).name));
    }
    Ok(())
}

/// The step with the message of the NullPointerException for an access to an element of a null array.
fn element_message(cx: &Translator<'_, '_>, array: &Typed, action: &str) -> Option<Step> {
    cx.frame.because_null(&array.described, || match array.ty.parts() {
        [Type::Primitive(Primitive::Byte | Primitive::Boolean)] => format!("{action} byte/boolean array"),
        [element @ Type::Primitive(_)] => format!("{action} {} array", cx.symbols.text(element)),
        _ => format!("{action} object array"),
    })
}

/// How a NullPointerException names a value inside a longer path, such as the `a` of `"a.b"`: without quotes or prefix.
fn path_text(value: &Typed) -> Option<String> {
    let described = value.described.as_ref()?;
    Some(
        described
            .trim_start_matches("the return value of ")
            .trim_matches('"')
            .to_string(),
    )
}
