//! Declares local classes, creates instances, and initializes a class before its first use.
//!
//! A class whose static fields are all constants needs no initialization. Whether a field is a constant is known only
//! after its initializer is compiled, so this module decides which classes need initialization, and not the emitter.

use super::expressions::Typed;
use super::{Initializers, Translator};
use crate::basics::message::message;
use crate::java::bytecode::{Address, Op};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Body, Code, code};
use crate::java::compiler::resolver::{Instance, enclosing};
use crate::java::compiler::symbols::{Class, ClassId, FieldId, MethodId, Symbols, Type, VariableId};
use crate::java::compiler::typing::CLASS_WORK;
use crate::java::syntax::tree::{ExpressionKind as Kind, *};

#[derive(Clone, Copy, PartialEq, Eq)]
enum MemberKind {
    Static,
    Instance,
}

/// Queues all of a class's code for compilation, since javac reports errors in unused code too.
pub(crate) fn include_class(cx: &mut Translator<'_, '_>, class: ClassId) {
    for method in cx.symbols.class(class).methods.iter().copied() {
        if cx.symbols.method(method).declaration.body.is_some() {
            cx.emitter.function_number(Body::Method(method));
        }
    }
    for is_static in [false, true] {
        cx.emitter.function_number(Body::Initializers { class, is_static });
    }

    // A debugger shows the static fields that can vary.
    let mut statics = Vec::new();
    for id in cx.symbols.class(class).fields.clone() {
        let is_declared = |field: &Variable| field.modifiers.is_static && !field.modifiers.is_implied;
        if cx.symbols.field(id).declaration.is_some_and(is_declared) && cx.constant_of(id).is_none() {
            statics.push((id, Address::Static(cx.emitter.static_field(id))));
        }
    }
    cx.emitter.show_fields(cx.symbols, class, &statics);
}

/// Declares a local or anonymous class. `base` is the supertype of an anonymous class.
pub(crate) fn declare_class<'a>(
    cx: &mut Translator<'_, 'a>,
    declaration: &'a ClassDeclaration,
    base: Option<Type>,
) -> Checked<ClassId> {
    cx.inference.add_work(CLASS_WORK);
    // These are the class itself, and then its member classes.
    let classes = cx.resolver.add_class(cx.symbols, declaration, base)?;
    if !cx.symbols.is_library_class(classes.start) {
        cx.findings.unchecked.extend(classes.clone());
    }
    Ok(classes.start)
}

/// The code that leaves a new instance on the stack, before its constructor runs.
///
/// It sets the hidden fields, which the compiler has added to the class and to each ancestor: the enclosing instance of
/// an inner class, and the copies of the variables that a local class captures. `outer` is the explicit enclosing
/// instance of `outer.new Inner()`.
pub(crate) fn allocate(
    cx: &mut Translator<'_, '_>,
    at: Position,
    class: ClassId,
    outer: Option<Typed>,
) -> Checked<Code> {
    let mut code = Code::default();
    let mut explicit_outer = None;
    if let Some(outer) = outer {
        let slot = cx.frame.new_slot();
        code.push(code![cx.non_null(outer), Op::Store(slot)]);
        explicit_outer = Some(Code::from(Op::Load(slot)));
    }
    code.push(code![cx.initialize(class), Op::New(cx.emitter.instantiate(cx.symbols, class, None))]);

    let symbols = &*cx.symbols;
    // The class itself finds its enclosing instance around the code that creates it.
    let mut implicit_outers =
        ImplicitOuters { load_start: cx.frame.this().map(Op::Load), classes: cx.resolver.enclosing(symbols) };
    for ancestor in symbols.class(class).ancestors.iter().copied() {
        let Class { declaration, outer_field, place, is_local, captures, .. } = symbols.class(ancestor);
        if let Some((field, outer_class)) = outer_field.zip(place.class) {
            // A member class can be enclosed by an instance of any subclass of its outer class. A local class needs
            // exactly the class in which it is declared (JLS 15.9.2).
            let is_member = !is_local || symbols.class(outer_class).nested.contains(&ancestor);
            let can_enclose = |other| other == outer_class || (is_member && symbols.inherits(other, outer_class));

            // The explicit instance goes to the first member class that needs one.
            let load_outer = if is_member && let Some(explicit) = explicit_outer.take() {
                explicit
            } else if let Some(implicit) = implicit_outers.load(symbols, &can_enclose) {
                implicit
            } else {
                return cx.error(at, message!("java-needs-outer", name = &*declaration.name));
            };
            code.push(code![Op::Duplicate, load_outer, Op::PutField(symbols.field_slot(field))]);
        }

        for (field, variable) in captures {
            let value = load_captured(cx, at, *variable)?;
            code.push(code![Op::Duplicate, value, Op::PutField(symbols.field_slot(*field))]);
        }

        // The superclass finds its enclosing instance among those that enclose this class (JLS 8.8.7.1).
        implicit_outers = ImplicitOuters::around_new_object(symbols, ancestor);
    }

    Ok(code)
}

