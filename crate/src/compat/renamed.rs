//! The released names of renamed methods.

use std::borrow::Cow;
use std::sync::Arc;

use bytes::Bytes;

use crate::controller::Controller;
use crate::disk::Disk;
use crate::metadata::MetadataRecord;
use crate::node::{Instant, Outbox};
use crate::raft::{Quorum, QuorumError};
use crate::record::{Batch, RecordError};
use crate::runner::Programs;
use crate::sim::{InvariantViolation, Invariants, Machine, ProcessId, ProcessRun, World, WriteId};

/// Defines hidden methods that call their replacements.
///
/// Each row is `old_name => new_name[borrow](parameters) -> result;`. The borrow is `&` for `&self`, `&mut` for
/// `&mut self`, and empty for `self`.
macro_rules! renamed {
    ($($old:ident => $new:ident[$($borrow:tt)*]($($name:ident: $type:ty),*) $(-> $result:ty)?;)*) => {$(
        #[doc(hidden)]
        pub fn $old($($borrow)* self, $($name: $type),*) $(-> $result)? {
            self.$new($($name),*)
        }
    )*};
}

impl<T: AsRef<[u8]>> Batch<T> {
    renamed! {
        packed_records => compressed_records[&]() -> &[u8];
        unpacked_records => decompressed_records[&](limit: usize) -> Result<Cow<'_, [u8]>, RecordError>;
    }
}

impl Quorum {
    renamed! {
        next_answer => next_response[&mut]() -> Option<(u64, Option<Bytes>)>;
        answered => handle_response[&mut](disk: &mut dyn Disk, out: &mut Outbox<'_>, number: u64, frame: Option<Bytes>)
            -> Result<(), QuorumError>;
    }
}

impl Controller {
    renamed! { take_snapshot => load_snapshot[&mut](end_offset: i64, records: &[Arc<MetadataRecord>]); }
}

impl<M: Machine> World<M> {
    renamed! {
        lives => runs[&](process: ProcessId) -> &[ProcessRun];
        is_under_way => is_in_flight[&](write: WriteId) -> bool;
    }
}

impl Invariants {
    renamed! { take_broken => take_violations[&mut]() -> Vec<InvariantViolation>; }
}

impl Programs {
    renamed! {
        whom => fault_target[&mut](index: usize) -> Option<i32>;
        node_died => on_node_stopped[&mut](now: Instant, node: i32);
        node_serves => on_node_serving[&mut](now: Instant, node: i32);
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod native {
    use std::time::Duration;

    use crate::native::client::NativeClient;
    use crate::native::file_disk::FileDisk;
    use crate::native::power_cut::FlushLog;
    use crate::node::{CallId, Command, Reply};

    impl NativeClient {
        renamed! {
            ask => call[&mut](command: Command, timeout: Duration) -> Option<Reply>;
            give => submit[&mut](command: Command) -> CallId;
        }
    }

    impl FileDisk {
        renamed! { telling_flushes => with_flush_log[](flush_log: FlushLog) -> FileDisk; }
    }
}
