//! Decides which of the declarations that [`Supplier`] has found stay, and writes the errors for the other names.
//!
//! A declaration *stays* if the listing may run with it. A placeholder never stays. Nor does an invented value that can
//! decide a branch, since the program's behaviour would then be made up. Such a declaration is only *offered*: its name
//! is reported as an error, with a correction that adds the declaration to the listing for the reader to edit.

use super::{Declaration, MAIN_SOURCE, Origin, Supplied, SuppliedName, Supplier, first_line, is_fixable};
use crate::basics::message::message;
use crate::basics::sorting::SharedSort;
use crate::java::{CompileError, Correction, Role, offer_repair};
use crate::simulator::experiment::java::customary::Analysis;

/// An error that is reported to the reader.
struct ReportedError {
    error: CompileError,
    /// The declaration to offer for the error's unresolved name, if one has been tried.
    offered_code: Option<String>,
}

impl Declaration {
    /// The error with which the declaration is offered, or `None` if the declaration stays.
    fn offer(&self, decides_branch: bool) -> Option<ReportedError> {
        let stays = match self.candidate.origin {
            Origin::Copied { .. } | Origin::Usual => true,
            Origin::Invented | Origin::InventedData => !decides_branch,
            Origin::Placeholder => false,
        };
        if stays {
            return None;
        }

        // The error is always there. Only `Supplier::add` makes a declaration without one, and those have returned
        // above, because they are `Copied` or `Usual`.
        let error = self.error.clone()?;
        Some(ReportedError { error, offered_code: Some(self.candidate.code.clone()) })
    }

    fn supplied_name(&self) -> SuppliedName {
        SuppliedName {
            name: self.name.clone(),
            is_from_earlier: matches!(self.candidate.origin, Origin::Copied { .. }),
            is_invented_data: self.candidate.origin == Origin::InventedData,
            code: self.candidate.code.clone(),
        }
    }
}

impl Supplier<'_> {
    /// Divides the declarations into those that stay, and those that are only offered along with their errors.
    ///
    /// `analysis` is the check of the listing with all the declarations, so it has only the errors that they leave.
    pub(super) fn finish(self, analysis: Analysis) -> Supplied {
        let deciding = self.deciding_declarations(&analysis);

        let mut names = Vec::new();
        let mut reported = Vec::new();
        for (index, declaration) in self.declarations.iter().enumerate() {
            let decides_branch = deciding.contains(&index);
            match declaration.offer(decides_branch) {
                Some(offer) => reported.push(offer),
                None => names.push(declaration.supplied_name()),
            }
        }

        // A declaration that is only offered may have the wrong type, and so cause errors of its own. Those would
        // mislead the reader, so beside an offer an error is reported only if a declaration or a correction can fix it.
        let has_offer = !reported.is_empty();
        for error in analysis.errors {
            if !has_offer || is_fixable(&error) {
                reported.push(ReportedError { error, offered_code: None });
            }
        }
        reported.shared_sort_by_key(|ReportedError { error, .. }| (error.source, error.at()));

        // The sources have the offered declarations too. Each offer is an error, so such sources do not run.
        let sources = self.sources();
        Supplied { errors: offer_repair(&sources, self.with_advice(reported)), sources, names }
    }

    /// The indexes of the declarations whose values can decide a branch of the program. The branches inside a
    /// declaration of [`Origin::Usual`], such as a handler, do not count.
    fn deciding_declarations(&self, analysis: &Analysis) -> Vec<usize> {
        let is_ignored = |line| {
            self.declaration_at(MAIN_SOURCE, line)
                .is_some_and(|index| self.declarations[index].candidate.origin == Origin::Usual)
        };
        let lines = analysis.usage.flow.deciding_lines(&is_ignored);
        lines
            .into_iter()
            .filter_map(|line| self.declaration_at(MAIN_SOURCE, line))
            .collect()
    }

    /// Adds advice to each error about an unresolved variable or method. Any other error keeps its message.
    ///
    /// If the advice is to declare the name, only the first error about that name is kept. The last error with that
    /// advice gets a correction that declares all such names.
    fn with_advice(&self, reported: Vec<ReportedError>) -> Vec<CompileError> {
        let mut errors = Vec::new();
        let mut offered_names = Vec::new();
        // The offered declarations, each followed by a line break.
        let mut offered_text = String::new();
        // The index in `errors` of the last error whose declaration is offered.
        let mut last_offer = None;
        for ReportedError { mut error, offered_code } in reported {
            let Some(name) = error.unresolved.take() else {
                errors.push(error);
                continue;
            };
            if name.role == Role::Class {
                errors.push(error);
                continue;
            }
            // One offer for a name is enough, however often the listing uses the name.
            if offered_names.contains(&name.name) {
                continue;
            }

            let missing = if name.is_method {
                message!("fragment-unknown-method", name = name.name)
            } else {
                message!("fragment-unknown-variable", name = name.name)
            };
            error.message = if self.is_out_of_scope(&error, &name) {
                message!("fragment-out-of-scope", missing)
            } else if let Some(nearest) = self.intended_name(&name) {
                message!("did-you-mean", message = missing, nearest)
            } else if error.source != MAIN_SOURCE {
                message!("fragment-declare-there", missing)
            } else {
                let code = offered_code.unwrap_or_else(|| self.samples.offer(&name));
                offered_names.push(name.name.clone());
                offered_text.push_str(&code);
                offered_text.push('\n');
                last_offer = Some(errors.len());
                message!("fragment-declare", missing, code = first_line(&code))
            };
            errors.push(error);
        }

        if let Some(last_offer) = last_offer {
            errors[last_offer].correction = Some(Correction {
                needs_edit: true,
                label: message!("fragment-add-declarations", count = offered_names.len()),
                text: self.listing_with(&offered_text),
            });
        }
        errors
    }

    /// The text of the listing, with `declarations` between its head, which has the imports, and the rest.
    fn listing_with(&self, declarations: &str) -> String {
        let (head, rest) = self.listing.text.split_at(self.outline.head_length());
        let separator = if head.is_empty() { "" } else { "\n" };
        format!("{head}{separator}{declarations}{rest}")
    }
}
