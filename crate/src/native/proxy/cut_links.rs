//! The links that are currently cut. A proxy checks them before it forwards anything.

use std::cell::RefCell;
use std::collections::BTreeSet;

use tokio::sync::Notify;

use crate::simulator::script::Party;

/// The directions in which a link is cut or restored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Directions {
    /// Only from the first party to the second.
    OneWay,
    Both,
}

#[derive(Default)]
pub(crate) struct CutLinks {
    /// The links that are cut, each as its sender and its receiver.
    links: RefCell<BTreeSet<(Party, Party)>>,
    changed: Notify,
}

impl CutLinks {
    /// Cuts the link between two parties.
    pub(crate) fn cut(&self, [one, other]: &[Party; 2], directions: Directions) {
        let mut links = self.links.borrow_mut();
        links.insert((one.clone(), other.clone()));
        if directions == Directions::Both {
            links.insert((other.clone(), one.clone()));
        }
        self.changed.notify_waiters();
    }

    /// Restores the link between two parties.
    pub(crate) fn restore(&self, [one, other]: &[Party; 2], directions: Directions) {
        let mut links = self.links.borrow_mut();
        links.remove(&(one.clone(), other.clone()));
        if directions == Directions::Both {
            links.remove(&(other.clone(), one.clone()));
        }
        self.changed.notify_waiters();
    }

    /// Waits while the link from `from` to `to` is cut.
    pub(crate) async fn wait_until_connected(&self, from: &Party, to: &Party) {
        let link = (from.clone(), to.clone());
        loop {
            let changed = self.changed.notified();
            if !self.links.borrow().contains(&link) {
                return;
            }
            changed.await;
        }
    }
}