/// The objects that can serve as an enclosing instance where the code names none.
struct ImplicitOuters {
    /// Loads the object from which the paths of the instances start.
    load_start: Option<Op>,
    /// The enclosing classes, the innermost first, each with its instance if that can be reached.
    classes: Vec<(ClassId, Option<Instance>)>,
}

impl ImplicitOuters {
    /// The instances that enclose the new object of `class`, which is on top of the stack.
    fn around_new_object(symbols: &Symbols<'_>, class: ClassId) -> ImplicitOuters {
        let mut classes = enclosing(symbols, class, /* has_instance */ true);
        // The first entry is the object itself.
        classes.remove(0);
        ImplicitOuters { load_start: Some(Op::Duplicate), classes }
    }

    /// The code that loads the instance of the innermost class for which `can_enclose` holds.
    fn load(&self, symbols: &Symbols<'_>, can_enclose: &dyn Fn(ClassId) -> bool) -> Option<Code> {
        let (_, instance) = self.classes.iter().find(|(class, _)| can_enclose(*class))?;
        Some(Code::from(self.load_start).get_fields(symbols, &instance.as_ref()?.path))
    }
}

/// The code that loads a variable for a new object that captures it: from its slot, or else from the copy that an
/// enclosing class has captured.
fn load_captured(cx: &Translator<'_, '_>, at: Position, variable: VariableId) -> Checked<Code> {
    if let Some(local) = cx.resolver.locals().iter().find(|local| local.variable == variable) {
        return Ok(Op::Load(local.slot).into());
    }

    match cx.resolver.path_to_captured(cx.symbols, variable) {
        Some(path) => Ok(cx.frame.load(cx.symbols, &path)),
        None => cx.error(at, message!("java-too-complex")),
    }
}

/// What Java initializes before a class: its superclass, and then its interfaces that have a default method
/// (JLS 12.4.2). An interface has nothing before it.
pub(crate) fn initialized_before(symbols: &Symbols<'_>, class: ClassId) -> Vec<ClassId> {
    let class = symbols.class(class);
    if class.is_interface() {
        return Vec::new();
    }

    let has_default = |id: &ClassId| {
        let mut methods = symbols
            .class(*id)
            .methods
            .iter()
            .map(|method| symbols.method(*method));
        symbols.class(*id).is_interface() && methods.any(|method| !method.is_static() && !method.is_abstract())
    };
    // The first supertype is the superclass.
    let direct = class.supertypes.iter().skip(1).filter_map(Type::class);
    let interfaces = direct
        .flat_map(|interface| symbols.class(interface).ancestors.iter().rev())
        .copied()
        .filter(has_default);
    class.superclass().into_iter().chain(interfaces).collect()
}

impl Translator<'_, '_> {
    /// Calls a method whose arguments are on the stack. With `is_virtual`, the receiver's class chooses the code.
    pub(crate) fn invoke(&mut self, id: MethodId, is_virtual: bool) -> Checked<Code> {
        // The class that declares a static method is initialized, not the one that the call names (JLS 12.4.1).
        let method = self.symbols.method(id);
        let before = if method.is_static() { self.initialize(method.owner) } else { None };
        Ok(code![before, self.emitter.call(self.symbols, id, is_virtual)?])
    }

