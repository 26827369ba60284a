//! Tracks the ACLs that Apache Kafka has stored in a cluster's metadata. steplog has no authorizer and could not
//! enforce them, so it refuses to run while any exist.

use crate::basics::ordered::BTreeSet;
use crate::protocol::wire::Uuid;

use super::MetadataRecord;

#[derive(Debug, Clone, Default)]
pub(crate) struct AclIds(BTreeSet<Uuid>);

impl AclIds {
    pub(crate) fn replay(&mut self, record: &MetadataRecord) {
        match record {
            MetadataRecord::AccessControlEntry(acl) => {
                self.0.insert(acl.id);
            }
            MetadataRecord::RemoveAccessControlEntry(acl) => {
                self.0.remove(&acl.id);
            }
            _ => {}
        }
    }

    /// The error message for the operator, if there are any ACLs.
    pub(crate) fn refusal(&self) -> Option<String> {
        (!self.0.is_empty()).then(|| {
            format!(
                "this cluster has ACLs ({}), and steplog does not enforce ACLs: it would allow every request. To run \
                 without them, start Apache Kafka and delete them with kafka-acls.sh --remove",
                self.0.len()
            )
        })
    }
}
