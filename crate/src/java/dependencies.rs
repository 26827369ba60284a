//! Lets a Java listing use the classes that other listings on the same page declare.
//!
//! The listing that is run is called the program here. This module finds the other listings that the program needs, and
//! reduces them to their classes, so that all can be compiled together.
//!
//! It works on outlines, which have a listing's tokens and its top-level parts. A fragment is a listing with statements
//! or members outside a class. Set-up is code that the author hides from the reader.

use super::syntax::{Outline, PartKind};
use super::{Library, Source};
use crate::basics::sorting::SharedSort;

/// The listings of a page from which a program may take classes.
pub(crate) struct DependencyResolver<'a> {
    pub sources: &'a [Source],
    outlines: Vec<Outline<'a>>,
}

impl<'a> DependencyResolver<'a> {
    pub(crate) fn new(sources: &'a [Source]) -> DependencyResolver<'a> {
        DependencyResolver {
            sources,
            outlines: sources
                .iter()
                .map(|other| Outline::of(other).unwrap_or_default())
                .collect(),
        }
    }

    /// `source`, followed by the listings whose classes it needs.
    pub(crate) fn with_dependencies(&self, source: &Source) -> Vec<Source> {
        let needed = needed_sources(source, &self.outlines)
            .into_iter()
            .map(|index| &self.sources[index]);
        std::iter::once(source).chain(needed).cloned().collect()
    }
}

/// The indexes of the listings among `others` that declare a class which the program needs, directly or indirectly.
///
/// A listing needs a class if it has the class's name as an identifier, or at the end of a string such as
/// `"com.example.MyPartitioner"`. If several listings declare the same name, the earliest is used.
fn needed_sources(program: &Source, others: &[Outline<'_>]) -> Vec<usize> {
    let Ok(program) = Outline::of(program) else { return Vec::new() };
    let mut needed = Vec::new();
    // The listings whose names have yet to be looked up in `others`.
    let mut unsearched = vec![&program];
    let mut known_classes = Vec::from_iter(program.classes());
    while let Some(searched) = unsearched.pop() {
        // An identifier stays as it is, and the string `"com.example.MyPartitioner"` becomes `MyPartitioner`.
        let mut used_names: Vec<&str> = searched
            .tokens
            .iter()
            .filter_map(|token| token.trim_matches('"').rsplit('.').next())
            .collect();
        used_names.shared_sort();

        for (index, other) in others.iter().enumerate() {
            for class in other.classes() {
                let is_used = used_names.binary_search(&class).is_ok();
                if !is_used || known_classes.contains(&class) || searched.declares(class) {
                    continue;
                }

                known_classes.push(class);
                if !needed.contains(&index) {
                    needed.push(index);
                    unsearched.push(other);
                }
            }
        }
    }

    needed.shared_sort();
    needed
}

/// Whether a listing's hidden set-up code has only classes. Such a set-up is compiled as a separate file.
pub(crate) fn is_only_classes(setup: &str) -> bool {
    let no_setup = "";
    let source = Source::new(String::new(), setup, no_setup);
    Outline::of(&source).is_ok_and(|outline| !outline.is_fragment() && outline.classes().next().is_some())
}

/// Reduces each listing after the first, which is the program, to a file that only provides classes.
pub(super) fn reduce_to_classes(outlines: &mut [Outline<'_>], library: &Library) {
    for index in 1..outlines.len() {
        // The listing is changed while those before it are read, so the slice is split.
        let (earlier, [outline, ..]) = outlines.split_at_mut(index) else { continue };
        keep_only_classes(outline, earlier, library);

        // A listing without a package is put in the package where the program expects its classes.
        let program = &earlier[0];
        if outline.package.is_none() {
            let expected = outline.classes().find_map(|class| expected_package(program, class));
            outline.package = expected.or_else(|| program.package.clone());
        }
    }
}

/// Removes a listing's statements, methods and fields, and each class whose name already means another class.
///
/// `earlier` are the listings before it, of which the first is the program.
fn keep_only_classes(outline: &mut Outline<'_>, earlier: &[Outline<'_>], library: &Library) {
    let program = &earlier[0];
    let is_excerpt = outline.lacks_imports() && outline.package.is_none();

    // A chapter may quote the source of Kafka's `Partitioner`, or have an example class that is called `Producer`.
    // Neither may replace the library's class.
    let is_name_taken = |name: &str, declaration: &str| {
        let is_declared_earlier = earlier.iter().any(|other| other.classes().any(|class| class == name));
        let is_in_library_package = library
            .packages_with(name)
            .any(|package| outline.package.as_deref() == Some(package));
        let class = OtherClass { name, is_interface: declaration.starts_with("interface"), is_excerpt };
        is_declared_earlier || is_in_library_package || means_library_class(program, library, &class)
    };

    // A fragment gets its missing imports supplied, and so must its classes once they are alone. But classes with
    // visible imports count as a whole file, which gets none. So the parts, with their imports, become hidden set-up.
    if outline.is_fragment() {
        outline.parts.iter_mut().for_each(|part| part.is_setup = true);
    }
    outline.parts.retain(|part| match part.kind {
        // `head` is the part's text before the keyword, so the declaration begins with `class` or the like.
        PartKind::Class { name, head, .. } => !is_name_taken(name, &part.text[head.len()..]),
        kind => matches!(kind, PartKind::Package | PartKind::Import),
    });
    // The items of depth 1 are the top-level variables, methods and statements that have just been removed.
    outline.items.retain(|item| item.depth > 1);
}

/// A class that a listing other than the program declares.
struct OtherClass<'a> {
    name: &'a str,
    is_interface: bool,
    /// Whether its listing has no package, and is not a whole file with imports.
    is_excerpt: bool,
}

/// Guesses whether the program means the library's class of the same name, and not `class`.
///
/// Type arguments are the main evidence: `Producer<String, String>` is Kafka's interface, whereas an example class
/// called `Producer` rarely has type parameters.
fn means_library_class(program: &Outline<'_>, library: &Library, class: &OtherClass<'_>) -> bool {
    let name = class.name;
    if library.packages_with(name).next().is_none() {
        return false;
    }

    // A program whose imports are supplied needs no further evidence. An interface with the name of a library class,
    // such as `Partitioner`, is taken to be a quotation of that class.
    let has_type_arguments = program.has(&[name, "<"]);
    if program.lacks_imports() && (has_type_arguments || class.is_interface) {
        return true;
    }

    // A program with imports of its own must also import from the library class's package, and `class` must come from
    // an excerpt.
    let is_imported = |package: &str| {
        program
            .imports
            .iter()
            .any(|import| import.path.join(".").starts_with(package))
    };
    class.is_excerpt && has_type_arguments && library.packages_with(name).any(is_imported)
}

/// The package in which the program expects `class`: `com.example`, if it imports `com.example.Order` or has that name
/// as a string.
fn expected_package(program: &Outline<'_>, class: &str) -> Option<String> {
    let imported = program.imports.iter().map(|import| import.path.join("."));
    let quoted = program
        .tokens
        .iter()
        .filter_map(|token| token.strip_prefix('"')?.strip_suffix('"'))
        .map(String::from);
    let is_name = |part: &str| part.starts_with(char::is_alphabetic) && part.chars().all(char::is_alphanumeric);
    imported.chain(quoted).find_map(|name| {
        let package = name.strip_suffix(class)?.strip_suffix('.')?;
        package.split('.').all(is_name).then(|| package.to_string())
    })
}
