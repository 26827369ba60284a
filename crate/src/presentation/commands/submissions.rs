//! Sorts the files that `steplog grade` is given into answers and skipped files. An answer is one Java program,
//! together with the other files whose classes it uses.

use serde::Deserialize;

use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;
use crate::java::{DependencyResolver, Outline, Source};
use crate::simulator::experiment::reader::normalize;

/// A path of the command line, or an entry below one.
#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct SubmittedFile {
    pub path: String,
    pub content: SubmittedContent,
}

#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) enum SubmittedContent {
    /// The text of a Java file.
    Java(String),
    /// The file cannot be read, for this reason.
    Unreadable(String),
    /// A file or folder whose name begins with a dot.
    Hidden,
    EmptyFolder,
    /// A file that was found in a folder, and does not have the extension `.java`.
    Other,
}

pub(super) struct Answer<'a> {
    pub path: &'a str,
    /// The program and then the files that it uses, each named by its path. The error says why it cannot be read.
    pub files: Result<Vec<Source>, &'a str>,
}

impl SubmittedFile {
    /// Why the file is skipped, or `None` if it is graded.
    pub(super) fn why_skipped(&self) -> Option<Message> {
        match self.content {
            SubmittedContent::Java(_) | SubmittedContent::Unreadable(_) => None,
            SubmittedContent::Hidden => Some(message!("grade-hidden")),
            SubmittedContent::EmptyFolder => Some(message!("grade-empty-folder")),
            SubmittedContent::Other => Some(message!("grade-not-java")),
        }
    }
}

struct JavaFile<'a> {
    source: Source,
    /// The source root: the folders of its path without those of its package. `ann/src/com/a/Main.java` in the package
    /// `com.a` has the root `ann/src`. Only files with the same root can use each other.
    root: Vec<&'a str>,
    /// Whether it can run, because it has a `main` or is a fragment of statements.
    is_program: bool,
    /// Whether it declares a class with the file's name.
    is_named_after_class: bool,
    package: Option<String>,
}

impl JavaFile<'_> {
    fn of(SubmittedFile { path, content }: &SubmittedFile) -> Option<JavaFile<'_>> {
        let SubmittedContent::Java(text) = content else { return None };
        let text = normalize(text);
        let outline = Outline::of_text(&text);

        let mut root = Vec::from_iter(path.split(['/', '\\']).filter(|part| !matches!(*part, "" | ".")));
        let file_name = root.pop();
        let stem = file_name.and_then(|name| name.split('.').next());

        // Remove the package's folders, if the path ends with them.
        let package = Vec::from_iter(outline.package.iter().flat_map(|package| package.split('.')));
        if root.ends_with(&package) {
            root.truncate(root.len() - package.len());
        }

        let is_program = outline.is_fragment() || outline.main_class().is_some();
        let is_named_after_class = outline.classes().any(|class| Some(class) == stem);
        Some(JavaFile {
            source: Source::new(path.clone(), &text, ""),
            root,
            is_program,
            is_named_after_class,
            package: outline.package.clone(),
        })
    }
}

/// The source of `file`, followed by the sources whose classes it uses.
fn with_dependencies(file: &JavaFile<'_>, all: &[Option<JavaFile<'_>>]) -> Vec<Source> {
    let mut candidates = Vec::new();
    if file.is_program {
        // Another program in the same folder may be another student's answer. So its classes are offered only if its
        // file is named after one of them, which is also how javac would find it.
        let offers_classes =
            |other: &&JavaFile<'_>| other.root == file.root && (!other.is_program || other.is_named_after_class);
        candidates.extend(all.iter().flatten().filter(offers_classes));
    }

    // If several files declare the same class, the first is taken. So sort them: imported packages first, then the
    // file's own package, then files that are named after their class.
    let outline = Outline::of_text(&file.source.text);
    candidates.shared_sort_by_key(|other| {
        let is_imported = other
            .package
            .as_ref()
            .is_some_and(|package| outline.imports_from(package));
        // `false` sorts first, so each preference is negated.
        (!is_imported, other.package != file.package, !other.is_named_after_class)
    });

    let sources = Vec::from_iter(candidates.iter().map(|other| other.source.clone()));
    DependencyResolver::new(&sources).with_dependencies(&file.source)
}

/// The answers among the submissions. A file with only classes is part of each program that uses it. If no program uses
/// it, it is an answer itself.
pub(super) fn answers(submissions: &[SubmittedFile]) -> Vec<Answer<'_>> {
    // Both lists have one entry for each submission. One that is no readable Java file has `None`, and no sources.
    let files = Vec::from_iter(submissions.iter().map(JavaFile::of));
    let source_lists = Vec::from_iter(files.iter().map(|file| match file {
        Some(file) => with_dependencies(file, &files),
        None => Vec::new(),
    }));
    let is_used = |path: &str| {
        // The first source of each list is the file itself.
        let mut dependencies = source_lists.iter().flat_map(|sources| sources.iter().skip(1));
        dependencies.any(|used| used.name == path)
    };

    let mut answers = Vec::new();
    for ((SubmittedFile { path, content }, file), sources) in submissions.iter().zip(&files).zip(&source_lists) {
        if let SubmittedContent::Unreadable(why) = content {
            answers.push(Answer { path, files: Err(why) });
        } else if file.as_ref().is_some_and(|file| file.is_program || !is_used(path)) {
            answers.push(Answer { path, files: Ok(sources.clone()) });
        }
    }
    answers
}
