//! Builds the tables of the bytecode, so that a program includes only the code that it can reach.
//!
//! A class or function gets its number when code first refers to it. A new function is also queued, and the compiler
//! takes functions from that queue until it is empty.
//!
//! A virtual call names no function, but a selector: the number of the method as it is declared. Whenever the queue is
//! empty, each class that has instances gets its implementation of each selector, which may queue more functions.

mod code;
mod frame;

pub(super) use self::code::{Code, Label, Step, code};
pub(super) use self::frame::Frame;

use super::symbols::{ClassId, Field, FieldId, MethodId, Symbols, Type};
use super::{Checked, Error};
use crate::basics::ordered::BTreeMap;
use crate::java::bytecode::{Address, Bytecode, Class, DebugVariable, Element, Function, Native, Op, Value, WellKnown};
use crate::java::syntax::tree::{Access, MethodDeclaration};
use crate::java::{INTERNAL_PACKAGE, Source};

/// The classes that store the contents of the collections without a lock, each with the field that counts its
/// structural changes. The other such collections, such as `HashSet`, keep their contents in one of these.
const CHANGE_COUNTERS: [(&str, &str); 4] = [
    ("java.util.ArrayList", "modCount"),
    ("java.util.LinkedList", "modCount"),
    ("java.util.EntryTree", "modCount"),
    ("java.util.HashMap", "changes"),
];

/// A function that is compiled on demand.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Body {
    Method(MethodId),
    /// The initializers of a class's instance fields, or of its static ones.
    Initializers {
        class: ClassId,
        is_static: bool,
    },
    /// Creates an instance of a class that was named in a string.
    Factory(ClassId),
}

impl Body {
    pub(crate) fn class(self, symbols: &Symbols<'_>) -> ClassId {
        match self {
            Body::Method(id) => symbols.method(id).owner,
            Body::Initializers { class, .. } | Body::Factory(class) => class,
        }
    }
}

/// A file of the program.
#[derive(Clone)]
pub(crate) struct File {
    /// The file's index among the program's sources.
    source: usize,
    /// The file's name without its directory, as in a stack trace.
    name: String,
    /// The last line that the user wrote. Later lines are set-up.
    pub last_line: u32,
}

/// A class that has instances, and so needs a method table.
#[derive(Clone, Copy)]
struct Instantiated {
    class: ClassId,
    /// The function that implements the abstract method, if this is the class of a lambda.
    lambda: Option<u32>,
    /// How many of [`Emitter::selectors`] have been considered for the method table.
    selectors_done: usize,
}

#[derive(Clone, Default)]
pub(crate) struct Emitter {
    files: Vec<File>,
    functions: Vec<Function>,
    /// The functions that have a number and no code yet.
    pending: Vec<(Body, u32)>,
    /// The number of each body's function.
    bodies: BTreeMap<Body, u32>,
    /// The classes by number, each with its erased type.
    classes: Vec<(Type, Class)>,
    class_numbers: BTreeMap<Type, u32>,
    strings: BTreeMap<Vec<u16>, u32>,
    statics: Vec<FieldId>,
    host_methods: Vec<String>,
    instantiated: Vec<Instantiated>,
    /// The methods that are called virtually. A selector is an index into this list.
    selectors: Vec<MethodId>,
}

/// The index of `item`, which is appended if it is new.
fn index_of<T: PartialEq>(items: &mut Vec<T>, item: T) -> u32 {
    if let Some(index) = items.iter().position(|known| *known == item) {
        return index as u32;
    }

    items.push(item);
    items.len() as u32 - 1
}

fn initial_value(ty: &Type) -> Value {
    ty.primitive().map_or(Value::Null, |primitive| primitive.zero())
}

/// Whether a class declares or inherits a `toString` other than that of `Object`.
fn overrides_to_string(symbols: &Symbols<'_>, class: ClassId) -> bool {
    let ancestors = &symbols.class(class).ancestors;
    let methods = ancestors
        .iter()
        .flat_map(|ancestor| &symbols.class(*ancestor).methods);
    methods.map(|method| symbols.method(*method)).any(|method| {
        let is_to_string = &*method.declaration.name == "toString" && method.signature.parameters.is_empty();
        is_to_string && !method.is_abstract() && method.owner != symbols.object_class()
    })
}

/// The slot for [`Class::change_counter`].
fn change_counter(symbols: &Symbols<'_>, class: ClassId) -> Option<u16> {
    let ancestors = &symbols.class(class).ancestors;
    let (_, counter) = CHANGE_COUNTERS.iter().find(|(name, _)| {
        ancestors
            .iter()
            .any(|ancestor| symbols.class(*ancestor).name == *name)
    })?;
    let mut fields = symbols.instance_fields(class);
    let slot = fields.position(|field| &*symbols.field(field).name == *counter)?;
    Some(slot as u16)
}

