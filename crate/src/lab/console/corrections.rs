//! Suggests a correction for a Kafka tool's command that has failed.
//!
//! The correction is what the user probably meant, in a form that Kafka 4 and this cluster accept. It is returned as
//! hints, which are sentences, and offers, which are command lines that the user can run.
//!
//! [`Corrector::correct_arguments`] edits the arguments in steps. For `kafka-topics --zookeeper zk:2181 --describe
//! --topic <topic>`, it replaces the old flag (`spelling`) and then the placeholder (`placeholders`). Next it corrects
//! files, the replication factor and broker IDs. Last, `preparations` finds a command that must run first, such as one
//! that creates a missing topic.

use super::cluster::works_on_group;
use super::commands::Call;
use super::files::Files;
use super::outcome::{Offer, Outcome};
use super::placeholders::is_placeholder_of;
use super::spelling::{split_topic_configs, update_flags};
use super::variables::UnsetVariable;
use super::{Arguments, ClusterAccess};
use crate::basics::message::{Message, message};
use crate::basics::sh::quote;
use crate::kafka::tools::{FileKind, PROPOSED_HEADING, ToolKind};

/// The keys, or the beginnings of keys, that configure TLS or SASL. The simulated cluster has neither.
pub(super) const SECURITY_KEYS: [&str; 3] = ["security.protocol", "sasl.", "ssl."];

pub(super) struct Corrector<'a> {
    pub files: &'a Files,
    pub cluster: &'a dyn ClusterAccess,
}

