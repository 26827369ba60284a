//! The links that are currently cut. A proxy checks them before it forwards anything.

use std::cell::RefCell;
use std::collections::BTreeSet;

use tokio::sync::Notify;

use crate::experiment::Party;

#[derive(Default)]
pub struct CutLinks {
    /// Each cut link as its sender and its receiver.
    cut: RefCell<BTreeSet<(Party, Party)>>,
    changed: Notify,
}

impl CutLinks {
    /// Cuts or restores the link from `one` to `other` and, unless `one_way`, the link back.
    pub fn set(&self, [one, other]: &[Party; 2], one_way: bool, is_cut: bool) {
        let mut links = vec![(one.clone(), other.clone())];
        if !one_way {
            links.push((other.clone(), one.clone()));
        }

        let mut cut = self.cut.borrow_mut();
        for link in links {
            if is_cut {
                cut.insert(link);
            } else {
                cut.remove(&link);
            }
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
