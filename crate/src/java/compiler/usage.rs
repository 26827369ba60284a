//! What the check of a program reports besides errors: the classes that it declares, the members that it refers to, and
//! how it uses each name that nothing declares.
//!
//! The first file is the listing that is run. Supplied code is what was generated around a fragment to make it a file.

use super::data_flow::{DataFlow, VertexId};
use super::symbols::{ClassId, Symbols, Type};
use crate::java::syntax::tree::{CONSTRUCTOR, Modifiers, Position};

/// What a program declares and uses. A function with an error counts only up to that error.
#[derive(Debug, Default)]
pub(crate) struct Usage {
    pub has_main: bool,
    /// Whether a `main` of the first file reads its parameter.
    pub reads_arguments: bool,
    pub flow: DataFlow,
    /// The uses of members in the order of the text, without those in supplied lines.
    pub references: Vec<Reference>,
    /// The classes of the first file that can have instances.
    pub classes: Vec<DeclaredClass>,
}

/// A resolved use of a field, method or constructor. A method reference counts as a call.
#[derive(Debug)]
pub(crate) struct Reference {
    pub source: usize,
    pub at: Position,
    /// The full name of the class that declares the member.
    pub owner: String,
    pub name: String,
    /// Where the member is declared, or `None` if that is in another file.
    pub declared_at: Option<Position>,
    pub is_to_library: bool,
    pub kind: ReferenceKind,
    /// The variable before the dot of a call.
    pub receiver: Option<String>,
    /// The text of each argument of a call, if the argument is a constant.
    pub arguments: Vec<Option<String>>,
    /// The vertex of each argument of a call in the data flow.
    pub inputs: Vec<VertexId>,
    /// Whether the use is in a loop that runs until something happens, and not a given number of times.
    pub is_in_open_loop: bool,
    /// Whether the use is in a loop with neither a comparison nor a `break`, such as `while (running)`.
    pub is_in_endless_loop: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReferenceKind {
    Read,
    Write,
    Call,
}

impl Reference {
    /// Whether this is a call of a method with one of these `names`, which are separated by spaces.
    pub(crate) fn calls(&self, names: &str) -> bool {
        self.kind == ReferenceKind::Call && names.split(' ').any(|name| name == self.name)
    }

    pub(crate) fn is_constructor(&self) -> bool {
        self.name == CONSTRUCTOR
    }

    /// Whether the member is one that a fragment's [`crate::java::Context`] supplies.
    pub(crate) fn is_to_context(&self) -> bool {
        self.declared_at.is_some_and(Position::is_supplied)
    }
}

#[derive(Debug, Clone)]
pub(crate) struct DeclaredClass {
    /// The class's name as code writes it.
    pub name: String,
    /// The full name of each supertype that is raw, or whose type arguments all accept a string, such as
    /// `Serializer<String>`.
    pub string_supertypes: Vec<String>,
    /// The full names of the class's annotations.
    pub annotations: Vec<String>,
    /// Pairs of an annotation's full name and the name of a method that has it. Inherited methods come first.
    pub annotated: Vec<(String, String)>,
}

impl DeclaredClass {
    pub(super) fn all(symbols: &Symbols<'_>) -> Vec<DeclaredClass> {
        let is_wanted = |id: &ClassId| {
            let class = symbols.class(*id);
            class.place.unit == symbols.main_unit() && !class.is_local && !class.is_abstract()
        };
        symbols
            .class_ids()
            .filter(is_wanted)
            .map(|id| DeclaredClass::of(symbols, id))
            .collect()
    }

    fn of(symbols: &Symbols<'_>, id: ClassId) -> DeclaredClass {
        let annotations = |modifiers: &Modifiers, owner| {
            let resolved = symbols
                .resolve_all(&modifiers.annotations, &symbols.inside(owner))
                .unwrap_or_default();
            Vec::from_iter(
                resolved
                    .iter()
                    .filter_map(Type::class)
                    .map(|class| symbols.class(class).name.clone()),
            )
        };

        let class = symbols.class(id);
        let mut string_supertypes = Vec::new();
        let mut annotated = Vec::new();
        for &ancestor in class.ancestors.iter().rev() {
            let accepts_string = |argument: &Type| symbols.is_erased_subtype(&symbols.string(), argument);
            let supertype = symbols.as_ancestor(&symbols.own_type(id), ancestor);
            if supertype.is_some_and(|supertype| supertype.parts().iter().all(accepts_string)) {
                string_supertypes.push(symbols.class(ancestor).name.clone());
            }

            for method in &symbols.class(ancestor).methods {
                let declaration = symbols.method(*method).declaration;
                for annotation in annotations(&declaration.modifiers, ancestor) {
                    let entry = (annotation, declaration.name.to_string());
                    if !annotated.contains(&entry) {
                        annotated.push(entry);
                    }
                }
            }
        }

        let name = class.name.replace('$', ".");
        let annotations = annotations(&class.declaration.modifiers, id);
        DeclaredClass { name, string_supertypes, annotations, annotated }
    }
}

/// A name that nothing declares, and what its use requires of a declaration. Types are spelled as in Java code.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Unresolved {
    pub name: String,
    pub is_method: bool,
    /// The names in scope that are a typo away, without those of a fragment's context.
    pub similar: Vec<String>,
    pub role: Role,
    /// The types that would fit. Empty if that is not known.
    pub wanted: Vec<String>,
    /// The first argument of the call in which the name is used, if that argument is a constant.
    pub key: Option<String>,
}

/// How the code uses an unresolved name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Role {
    /// The use is not known, because the function has an earlier error.
    Unreached,
    #[default]
    Value,
    /// A class before a dot.
    Class,
    /// A call whose result is not used.
    Statement,
    /// The target of `=`.
    Assigned,
    /// The target of `++` or `+=`.
    Updated,
    /// An argument, with the names of the parameters that could take it.
    Argument(Vec<String>),
    /// The receiver of a call, with the boxed types of the arguments if they compile.
    Receiver { method: String, arguments: Vec<String> },
}
