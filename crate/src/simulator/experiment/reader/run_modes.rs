//! Reads the run modes in which an experiment runs, such as the page or real processes. The file calls them `places`.
//!
//! Every mode ends up in one of two lists: those in which the experiment runs, and those that are *left out*, each with
//! a reason. The file can list the former in `places`, and the latter as `[[left_out]]`.

use super::scenario::Reader;
use super::section::Section;
use crate::basics::message::{Language, message};
use crate::simulator::experiment::{Cluster, LeftOut, RunMode, Text};

const RUN_MODES: [(&str, RunMode); 4] = [
    (RunMode::Page.name(), RunMode::Page),
    (RunMode::Run.name(), RunMode::Run),
    (RunMode::Real.name(), RunMode::Real),
    (RunMode::Bootstrap.name(), RunMode::Bootstrap),
];

impl<'a> Reader<'a> {
    /// Returns the modes in which the experiment runs, and each remaining mode with the reason that it is left out.
    pub(super) fn run_modes(&self, root: &mut Section<'a>, cluster: &Cluster) -> (Vec<RunMode>, Vec<LeftOut>) {
        let listed = root.given("places", |root, key| root.words(key, &RUN_MODES));
        let mut left_out = self.left_out(root, listed.as_deref().unwrap_or_default());

        // Only the simulator can disable protocol rules.
        let is_possible = |mode: &RunMode| cluster.rules_off.is_empty() || matches!(mode, RunMode::Page | RunMode::Run);
        if !listed.iter().flatten().all(is_possible) {
            let message = message!("file-rules-off-on-real-nodes");
            self.source.report_at(root.byte_of("places"), message);
        }

        // Without `places`, the experiment runs in every possible mode that is not left out.
        let not_left_out: Vec<RunMode> = RunMode::ALL
            .into_iter()
            .filter(|mode| left_out.iter().all(|left| left.place != *mode))
            .collect();
        let modes = listed.unwrap_or_else(|| not_left_out.iter().copied().filter(is_possible).collect());

        // A mode that neither runs nor has a reason in the file gets a standard reason.
        for mode in not_left_out.into_iter().filter(|mode| !modes.contains(mode)) {
            let reason = if is_possible(&mode) {
                message!("file-run-mode-unlisted")
            } else {
                message!("file-run-mode-keeps-rules")
            };
            let reason = Text { en: reason.text(Language::English), zh: reason.text(Language::Chinese) };
            left_out.push(LeftOut { place: mode, reason });
        }
        (modes, left_out)
    }

    /// Reads each `[[left_out]]`. Reports a mode that is left out twice, or is also `listed` in `places`.
    fn left_out(&self, root: &mut Section<'a>, listed: &[RunMode]) -> Vec<LeftOut> {
        let mut left_out: Vec<LeftOut> = Vec::new();
        for mut section in root.sections("left_out", "[[left_out]]") {
            let mode = section.checked("place", |section, key| section.word(key, &RUN_MODES));
            let reason = section.checked("reason", Section::localized);
            if let (Some(mode), Some(reason)) = (mode, reason) {
                if listed.contains(&mode) || left_out.iter().any(|earlier| earlier.place == mode) {
                    let message = message!("file-duplicate-run-mode", mode = mode.name());
                    self.source.report_at(section.byte_of("place"), message);
                }
                left_out.push(LeftOut { place: mode, reason });
            }
            section.finish();
        }
        left_out
    }
}
