//! Fits an answer that was written in an IDE into an exercise.
//!
//! To run on a JVM, the answer's file contains stand-ins: its own `handle`, `db`, settings and set-up. In the exercise,
//! the run supplies all of those, so the stand-ins are removed.

use super::customary::{DATABASE, HANDLE, NAMES, jvm_stand_ins};
use super::library::with_library;
use crate::java::{Outline, Source, erase_members, redirect_references};
use crate::simulator::experiment::Experiment;

impl Experiment {
    /// Returns `text` without the stand-ins that the reader has left unchanged.
    pub(crate) fn without_jvm_stand_ins(&self, client: &str, text: &str) -> String {
        let Some(program) = self.java_program(client) else { return text.to_owned() };
        let stand_ins = jvm_stand_ins(&program.with_fixed(&self.java_config(client)), self.own_topics());
        erase_members(&erase_members(text, &stand_ins), &program.files[0].setup)
    }

    /// Makes an answer of several files the client's program. `text` is the main file, without its stand-ins, and
    /// `others` are the remaining files. Does nothing for an answer of one file.
    ///
    /// The main file becomes a fragment, so that the exercise's members, such as `handle`, are added to its generated
    /// class. The other files then import those members from that class.
    pub(crate) fn add_answer_files(&mut self, client: &str, text: &str, others: &[Source]) {
        if others.is_empty() {
            return;
        }
        let Some(program) = self.java_program_of_client_mut(client) else { return };

        let files = &mut program.files;
        let outline = Outline::of_text(text);
        // The main file is `files[0]`, and the other files follow it directly.
        files.splice(1..1, others.iter().cloned());
        text.clone_into(&mut files[0].text);
        // A file with any member outside a class is a fragment. An empty initializer is such a member.
        files[0].supplied.push("static {}".to_owned());

        let declares = |name: &str| {
            outline
                .items
                .iter()
                .any(|item| item.name == name && item.is_declaration())
        };
        for (name, member) in [("handle", HANDLE), ("db", DATABASE)] {
            let is_used_by_others = || others.iter().any(|other| Outline::of_text(&other.text).has(&[name]));
            if !declares(name) && is_used_by_others() {
                files[0].supplied.push(format!("public {member}"));
            }
        }

        // A syntax error is left for the check to report.
        let Ok(Some(class)) = with_library(|library| library.read(files).ok()?.fragment_class()) else { return };
        let package = outline
            .package
            .as_ref()
            .map(|name| format!("{name}."))
            .unwrap_or_default();

        // The other files may refer to stand-ins that are now erased. Those references go to the generated class.
        let setup = files[0].setup.clone();
        let setup = Outline::of_text(&setup);
        let is_erased = |name: &str| !declares(name) && (NAMES.contains(&name) || setup.declares(name));
        for other in &mut files[1..=others.len()] {
            other.text = redirect_references(&other.text, &outline, &class, &is_erased);
            other.setup = format!("import static {package}{class}.*;");
        }
    }
}