impl Emitter {
    pub(crate) fn set_files(&mut self, sources: &[Source]) {
        let to_file = |(index, source): (usize, &Source)| File {
            source: index,
            name: source.name.rsplit(['/', '\\']).next().unwrap_or_default().into(),
            last_line: source.last_line(),
        };
        self.files = sources.iter().enumerate().map(to_file).collect();
    }

    /// The program's file that declares `class`, or `None` for a class of the library.
    pub(crate) fn file_of(&self, symbols: &Symbols<'_>, class: ClassId) -> Option<&File> {
        // The compiler numbers the library's files first, and the program's from `main_unit` on.
        let source = symbols.class(class).place.unit.checked_sub(symbols.main_unit())?;
        self.files.get(source)
    }

    /// The number of the function for `body`. A new function is queued for compilation.
    pub(crate) fn function_number(&mut self, body: Body) -> u32 {
        if let Some(number) = self.bodies.get(&body) {
            return *number;
        }

        let number = self.add_function(Function::default());
        self.bodies.insert(body, number);
        self.pending.push((body, number));
        number
    }

    /// Takes a function from the queue. The caller compiles it, and passes its number to [`Emitter::define`].
    pub(crate) fn next_pending(&mut self, symbols: &Symbols<'_>) -> Option<(Body, u32)> {
        if self.pending.is_empty() {
            self.fill_method_tables(symbols);
        }
        self.pending.pop()
    }

    pub(crate) fn define(&mut self, number: u32, function: Function) {
        debug_assert!(self.functions[number as usize].code.is_empty(), "a function is compiled once");
        self.functions[number as usize] = function;
    }

    pub(crate) fn add_function(&mut self, function: Function) -> u32 {
        self.functions.push(function);
        self.functions.len() as u32 - 1
    }

    /// Adds a function that has no source: it runs `code` and returns. Its only locals are its parameters.
    pub(crate) fn add_synthetic(&mut self, parameters: u16, code: Code) -> u32 {
        let mut function = Function { parameters, locals: parameters, ..Function::default() };
        code.then(Op::Return).assemble(&mut function);
        self.add_function(function)
    }

    pub(crate) fn string(&mut self, text: &[u16]) -> u32 {
        let next = self.strings.len() as u32;
        *self.strings.entry(text.to_vec()).or_insert(next)
    }

    pub(crate) fn static_field(&mut self, field: FieldId) -> u32 {
        index_of(&mut self.statics, field)
    }

    pub(crate) fn host_method(&mut self, name: &str) -> u32 {
        index_of(&mut self.host_methods, name.to_string())
    }

    /// The number of the class for a type's erasure. A new class is added to the table.
    pub(crate) fn class_number(&mut self, symbols: &Symbols<'_>, ty: &Type) -> u32 {
        let erased = symbols.erasure(ty);
        if let Some(number) = self.class_numbers.get(&erased) {
            return *number;
        }

        let class = self.new_class(symbols, &erased);
        let number = self.classes.len() as u32;
        self.class_numbers.insert(erased.clone(), number);
        self.classes.push((erased, class));
        number
    }

    /// The table entry for an erased type. Its supertypes, methods and initializer are filled in later.
    fn new_class(&mut self, symbols: &Symbols<'_>, erased: &Type) -> Class {
        let mut class = Class { name: symbols.text(erased), simple_name: symbols.text(erased), ..Class::default() };
        match erased {
            Type::Class(id, _) => {
                let declared = symbols.class(*id);
                class.name = declared.name.clone();
                class.simple_name = declared.declaration.name.to_string();
                if let Some(superclass) = declared.supertypes.first()
                    && !declared.is_interface()
                {
                    class.superclass = Some(self.class_number(symbols, superclass));
                }
                if !overrides_to_string(symbols, *id) {
                    class.label = Some(symbols.text(erased));
                }
                class.change_counter = change_counter(symbols, *id);
                class.fields = symbols
                    .instance_fields(*id)
                    .map(|field| initial_value(&symbols.field(field).declared))
                    .collect();
            }
            Type::Array(element) => {
                class.name = descriptor(symbols, erased);
                class.superclass = Some(self.class_number(symbols, &symbols.object()));
                class.element = Some(match element.primitive() {
                    Some(primitive) => Element::Primitive(primitive),
                    None => Element::Class(self.class_number(symbols, element)),
                });
            }
            // A primitive type or `void`, as in `int.class`, has only a name.
            _ => {}
        }
        class
    }

