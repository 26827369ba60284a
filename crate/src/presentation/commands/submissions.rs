//! Groups the files that are given to `steplog grade` into answers. An answer is one student's Java program, together
//! with the files whose classes it uses. For example, if `ann/Main.java` uses a class of `ann/Dedup.java`, the two
//! files are one answer, and `bob/Main.java` is another.

use serde::Deserialize;

use crate::basics::message::{Message, message};
use crate::basics::sorting::SharedSort;
use crate::java::{DependencyResolver, Outline, Source};
use crate::simulator::experiment::reader::normalize;

/// A file on the command line, or an entry that was found in a folder on the command line.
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

pub(super) struct Answer<'a> {
    pub path: &'a str,
    /// The error says why the file cannot be read.
    pub sources: Result<AnswerSources, &'a str>,
    /// Whether the file only declares classes, and so cannot run by itself.
    is_library: bool,
}

/// The Java code of an answer. The `name` of each source is its path.
pub(super) struct AnswerSources {
    pub program: Source,
    /// The other files whose classes the program uses.
    pub dependencies: Vec<Source>,
}

/// The answers among the files, in the order of the files.
pub(super) fn group_into_answers(files: &[SubmittedFile]) -> Vec<Answer<'_>> {
    let java_files = Vec::from_iter(files.iter().filter_map(JavaFile::parse));

    let mut answers = Vec::new();
    let mut dependency_paths = Vec::new();
    for file in files {
        let path = &file.path;
        if let SubmittedContent::Unreadable(why) = &file.content {
            answers.push(Answer { path, sources: Err(why), is_library: false });
        } else if let Some(java_file) = JavaFile::parse(file) {
            let dependencies = java_file.find_dependencies(&java_files);
            dependency_paths.extend(dependencies.iter().map(|dependency| dependency.name.clone()));
            let sources = AnswerSources { program: java_file.source, dependencies };
            answers.push(Answer { path, sources: Ok(sources), is_library: !java_file.is_program });
        }
    }

    // A library is graded as part of the programs that use it. Only one that no program uses remains an answer.
    answers.retain(|answer| !answer.is_library || !dependency_paths.iter().any(|path| path == answer.path));
    answers
}

struct JavaFile<'a> {
    source: Source,
    /// The source root: the folders of its path without those of its package. `ann/src/com/a/Main.java` in the package
    /// `com.a` has the root `ann/src`. Only files with the same root can use each other.
    root: Vec<&'a str>,
    /// Whether it can run, because it has a `main` or has statements outside a class.
    is_program: bool,
    /// Whether it declares a class with the file's name.
    is_named_after_class: bool,
    package: Option<String>,
}

impl JavaFile<'_> {
    /// Returns `None` unless the submitted file is a readable Java file.
    fn parse(SubmittedFile { path, content }: &SubmittedFile) -> Option<JavaFile<'_>> {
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
        let no_setup = "";
        Some(JavaFile {
            source: Source::new(path.clone(), &text, no_setup),
            root,
            is_program,
            is_named_after_class,
            package: outline.package.clone(),
        })
    }

    /// The sources among `all_files` whose classes this file uses. Only a program has dependencies.
    fn find_dependencies(&self, all_files: &[JavaFile<'_>]) -> Vec<Source> {
        if !self.is_program {
            return Vec::new();
        }
        let mut candidates = Vec::from_iter(all_files.iter().filter(|other| self.may_use(other)));

        // If several files declare the same class, the resolver takes the first. So sort them: imported packages first,
        // then this file's own package, then files that are named after their class.
        let outline = Outline::of_text(&self.source.text);
        candidates.shared_sort_by_key(|other| {
            let is_imported = other
                .package
                .as_ref()
                .is_some_and(|package| outline.imports_from(package));
            // `false` sorts first, so each preference is negated.
            (!is_imported, other.package != self.package, !other.is_named_after_class)
        });

        let candidates = Vec::from_iter(candidates.iter().map(|other| other.source.clone()));
        let mut sources = DependencyResolver::new(&candidates).with_dependencies(&self.source);
        // The resolver's list begins with this file itself.
        sources.remove(0);
        sources
    }

    /// Whether this file may use the classes of `other`. Another program in the same folder may be another student's
    /// answer, so it counts only if its file is named after its class, which is also how javac would find it.
    fn may_use(&self, other: &JavaFile<'_>) -> bool {
        other.root == self.root && (!other.is_program || other.is_named_after_class)
    }
}