impl Corrector<'_> {
    /// The hints and corrections for a tool that has exited.
    ///
    /// A tool that has succeeded is corrected in two cases: its topic or group is a placeholder such as `<topic>`, or
    /// it resets `--all-topics` of a group that does not exist.
    pub(crate) fn correct(&self, call: &Call<'_>, kind: ToolKind, has_failed: bool) -> Outcome {
        // The user has assigned the variable, but its value has not reached this command, and a hint has already said
        // why. The variable is no placeholder, so an example value would not correct the command.
        if call.unset_variable.is_some_and(UnsetVariable::has_value_elsewhere) {
            return Outcome::default();
        }

        let (program, given) = call.split_program();
        let has_placeholder = |flag| given.value(flag).is_some_and(|value| is_placeholder_of(flag, value));

        let mut outcome = Outcome::default();
        if has_failed || has_placeholder("topic") || has_placeholder("group") {
            outcome = self.correct_arguments(&program, kind, given.clone(), Some(&given));
        } else if given.has("all-topics") {
            let preparation = self.group_preparation(kind, &given, &mut outcome);
            if let Some(preparation) = preparation {
                offer_first(&mut outcome, preparation, given.command_line(&program));
            }
        }

        outcome.hints.extend(self.group_hint(kind, &given));
        outcome
    }

    /// Says why the tool cannot work on the group that the arguments name, if it cannot.
    fn group_hint(&self, kind: ToolKind, arguments: &Arguments) -> Option<Message> {
        let id = arguments.value("group")?;
        let group = self.cluster.groups().into_iter().find(|group| group.group_id == id)?;

        if works_on_group(kind, &group) {
            let needs_empty_group = arguments.changes_group() && !group.members.is_empty();
            needs_empty_group.then(|| message!("correction-group-has-members"))
        } else if group.group_type == "share" {
            Some(message!("correction-share-group"))
        } else {
            Some(message!("correction-consumer-group"))
        }
    }

    /// Applies every correction to `arguments`, and offers the resulting command.
    ///
    /// `given` are the arguments as the user typed them, or `None` if the user typed another program's name. If the
    /// result equals `given` and needs no preparation, it is not offered.
    pub(crate) fn correct_arguments(
        &self,
        program: &str,
        kind: ToolKind,
        mut arguments: Arguments,
        given: Option<&Arguments>,
    ) -> Outcome {
        let mut program = program.to_owned();
        let mut outcome = Outcome::default();

        for flag in update_flags(kind, &mut arguments) {
            outcome.hints.push(message!("correction-leaves-out", flag));
        }
        self.fill_placeholders(kind, &mut arguments, &mut outcome);
        self.correct_files(kind, &mut arguments, &mut outcome);
        self.correct_replication_factor(&mut arguments, &mut outcome);
        self.correct_broker_ids(kind, &mut arguments, &mut outcome);

        // The commands that must run before the corrected one.
        let mut preparations = Vec::from_iter(self.preparation(kind, &mut arguments, &mut outcome));
        // `kafka-topics --alter --config` no longer exists. The configs move to `kafka-configs`, and a change of the
        // partition count stays with `kafka-topics`.
        if kind == ToolKind::Topics
            && let Some(topics_arguments) = split_topic_configs(&mut arguments)
        {
            if topics_arguments.has("partitions") {
                preparations.push(topics_arguments.command_line(&program));
            }
            "kafka-configs.sh".clone_into(&mut program);
            outcome.hints.push(message!("correction-topic-configs"));
        }

        let is_changed = given != Some(&arguments);
        if is_changed || !preparations.is_empty() {
            offer_first(&mut outcome, preparations.join(" && "), arguments.command_line(&program));
        }

        // Offer a topic with a similar name only to a command that reads. A wrong guess must not modify a topic.
        let only_reads = arguments.has("describe") || kind == ToolKind::GetOffsets;
        if only_reads && let Some(similar) = arguments.value("topic").and_then(|topic| self.similar_topic(topic)) {
            arguments.replace("topic", &["--topic", &similar]);
            let no_preparation = String::new();
            offer_first(&mut outcome, no_preparation, arguments.command_line(&program));
        }
        outcome
    }

    fn correct_replication_factor(&self, arguments: &mut Arguments, outcome: &mut Outcome) {
        let brokers = self.cluster.experiment().brokers().count();
        let factor = arguments
            .value("replication-factor")
            .and_then(|factor| factor.parse::<usize>().ok());

        if factor.is_some_and(|factor| factor > brokers) {
            arguments.replace("replication-factor", &["--replication-factor", &brokers.to_string()]);
            outcome.hints.push(message!("correction-replication-factor", brokers));
        }
    }

    /// Replaces the ids of brokers that do not exist. Tutorials often count their brokers from 0.
    fn correct_broker_ids(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        let ids: Vec<String> = self
            .cluster
            .experiment()
            .brokers()
            .map(|node| node.id.to_string())
            .collect();
        // The flag that names brokers, and the IDs of its corrected value.
        let first_id = ids.get(..1).unwrap_or_default();
        let (flag, corrected_ids) = match kind {
            ToolKind::ReassignPartitions | ToolKind::LogDirs => ("broker-list", ids.as_slice()),
            // A deletion is never redirected to a broker that the user has not named.
            ToolKind::Configs if arguments.has("delete-config") => return,
            ToolKind::Configs if arguments.value("entity-type") == Some("brokers") => ("entity-name", first_id),
            ToolKind::Configs => ("broker", first_id),
            _ => return,
        };

        let is_known = |id: &str| ids.iter().any(|known| known == id.trim());
        let is_wrong = arguments
            .value(flag)
            .is_some_and(|listed| !listed.split(',').all(is_known));
        if is_wrong {
            arguments.replace(flag, &[&format!("--{flag}"), &corrected_ids.join(",")]);
        }

        // A reassignment always gets the hint, because the wrong IDs may be in its JSON file.
        if is_wrong || kind == ToolKind::ReassignPartitions {
            outcome
                .hints
                .push(message!("correction-broker-ids", ids = ids.join(", ")));
        }
    }

    /// Corrects the files that the arguments name. Each file gets the first of these that applies:
    ///
    /// 1. If it configures security, a hint that the cluster has none.
    /// 2. If it has the whole output of `--generate`, an offer to keep only the proposed JSON.
    /// 3. If it is missing, or is a plain text file, an offer of the editor.
    ///
    /// In addition, a properties file that is missing or configures security is removed from the arguments.
    fn correct_files(&self, kind: ToolKind, arguments: &mut Arguments, outcome: &mut Outcome) {
        for (file_kind, path) in kind.files(&arguments.words()) {
            if path.starts_with("/dev/") {
                continue;
            }

            let mut ignored_hints = Outcome::default();
            let text = self.files.text_of(self.cluster, &path, &mut ignored_hints);
            let file_contains = |part: &str| text.as_ref().is_some_and(|text| text.contains(part));
            let is_missing = text.is_none();
            let configures_security = SECURITY_KEYS.into_iter().any(file_contains);

            if configures_security {
                outcome.hints.push(message!("correction-no-security"));
            } else if file_contains(PROPOSED_HEADING) {
                outcome.hints.push(message!("correction-proposed-json"));
                outcome.offers.push(Offer::Command(command_to_keep_proposal(&path)));
            } else if is_missing || file_kind == FileKind::Text {
                outcome.offers.push(Offer::Command(format!("vi {}", quote(&path))));
            }

            if file_kind == FileKind::Properties && (configures_security || is_missing) {
                leave_out_file(&path, arguments, outcome);
            }
        }
    }
}

/// Offers a corrected command ahead of all other offers. `preparation` runs before it, and may be empty.
fn offer_first(outcome: &mut Outcome, preparation: String, program: String) {
    outcome.offers.insert(0, Offer::Corrected { preparation, program });
}

/// The command that reduces a file with the output of `--generate` to the proposed assignment, which is the last line
/// that begins with a brace.
fn command_to_keep_proposal(path: &str) -> String {
    let path = quote(path);
    format!("JSON=$(grep '^{{' {path} | tail -n 1); echo \"$JSON\" > {path}")
}

/// Removes the flag whose value is this path, and says so in a hint.
fn leave_out_file(path: &str, arguments: &mut Arguments, outcome: &mut Outcome) {
    let flag = arguments
        .flags()
        .find(|flag| flag.value == Some(path))
        .map(|flag| flag.name.to_owned());
    if let Some(flag) = flag {
        arguments.replace(&flag, &[]);
        outcome.hints.push(message!("correction-leaves-out", flag));
    }
}
