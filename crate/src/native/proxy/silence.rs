//! The links that are currently cut. A proxy checks them before it forwards anything.

use std::cell::RefCell;
use std::collections::BTreeSet;

use tokio::sync::Notify;

use crate::experiment::Party;

#[derive(Default)]
pub struct Silences {
    /// From whom, to whom.
    cut: RefCell<BTreeSet<(Party, Party)>>,
    changed: Notify,
}

impl Silences {
    pub fn set(&self, [one, other]: &[Party; 2], one_way: bool, is_cut: bool) {
        let mut cut = self.cut.borrow_mut();
        for way in [(one, other), (other, one)].into_iter().take(if one_way { 1 } else { 2 }) {
            let way = (way.0.clone(), way.1.clone());
            match is_cut {
                true => cut.insert(way),
                false => cut.remove(&way),
            };
        }
        self.changed.notify_waiters();
    }

    /// Waits until something can pass from one to the other.
    pub async fn end(&self, from: &Party, to: &Party) {
        let way = (from.clone(), to.clone());
        loop {
            let changed = self.changed.notified();
            if !self.cut.borrow().contains(&way) {
                return;
            }
            changed.await;
        }
    }
}
