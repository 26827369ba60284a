//! The links that are currently cut. A proxy checks them before it forwards anything.

use std::cell::RefCell;
use std::collections::BTreeSet;

use tokio::sync::Notify;

use crate::experiment::Party;

#[derive(Default)]
pub struct CutLinks {
    /// Senders and receivers.
    cut: RefCell<BTreeSet<(Party, Party)>>,
    changed: Notify,
}

impl CutLinks {
    pub fn set(&self, [one, other]: &[Party; 2], one_way: bool, is_cut: bool) {
        let mut cut = self.cut.borrow_mut();
        for link in [(one, other), (other, one)]
            .into_iter()
            .take(if one_way { 1 } else { 2 })
        {
            let link = (link.0.clone(), link.1.clone());
            match is_cut {
                true => cut.insert(link),
                false => cut.remove(&link),
            };
        }
        self.changed.notify_waiters();
    }

    /// Waits while the link from `from` to `to` is cut.
    pub async fn wait_until_connected(&self, from: &Party, to: &Party) {
        let link = (from.clone(), to.clone());
        loop {
            let changed = self.changed.notified();
            if !self.cut.borrow().contains(&link) {
                return;
            }
            changed.await;
        }
    }
}
