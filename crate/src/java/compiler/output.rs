//! The tables of the bytecode. A class or function gets its number when code first refers to it, and a function is
//! compiled later, so the program includes only what it can reach.

use super::code::{Code, code};
use super::symbols::{ClassId, FieldId, MethodId, Symbols};
use super::types::Type;
use crate::java::bytecode::{Bytecode, Class, Element, Function, Known, Op, Value};
use crate::ordered::BTreeMap;

/// A function that is compiled on demand.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Body {
    Method(MethodId),
    /// The initializers of a class's instance fields, or of its static ones.
    Initializers {
        class: ClassId,
        is_static: bool,
    },
    /// Creates an instance of a class that was named in a string.
    Factory(ClassId),
}

#[derive(Default)]
pub struct Output {
    pub functions: Vec<Function>,
    pub pending: Vec<(Body, u32)>,
    bodies: BTreeMap<Body, u32>,
    /// Each with its erased type.
    classes: Vec<(Type, Class)>,
    class_numbers: BTreeMap<Type, u32>,
    strings: BTreeMap<Vec<u16>, u32>,
    statics: Vec<FieldId>,
    host_methods: Vec<String>,
    /// The classes that have instances, each with the function of a lambda and how many selectors it has been given.
    instantiated: Vec<(ClassId, Option<u32>, usize)>,
    selectors: Vec<MethodId>,
}

fn index_of<T: PartialEq>(items: &mut Vec<T>, item: T) -> u32 {
    items.iter().position(|known| *known == item).unwrap_or_else(|| {
        items.push(item);
        items.len() - 1
    }) as u32
}

fn initial_value(of: &Type) -> Value {
    of.primitive().map_or(Value::Null, |primitive| primitive.zero())
}

impl Output {
    pub fn function(&mut self, body: Body) -> u32 {
        self.bodies.get(&body).copied().unwrap_or_else(|| {
            let number = self.add_function(Function::default());
            self.bodies.insert(body, number);
            self.pending.push((body, number));
            number
        })
    }

    pub fn add_function(&mut self, function: Function) -> u32 {
        self.functions.push(function);
        self.functions.len() as u32 - 1
    }

    /// A function without locals of its own.
    pub fn add_glue(&mut self, parameters: u16, code: Code) -> u32 {
        let mut function = Function { parameters, locals: parameters, ..Function::default() };
        code.then(Op::Return).assemble(&mut function);
        self.add_function(function)
    }

    pub fn string(&mut self, text: &[u16]) -> u32 {
        let next = self.strings.len() as u32;
        *self.strings.entry(text.to_vec()).or_insert(next)
    }

    pub fn static_field(&mut self, field: FieldId) -> u32 {
        index_of(&mut self.statics, field)
    }

    pub fn host_method(&mut self, name: &str) -> u32 {
        index_of(&mut self.host_methods, name.to_string())
    }

    pub fn selector(&mut self, method: MethodId) -> u32 {
        index_of(&mut self.selectors, method)
    }

    /// The number of a type's erasure.
    pub fn class(&mut self, symbols: &Symbols<'_>, of: &Type) -> u32 {
        let erased = symbols.erasure(of);
        if let Some(number) = self.class_numbers.get(&erased) {
            return *number;
        }
        let mut class = Class { name: symbols.text(&erased), simple_name: symbols.text(&erased), ..Class::default() };
        match &erased {
            Type::Class(id, _) => {
                let declared = &symbols.classes[*id];
                (class.name, class.simple_name) = (declared.name.clone(), declared.declaration.name.to_string());
                class.superclass =
                    declared.supertypes.first().filter(|_| !declared.is_interface()).map(|of| self.class(symbols, of));
                let methods = declared.ancestors.iter().flat_map(|ancestor| &symbols.classes[*ancestor].methods);
                let has_text = methods.map(|method| &symbols.methods[*method]).any(|method| {
                    (&*method.declaration.name, method.signature.parameters.len()) == ("toString", 0)
                        && !(method.is_abstract() || method.owner == symbols.known.object)
                });
                class.label = (!has_text).then(|| symbols.text(&erased));
                class.fields =
                    symbols.instance_fields(*id).map(|field| initial_value(&symbols.fields[field].declared)).collect();
            }
            Type::Array(element) => {
                class.name = descriptor(symbols, &erased);
                class.superclass = Some(self.class(symbols, &symbols.object()));
                class.element = Some(
                    element
                        .primitive()
                        .map_or_else(|| Element::Class(self.class(symbols, element)), Element::Primitive),
                );
            }
            _ => {}
        }
        self.class_numbers.insert(erased.clone(), self.classes.len() as u32);
        self.classes.push((erased, class));
        self.classes.len() as u32 - 1
    }