    /// Records that `class` has instances, and returns its number.
    ///
    /// For the class of a lambda, `lambda` is the function that implements the abstract method.
    pub(crate) fn instantiate(&mut self, symbols: &Symbols<'_>, class: ClassId, lambda: Option<u32>) -> u32 {
        if self.instantiated.iter().all(|known| known.class != class) {
            self.instantiated
                .push(Instantiated { class, lambda, selectors_done: 0 });
        }
        self.class_number(symbols, &Type::raw(class))
    }

    /// Gives each class that has instances a function for each method that is called on one of its types.
    fn fill_method_tables(&mut self, symbols: &Symbols<'_>) {
        for index in 0..self.instantiated.len() {
            let Instantiated { class, lambda, selectors_done } = self.instantiated[index];
            self.instantiated[index].selectors_done = self.selectors.len();

            for selector in selectors_done..self.selectors.len() {
                let declared = self.selectors[selector];
                if !symbols.inherits(class, symbols.method(declared).owner) {
                    continue;
                }

                let implementation = match symbols.implementation(class, declared) {
                    Some(method) => Some(self.function_with_bridge(symbols, method, declared)),
                    // A lambda's function implements the method that is still abstract. There can be several such
                    // methods, because conflicts between inherited methods are not checked. So the number of
                    // parameters must match.
                    None => {
                        let parameters_with_this = symbols.method(declared).signature.parameters.len() as u16 + 1;
                        lambda.filter(|lambda| self.functions[*lambda as usize].parameters == parameters_with_this)
                    }
                };

                let methods = &mut self.class_mut(symbols, class).methods;
                if let Some(function) = implementation {
                    methods.push((selector as u32, function));
                }
            }
        }
    }

    /// The function to run when `method` is called as the method `declared`, which it overrides.
    ///
    /// If the erased parameters differ, as for `compareTo(String)` and `compareTo(T)`, this is a bridge method, which
    /// first casts the arguments (JLS 15.12.4.5).
    fn function_with_bridge(&mut self, symbols: &Symbols<'_>, method: MethodId, declared: MethodId) -> u32 {
        let function = self.function_number(Body::Method(method));
        let parameters = symbols.erased_parameters(&symbols.method(method).signature);
        let declared_parameters = symbols.erased_parameters(&symbols.method(declared).signature);
        if parameters == declared_parameters {
            return function;
        }

        // Slot 0 is `this`, and the arguments follow it.
        let mut code = code![Op::Load(0)];
        for (slot, (parameter, declared_parameter)) in (1..).zip(parameters.iter().zip(&declared_parameters)) {
            code.push(Op::Load(slot));
            if parameter != declared_parameter {
                code.push(Op::Cast(self.class_number(symbols, parameter)));
            }
        }
        self.add_synthetic(parameters.len() as u16 + 1, code.then(Op::Call(function)))
    }

    fn class_mut(&mut self, symbols: &Symbols<'_>, class: ClassId) -> &mut Class {
        let number = self.class_number(symbols, &Type::raw(class));
        &mut self.classes[number as usize].1
    }

    /// The instruction that calls a method. With `is_virtual`, the receiver's class chooses the code.
    pub(crate) fn call(&mut self, symbols: &Symbols<'_>, id: MethodId, is_virtual: bool) -> Checked<Op> {
        let method = symbols.method(id);
        let MethodDeclaration { modifiers, name, parameters, .. } = method.declaration;
        let class = symbols.class(method.owner).declaration;
        // Each native method of `steplog.Vm` is an instruction of its own.
        if modifiers.is_native && symbols.package_of(method.owner) == INTERNAL_PACKAGE && &*class.name == "Vm" {
            let native = Native::named(name).ok_or_else(|| Error::missing_in_library(name))?;
            debug_assert_eq!(native.arguments(), parameters.len(), "the parameters of Vm.{name}");
            return Ok(Op::Native(native));
        }

        let is_final = modifiers.is_final || class.modifiers.is_final || modifiers.access == Access::Private;
        if modifiers.is_static {
            Ok(Op::Call(self.function_number(Body::Method(id))))
        } else if is_virtual && !is_final {
            Ok(Op::Invoke { selector: index_of(&mut self.selectors, id), arguments: parameters.len() as u16 + 1 })
        } else {
            Ok(Op::CallOn(self.function_number(Body::Method(id))))
        }
    }

