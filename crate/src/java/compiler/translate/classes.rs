//! Declares local classes, creates instances, and initializes a class before its first use.
//!
//! A class whose static fields are all constants needs no initialization. Whether a field is a constant is known only
//! after its initializer is compiled, so this module decides which classes need initialization, and not the emitter.

use super::Translator;
use super::expressions::Typed;
use crate::java::bytecode::{Address, Op};
use crate::java::compiler::Checked;
use crate::java::compiler::emitter::{Body, Code, code};
use crate::java::compiler::resolver::enclosing;
use crate::java::compiler::symbols::{Class, ClassId, FieldId, MethodId, Symbols, Type, VariableId};
use crate::java::compiler::typing::CLASS_STEPS;
use crate::java::syntax::tree::{ExpressionKind as Kind, *};
use crate::message::message;

#[derive(Clone, Copy, PartialEq, Eq)]
enum MemberKind {
    Static,
    Instance,
}

/// Queues all of a class's code for compilation, since javac reports errors in unused code too.
pub fn include_class(cx: &mut Translator<'_, '_>, class: ClassId) {
    for method in cx.symbols.class(class).methods.iter().copied() {
        if cx.symbols.method(method).declaration.body.is_some() {
            cx.emitter.function(Body::Method(method));
        }
    }
    for is_static in [false, true] {
        cx.emitter.function(Body::Initializers { class, is_static });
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
pub fn declare_class<'a>(
    cx: &mut Translator<'_, 'a>,
    declaration: &'a ClassDeclaration,
    base: Option<Type>,
) -> Checked<ClassId> {
    cx.inference.spend(CLASS_STEPS);
    let classes = cx.resolver.add_class(cx.symbols, declaration, base)?;
    if !cx.symbols.is_library_class(classes.start) {
        cx.findings.unchecked.extend(classes.clone());
    }
    Ok(classes.start)
}

/// The code that leaves a new instance on the stack, before its constructor runs.
///
/// It sets the hidden fields of the class and of each ancestor: the enclosing instance of an inner class, and the
/// copies of the variables that a local class captures. `outer` is the explicit enclosing instance of
/// `outer.new Inner()`.
pub fn allocate(cx: &mut Translator<'_, '_>, at: Position, class: ClassId, outer: Option<Typed>) -> Checked<Code> {
    let mut code = Code::default();
    let mut explicit_outer = None;
    if let Some(outer) = outer {
        let slot = cx.frame.slot();
        code.push(code![cx.non_null(outer), Op::Store(slot)]);
        explicit_outer = Some(Code::from(Op::Load(slot)));
    }
    code.push(code![cx.initialize(class), Op::New(cx.emitter.instantiate(cx.symbols, class, None))]);

    let symbols = &*cx.symbols;
    let mut outer_candidates = cx.resolver.enclosing(symbols);
    // Loads the object from which the paths of the candidates start.
    let mut load_start = cx.frame.this().map(Op::Load);
    for ancestor in symbols.class(class).ancestors.iter().copied() {
        let Class { declaration, outer_field, place, is_local, captures, .. } = symbols.class(ancestor);
        if let Some((field, outer_class)) = outer_field.zip(place.class) {
            // A member class can be enclosed by an instance of any subclass of its outer class. A local class needs
            // exactly the class in which it is declared (JLS 15.9.2).
            let is_member = !is_local || symbols.class(outer_class).nested.contains(&ancestor);
            let found = outer_candidates
                .iter()
                .find(|(class, _)| *class == outer_class || (is_member && symbols.inherits(*class, outer_class)));
            let instance = if is_member && let Some(outer) = explicit_outer.take() {
                outer
            } else if let Some((_, Some(implicit))) = found {
                Code::from(load_start).get_fields(symbols, &implicit.path)
            } else {
                return cx.error(at, message!("java-needs-outer", name = &*declaration.name));
            };
            code.push(code![Op::Duplicate, instance, Op::PutField(symbols.slot(field))]);
        }

        // The superclass finds its enclosing instance among those that enclose this class (JLS 8.8.7.1). They are
        // reached through the new object, which is on top of the stack. The first entry is that object itself.
        let has_this = true;
        outer_candidates = enclosing(symbols, ancestor, has_this).split_off(1);
        load_start = Some(Op::Duplicate);

        for (field, variable) in captures {
            let value = load_captured(cx, at, *variable)?;
            code.push(code![Op::Duplicate, value, Op::PutField(symbols.slot(*field))]);
        }
    }

    Ok(code)
}

/// The code that loads a variable for a new object that captures it: from its slot, or else from the copy that an
/// enclosing class has captured.
fn load_captured(cx: &Translator<'_, '_>, at: Position, variable: VariableId) -> Checked<Code> {
    if let Some(local) = cx.resolver.locals().iter().find(|local| local.variable == variable) {
        return Ok(Op::Load(local.slot).into());
    }

    match cx.resolver.copy_of(cx.symbols, variable) {
        Some(path) => Ok(cx.frame.load(cx.symbols, &path)),
        None => cx.error(at, message!("java-too-complex")),
    }
}

/// What Java initializes before a class: its superclass, and then its interfaces that have a default method
/// (JLS 12.4.2). An interface has nothing before it.
pub fn initialized_before(symbols: &Symbols<'_>, class: ClassId) -> Vec<ClassId> {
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
    pub fn invoke(&mut self, id: MethodId, is_virtual: bool) -> Checked<Code> {
        // The class that declares a static method is initialized, not the one that the call names (JLS 12.4.1).
        let method = self.symbols.method(id);
        let before = if method.is_static() { self.initialize(method.owner) } else { None };
        Ok(code![before, self.emitter.call(self.symbols, id, is_virtual)?])
    }

    /// Calls exactly this method, whatever the receiver's class.
    pub fn invoke_direct(&mut self, id: MethodId) -> Checked<Code> {
        self.invoke(id, false)
    }

    /// Calls the method that the receiver's class has for this one.
    pub fn invoke_virtual(&mut self, id: MethodId) -> Checked<Code> {
        self.invoke(id, true)
    }

    /// Calls a method of `steplog.Runtime17`.
    pub fn runtime(&mut self, name: &str) -> Checked<Code> {
        self.invoke_direct(self.symbols.internal_method("Runtime17", name)?)
    }

    /// Runs the static initializers of a class and its supertypes, the first time.
    pub fn initialize(&mut self, class: ClassId) -> Option<Op> {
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

    /// Runs the initializers of the instance fields that `class` declares.
    pub fn initialize_fields(&mut self, class: ClassId, instance: Op) -> Option<Code> {
        if !self.has_initializers(class, MemberKind::Instance) {
            return None;
        }

        let body = Body::Initializers { class, is_static: false };
        Some(code![instance, Op::Call(self.emitter.function(body)), Op::Pop])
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
    pub fn constant_of(&mut self, id: FieldId) -> Option<Constant> {
        let field = self.symbols.field(id);
        let owner = field.owner;
        let of = field.declared.clone();
        let is_static = field.is_static();
        let declaration = field.declaration?;
        let value = declaration.value.as_ref()?;
        if !declaration.modifiers.is_final || !may_be_constant(value) {
            return None;
        }

        if let Some(known) = self.variables.field_constant(id) {
            return known.clone();
        }
        // Recording "no constant" first ends the recursion for a field whose value depends on itself.
        self.variables.set_field_constant(id, None);

        // This may run in the middle of another expression. The initializer is not an operand of that expression, so
        // what it adds to the data flow's operands is dropped.
        let mark = self.findings.flow.mark();
        let mut inner = self.enter_class(owner, "", is_static);
        let value = inner
            .value(value, Some(&of))
            .and_then(|value| inner.assigned(value, &of));
        self.findings.flow.take(mark);

        let constant = value.ok().and_then(|value| value.constant);
        self.variables.set_field_constant(id, constant.clone());
        constant
    }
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