    /// Calls exactly this method, whatever the receiver's class.
    pub(crate) fn invoke_direct(&mut self, id: MethodId) -> Checked<Code> {
        self.invoke(id, /* is_virtual */ false)
    }

    /// Calls the method that the receiver's class has for this one.
    pub(crate) fn invoke_virtual(&mut self, id: MethodId) -> Checked<Code> {
        self.invoke(id, /* is_virtual */ true)
    }

    /// Calls a method of `steplog.Runtime17`, the library's support for the language's own constructs.
    pub(crate) fn call_runtime(&mut self, name: &str) -> Checked<Code> {
        self.invoke_direct(self.symbols.internal_method("Runtime17", name)?)
    }

    /// Runs the static initializers of a class and its supertypes, the first time.
    pub(crate) fn initialize(&mut self, class: ClassId) -> Option<Op> {
        self.needs_initialization(class)
            .then(|| self.emitter.initialize(self.symbols, class))
    }

    fn needs_initialization(&mut self, class: ClassId) -> bool {
        // Code in a class runs only after its initialization has begun.
        let current = self.resolver.place().class;
        let is_running = !self.symbols.class(class).is_interface()
            && current.is_some_and(|current| self.symbols.inherits(current, class));
        if is_running {
            return false;
        }

        self.has_initializers(class, MemberKind::Static)
            || initialized_before(self.symbols, class)
                .into_iter()
                .any(|other| self.needs_initialization(other))
    }

    /// Runs the initializers of the instance fields that `class` declares, on the object that `load_object` pushes.
    pub(crate) fn initialize_fields(&mut self, class: ClassId, load_object: Op) -> Option<Code> {
        if !self.has_initializers(class, MemberKind::Instance) {
            return None;
        }

        let body = Body::Initializers { class, is_static: false };
        Some(code![load_object, Op::Call(self.emitter.function_number(body)), Op::Pop])
    }

    /// Whether a class has an initializer block, or a field with a value that needs code. A static constant needs none.
    fn has_initializers(&mut self, class: ClassId, kind: MemberKind) -> bool {
        let is_static = kind == MemberKind::Static;
        let class = self.symbols.class(class);
        let is_block = |member: &Member| match member {
            Member::Initializer { is_static: is_static_block, .. } => *is_static_block == is_static,
            _ => false,
        };
        if class.declaration.members.iter().any(is_block) {
            return true;
        }

        for id in class.fields.clone() {
            let field = self.symbols.field(id);
            let has_value = field.declaration.is_some_and(|field| field.value.is_some());
            if !has_value || field.is_static() != is_static {
                continue;
            }

            let is_static_constant = is_static && self.constant_of(id).is_some();
            if !is_static_constant {
                return true;
            }
        }
        false
    }

    /// The value of a `final` field with a constant initializer (JLS 15.29).
    pub(crate) fn constant_of(&mut self, id: FieldId) -> Option<Constant> {
        let field = self.symbols.field(id);
        let owner = field.owner;
        let ty = field.declared.clone();
        let is_static = field.is_static();
        let declaration = field.declaration?;
        let initializer = declaration.value.as_ref()?;
        if !declaration.modifiers.is_final || !may_be_constant(initializer) {
            return None;
        }

        if let Some(known) = self.variables.field_constant(id) {
            return known.clone();
        }
        // Recording "no constant" first ends the recursion for a field whose value depends on itself.
        self.variables.set_field_constant(id, None);

        // This may run in the middle of another expression. The initializer is not an operand of that expression, so
        // what it adds to the data flow's operands is dropped.
        let first_operand = self.findings.flow.next_operand();
        let mut inner = self.enter_class(owner, if is_static { Initializers::Static } else { Initializers::Instance });
        let compiled = inner
            .value(initializer, Some(&ty))
            .and_then(|typed| inner.coerce(typed, &ty));
        self.findings.flow.discard(first_operand);

        let constant = compiled.ok().and_then(|typed| typed.constant);
        self.variables.set_field_constant(id, constant.clone());
        constant
    }
}

/// Whether an expression has only the forms that a constant expression can have. Its names are not resolved yet.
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