    /// Generates a factory for every plugin class, such as a serializer.
    ///
    /// Kafka creates plugins from the class names in its configuration, so any of them may be needed at run time.
    pub(crate) fn add_plugins(&mut self, symbols: &Symbols<'_>) -> Checked<()> {
        for plugin in symbols.plugins()? {
            self.class_mut(symbols, plugin).factory = Some(self.function_number(Body::Factory(plugin)));
        }
        Ok(())
    }

    /// The instruction that runs a class's static initializers, the first time.
    pub(crate) fn initialize(&mut self, symbols: &Symbols<'_>, class: ClassId) -> Op {
        self.class_mut(symbols, class).initializer =
            Some(self.function_number(Body::Initializers { class, is_static: true }));
        Op::Initialize(self.class_number(symbols, &Type::raw(class)))
    }

    /// The code that creates an array with the values of `items`.
    pub(crate) fn array_of(&mut self, symbols: &Symbols<'_>, element: &Type, items: Vec<Code>) -> Code {
        let class = self.class_number(symbols, &Type::Array(element.clone().into()));
        let mut code = code![Op::Push(Value::Int(items.len() as i32)), Op::NewArray { class, dimensions: 1 }];
        for (index, item) in (0..).zip(items) {
            code.push(code![Op::Duplicate, Op::Push(Value::Int(index)), item, Op::PutElement]);
        }
        code
    }

    /// Records which fields of `class` a debugger shows: `statics`, and the instance fields that the program declares
    /// or captures. The hidden field for the enclosing instance, which is called `this`, is left out.
    pub(crate) fn show_fields(&mut self, symbols: &Symbols<'_>, class: ClassId, statics: &[(FieldId, Address)]) {
        let fields = symbols
            .instance_fields(class)
            .enumerate()
            .map(|(slot, id)| (id, Address::Field(slot as u16)));

        let shown = &mut self.class_mut(symbols, class).variables;
        for (id, address) in fields.chain(statics.iter().copied()) {
            let Field { owner, name, declared, .. } = symbols.field(id);
            if !symbols.is_library_class(*owner) && &**name != "this" {
                shown.push(DebugVariable { name: name.to_string(), primitive: declared.primitive(), address });
            }
        }
    }

    /// The sorted numbers of the supertypes of an erased type, including the type itself.
    fn supertypes(&self, symbols: &Symbols<'_>, erased: &Type) -> Vec<u32> {
        let mut numbers = Vec::new();
        if let Some(id) = erased.class() {
            for ancestor in &symbols.class(id).ancestors {
                numbers.extend(self.class_numbers.get(&Type::raw(*ancestor)).copied());
            }
        } else {
            // An array type has no list of ancestors, so it is compared with every class in the table.
            for (other, number) in self.class_numbers.iter() {
                if other == erased || (erased.is_reference() && symbols.is_erased_subtype(erased, other)) {
                    numbers.push(*number);
                }
            }
        }

        numbers.sort_unstable();
        numbers
    }

    /// Completes the tables, once every function is compiled. `start` is the function of the first thread.
    pub(crate) fn finish(mut self, symbols: &Symbols<'_>, well_known: WellKnown, start: u32) -> Bytecode {
        let object = self.class_number(symbols, &symbols.object());

        let mut classes = Vec::new();
        for (erased, class) in &self.classes {
            let mut class = Class { supertypes: self.supertypes(symbols, erased), ..class.clone() };
            if class.element.is_some() {
                // An array has the methods of `Object` (JLS 10.7).
                class.methods = self.classes[object as usize].1.methods.clone();
            }
            classes.push(class);
        }

        let mut strings = vec![Vec::new(); self.strings.len()];
        for (text, number) in self.strings {
            strings[number as usize] = text;
        }

        let statics = self
            .statics
            .iter()
            .map(|field| initial_value(&symbols.field(*field).declared))
            .collect();

        let code = Bytecode {
            classes,
            functions: self.functions,
            strings,
            statics,
            host_methods: self.host_methods,
            well_known,
            start,
        };

        #[cfg(debug_assertions)]
        assert_eq!(crate::java::verifier::verify(&code), Ok(()));
        code
    }
}

/// The JVM's descriptor of a type, such as `[Ljava.lang.String;`.
fn descriptor(symbols: &Symbols<'_>, ty: &Type) -> String {
    match ty {
        Type::Array(element) => format!("[{}", descriptor(symbols, element)),
        Type::Class(class, _) => format!("L{};", symbols.class(*class).name),
        other => match other.primitive() {
            // The letters are in the order of the variants of `Primitive`.
            Some(primitive) => char::from(b"ZBSCIJFD"[primitive as usize]).into(),
            None => "V".into(),
        },
    }
}
