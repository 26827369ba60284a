//! Finds the blocks of a page whose classes another block uses, and reduces them to those classes.

use super::syntax::{Outline, PartKind};
use super::{Library, Source};
use crate::sorting::SharedSort;

pub(crate) struct OtherListings<'a> {
    pub sources: &'a [Source],
    outlines: Vec<Outline<'a>>,
}

impl<'a> OtherListings<'a> {
    pub fn new(sources: &'a [Source]) -> OtherListings<'a> {
        OtherListings {
            sources,
            outlines: sources
                .iter()
                .map(|other| Outline::of(other).unwrap_or_default())
                .collect(),
        }
    }

    /// `source`, followed by the listings whose classes it needs.
    pub fn with_dependencies(&self, source: &Source) -> Vec<Source> {
        let needed = needed_sources(source, &self.outlines)
            .into_iter()
            .map(|index| &self.sources[index]);
        std::iter::once(source).chain(needed).cloned().collect()
    }
}

/// The indexes of those `others` that declare a class which `first` needs, directly or through another: by
/// identifier, or by its name in a string literal. The earliest of several with one class name wins.
fn needed_sources(first: &Source, others: &[Outline<'_>]) -> Vec<usize> {
    let Ok(first) = Outline::of(first) else { return Vec::new() };
    let mut needed = Vec::new();
    let mut pending = vec![&first];
    let mut known = Vec::from_iter(first.classes());
    while let Some(user) = pending.pop() {
        let mut words: Vec<&str> = user
            .tokens
            .iter()
            .filter_map(|token| token.trim_matches('"').rsplit('.').next())
            .collect();
        words.shared_sort();

        for (index, other) in others.iter().enumerate() {
            for class in other.classes() {
                if words.binary_search(&class).is_ok() && !known.contains(&class) && !user.declares(class) {
                    known.push(class);
                    if !needed.contains(&index) {
                        needed.push(index);
                        pending.push(other);
                    }
                }
            }
        }
    }

    needed.shared_sort();
    needed
}

/// Whether a set-up has only classes. Such a set-up is a file of its own, with its own imports.
pub(crate) fn is_only_classes(setup: &str) -> bool {
    let source = Source::new(String::new(), setup, "");
    Outline::of(&source).is_ok_and(|outline| !outline.is_fragment() && outline.classes().next().is_some())
}

/// Leaves the listings after the first with only their classes, and without those that would hide another.
pub(super) fn keep_classes(outlines: &mut [Outline<'_>], library: &Library) {
    for index in 1..outlines.len() {
        let (earlier, [outline, ..]) = outlines.split_at_mut(index) else { continue };
        let first = &earlier[0];
        let is_excerpt = outline.lacks_imports() && outline.package.is_none();
        // A text may quote Kafka's `Partitioner`, or have an example class that is called `Producer`.
        let hides = |name: &str, text: &str| {
            let is_declared_earlier = earlier.iter().any(|other| other.classes().any(|class| class == name));
            let is_in_library_package = library
                .packages_with(name)
                .any(|package| outline.package.as_deref() == Some(package));
            is_declared_earlier || is_in_library_package || means_library_class(first, library, name, text, is_excerpt)
        };

        if outline.is_fragment() {
            outline.parts.iter_mut().for_each(|part| part.is_setup = true);
        }
        outline.parts.retain(|part| match part.kind {
            PartKind::Class { name, head, .. } => !hides(name, &part.text[head.len()..]),
            kind => matches!(kind, PartKind::Package | PartKind::Import),
        });
        outline.items.retain(|item| item.depth > 1);

        if outline.package.is_none() {
            let expected = outline.classes().find_map(|class| expected_package(first, class));
            outline.package = expected.or_else(|| first.package.clone());
        }
    }
}

/// Whether the listing `first` means the library's class by `name`, and not the one that another listing declares.
///
/// `text` is that declaration from its keyword on. The other listing `is_excerpt` if it has no imports and no package.
fn means_library_class(first: &Outline<'_>, library: &Library, name: &str, text: &str, is_excerpt: bool) -> bool {
    if library.packages_with(name).next().is_none() {
        return false;
    }

    let is_used_as_generic = first.has(&[name, "<"]);
    if first.lacks_imports() && (is_used_as_generic || text.starts_with("interface")) {
        return true;
    }

    let is_imported = |package: &str| {
        first
            .imports
            .iter()
            .any(|import| import.path.join(".").starts_with(package))
    };
    is_excerpt && is_used_as_generic && library.packages_with(name).any(is_imported)
}

/// The package in which `user` expects `class`, by an import or a string. Listings often leave out their package.
fn expected_package(user: &Outline<'_>, class: &str) -> Option<String> {
    let imported = user.imports.iter().map(|import| import.path.join("."));
    let quoted = user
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
