//! Finds the settings that a fragment prepares for a supplied client, and the point at which to create the client.
//!
//! A *fragment* is a listing that is not a whole Java file, and its *parts* are its top-level statements and
//! declarations. A *supplied* client is one that the fragment uses without creating it. In this fragment, the client's
//! [`Opening`] is before the second part, with the variable `props`:
//!
//! ```java
//! props.put("acks", "all");
//! producer.send(record);
//! props.put("linger.ms", "5"); // Too late, so the reader gets a note.
//! ```
//!
//! `props` is supplied too, unless the fragment declares it. A reference to a supplied name `is_to_context()`.

use super::{Client, Fragment, client_kind};
use crate::basics::message::{Message, message};
use crate::java::{ItemKind, PartKind, Reference};
use crate::simulator::experiment::java::settings::{ClientKeys, set_key};
use crate::simulator::script::ClientKind;

/// Where `main` creates a client from settings that the fragment has prepared.
#[derive(Clone, Copy)]
pub(super) struct Opening<'a> {
    /// The variable with the settings.
    pub variable: &'a str,
    /// The index of the part before which the client is created.
    pub before_part: usize,
}

/// One part uses a name that another part declares. Both are indexes.
struct Dependency {
    user: usize,
    declarer: usize,
}

impl<'a> Fragment<'a> {
    /// The variable with the settings for a supplied client: `props`, or else a map that has no other purpose.
    ///
    /// Returns `None` if the fragment creates a client of this kind itself.
    pub(super) fn settings_variable(&self, kind: ClientKind) -> Option<&'a str> {
        let constructors = self.references.iter().filter(|call| call.is_constructor());
        let created = Vec::from_iter(constructors.filter_map(|call| client_kind(&call.owner)));
        if created.contains(&kind) {
            return None;
        }

        // If the fragment creates a client itself, the `props` that it declares are for that client.
        let declares_spare_props = created.is_empty() && self.declaring_part("props").is_some();
        let uses_supplied_props = self
            .references
            .iter()
            .any(|reference| reference.is_to_context() && reference.name == "props");
        if declares_spare_props || uses_supplied_props {
            return Some("props");
        }

        let keys = ClientKeys::new();
        self.outline
            .top_level()
            .map(|item| item.name)
            .find(|name| self.holds_only_settings(name, kind, &keys))
    }

    /// Whether the variable is a map that holds only settings for this kind of client.
    ///
    /// At least one client key must be put into it, and each such key must be valid for `kind`. The variable must also
    /// appear only as the receiver of calls, as in `config.put(…)`, and so is not passed to anything else.
    fn holds_only_settings(&self, variable: &str, kind: ClientKind, keys: &ClientKeys) -> bool {
        let calls = self.references_where(&|call| call.receiver.as_deref() == Some(variable));
        let mentions = self
            .outline
            .mentioned
            .iter()
            .filter(|name| **name == variable)
            .count();

        let put_keys = calls.iter().filter_map(|call| set_key(call));
        let client_keys = Vec::from_iter(put_keys.filter(|key| keys.is_known(key)));
        let has_only_keys_of_kind =
            !client_keys.is_empty() && client_keys.iter().all(|key| keys.find(kind, key).is_some());
        let is_only_receiver = calls.len() == mentions;
        has_only_keys_of_kind && is_only_receiver
    }

    /// Where `main` creates the client from the settings in `variable`: right before the client's first use.
    ///
    /// Returns `None` if the client must exist before `main` runs, or if the fragment has neither declared nor used
    /// `variable` by the client's first use.
    pub(super) fn opening(&self, client: &Client<'_>, variable: &'a str) -> Option<Opening<'a>> {
        if !self.has_main {
            return None;
        }

        let parts = &self.outline.parts;
        let using_parts = self.parts_that_run_client(client);
        let is_needed_by_field = using_parts.iter().any(|index| parts[*index].kind == PartKind::Member);
        if is_needed_by_field {
            return None;
        }

        // If no statement uses the client, it is created after the last part.
        let first_statement = using_parts.into_iter().find(|index| parts[*index].is_statement());
        let before_part = first_statement.unwrap_or(parts.len());
        self.is_prepared(variable, before_part)
            .then_some(Opening { variable, before_part })
    }

    /// The ascending indexes of the parts that use the client, directly or through what other parts declare.
    ///
    /// The declaration of a method is left out, because it runs nothing. The parts that call the method are included.
    fn parts_that_run_client(&self, client: &Client<'_>) -> Vec<usize> {
        let outline = self.outline;
        let dependencies = self.dependencies();

        let mut pending = Vec::from_iter(client.uses.iter().map(|reference| outline.part_at(reference.at)));
        let mut is_user = vec![false; outline.parts.len()];
        while let Some(part) = pending.pop() {
            if is_user[part] {
                continue;
            }
            is_user[part] = true;
            for dependency in &dependencies {
                if dependency.declarer == part {
                    pending.push(dependency.user);
                }
            }
        }

        for method in outline.top_level().filter(|item| item.kind == ItemKind::Method) {
            is_user[outline.part_at(method.at)] = false;
        }
        (0..is_user.len()).filter(|part| is_user[*part]).collect()
    }

    fn dependencies(&self) -> Vec<Dependency> {
        let mut dependencies = Vec::new();
        for reference in self.references {
            if !reference.is_to_context()
                && let Some(declared_at) = reference.declared_at
            {
                let declarer = self.outline.part_at(declared_at);
                let user = self.outline.part_at(reference.at);
                dependencies.push(Dependency { user, declarer });
            }
        }
        dependencies
    }

    /// The index of the part that declares `name` at the top level.
    pub(super) fn declaring_part(&self, name: &str) -> Option<usize> {
        let item = self.outline.top_level().find(|item| item.name == name)?;
        Some(self.outline.part_at(item.at))
    }

    /// Whether a part before `before` declares the variable, or uses the supplied one of that name.
    fn is_prepared(&self, variable: &str, before: usize) -> bool {
        let is_earlier_use = |reference: &&Reference| {
            reference.is_to_context() && reference.name == variable && self.outline.part_at(reference.at) < before
        };
        self.references.iter().any(is_earlier_use) || self.declaring_part(variable).is_some_and(|part| part < before)
    }

    /// A note for the reader if the fragment sets one of the client's keys too late, after the client is created.
    ///
    /// Without an `opening`, the client is created before any statement runs, so every setting is too late.
    pub(super) fn late_setting_note(
        &self,
        client: &Client<'_>,
        variable: &str,
        opening: Option<Opening<'_>>,
    ) -> Option<Message> {
        // The reader does not see a client that only the hidden set-up code uses.
        let is_in_setup = |reference: &&Reference| self.outline.parts[self.outline.part_at(reference.at)].is_setup;
        if client.uses.iter().all(is_in_setup) {
            return None;
        }

        let keys = client.kind.known_keys();
        let late = self.references.iter().find(|call| {
            call.receiver.as_deref() == Some(variable)
                && set_key(call).is_some_and(|key| keys.iter().any(|known| known.name == key))
                && opening.is_none_or(|opening| self.is_statement_from(call, opening.before_part))
        })?;
        Some(message!("fragment-late-setting", client = client.name, line = late.at.line, variable))
    }
}