    pub fn class_mut(&mut self, number: u32) -> &mut Class {
        &mut self.classes[number as usize].1
    }

    /// `lambda` implements the abstract method of a lambda's class.
    pub fn instantiate(&mut self, symbols: &Symbols<'_>, class: ClassId, lambda: Option<u32>) -> u32 {
        if self.instantiated.iter().all(|(known, ..)| *known != class) {
            self.instantiated.push((class, lambda, 0));
        }
        self.class(symbols, &Type::raw(class))
    }

    /// Gives each class that has instances a function for each method that is called on one of its types.
    pub fn fill_method_tables(&mut self, symbols: &Symbols<'_>) {
        for index in 0..self.instantiated.len() {
            let (class, lambda, done) = self.instantiated[index];
            self.instantiated[index].2 = self.selectors.len();
            for (selector, declared) in self.selectors.clone().into_iter().enumerate().skip(done) {
                if !symbols.inherits(class, symbols.methods[declared].owner) {
                    continue;
                }
                let function =
                    symbols.implementation(class, declared).map(|method| self.bridged(symbols, method, declared));
                let number = self.class(symbols, &Type::raw(class));
                self.class_mut(number).methods.extend(function.or(lambda).map(|function| (selector as u32, function)));
            }
        }
    }

    /// A method that overrides a generic one first checks the types of its arguments.
    fn bridged(&mut self, symbols: &Symbols<'_>, method: MethodId, declared: MethodId) -> u32 {
        let function = self.function(Body::Method(method));
        let [own, others] = [method, declared].map(|one| symbols.erased_parameters(&symbols.methods[one].signature));
        if own == others {
            return function;
        }
        let mut code = code![Op::Load(0)];
        for (slot, (own, other)) in (1..).zip(own.iter().zip(&others)) {
            code.push(code![Op::Load(slot), (own != other).then(|| Op::Cast(self.class(symbols, own)))]);
        }
        self.add_glue(own.len() as u16 + 1, code.then(Op::Call(function)))
    }

    pub fn finish(mut self, symbols: &Symbols<'_>, known: Known, start: u32) -> Bytecode {
        let object = self.class(symbols, &symbols.object());
        let mut classes = Vec::new();
        for (own, class) in &self.classes {
            let supertypes = match own.class() {
                Some(id) => symbols.classes[id]
                    .ancestors
                    .iter()
                    .filter_map(|id| self.class_numbers.get(&Type::raw(*id)))
                    .copied()
                    .collect(),
                None => self
                    .class_numbers
                    .iter()
                    .filter(|(other, _)| *other == own || (own.is_reference() && symbols.is_erased_subtype(own, other)))
                    .map(|(_, number)| *number)
                    .collect(),
            };
            let methods = &if class.element.is_some() { &self.classes[object as usize].1 } else { class }.methods;
            let mut class = Class { supertypes, methods: methods.clone(), ..class.clone() };
            class.supertypes.sort_unstable();
            classes.push(class);
        }
        let mut strings = vec![Vec::new(); self.strings.len()];
        self.strings.into_iter().for_each(|(text, number)| strings[number as usize] = text);
        let statics = self.statics.iter().map(|field| initial_value(&symbols.fields[*field].declared)).collect();
        Bytecode { classes, functions: self.functions, strings, statics, host_methods: self.host_methods, known, start }
    }
}

/// `[Ljava.lang.String;`
fn descriptor(symbols: &Symbols<'_>, of: &Type) -> String {
    match of {
        Type::Array(element) => format!("[{}", descriptor(symbols, element)),
        Type::Class(class, _) => format!("L{};", symbols.classes[*class].name),
        other => other.primitive().map_or('V', |primitive| b"ZBSCIJFD"[primitive as usize].into()).into(),
    }
}
