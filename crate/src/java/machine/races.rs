//! Finds data races on the collections that have no lock, such as `HashMap`.
//!
//! The library's methods are atomic, so such a race does no harm here, although it does on a JVM. Once
//! [`Machine::search_for_races`] has been called, the machine *watches* each such collection that the program creates.
//! After a second thread has used one, a thread is *held* for a while in the middle of its method. If another thread
//! uses the collection meanwhile, and one of the two changes its structure, the program ends with a [`Race`].
//!
//! A held thread keeps its locks and signals nothing, so a program that is synchronized in any way makes the other
//! thread wait. That is why no kind of synchronization is modelled, and why a correct program is never reported.
//!
//! A change is a write of the collection's change counter. `List.set`, and a `put` for an existing key, are no change:
//! threads may do that to different elements without a lock.

use super::heap::Heap;
use super::interpreter::Slice;
use super::{Exit, Location, Machine};
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::java::bytecode::{Bytecode, Class, Function, Value};

/// How long a thread is held. It spans several polls, and the differences between the times that workers take.
const HOLD_US: u64 = 1_000_000;
/// The collections without a lock that keep their contents in another collection, which they create.
const WRAPPERS: [&str; 6] = ["ArrayDeque", "HashSet", "LinkedHashSet", "PriorityQueue", "TreeMap", "TreeSet"];
/// The class through which a view such as `Collections.synchronizedList` calls its collection.
const VIEW_GUARD: &str = "Guard";

/// Two threads that were inside one collection at the same time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Race {
    /// The sentence that names the collection's class, and the line of each thread.
    pub why: Message,
    /// The line that changes the collection.
    pub changed_at: Location,
}

/// A thread's use of a watched collection.
#[derive(Debug, Clone, Copy)]
pub(super) struct Access {
    /// The collection's index in the heap.
    collection: u32,
    site: Site,
}

/// Where and how a thread uses collections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Site {
    thread: u32,
    line: Location,
    is_change: bool,
}

#[derive(Debug, Clone)]
struct Watched {
    /// The simple name of the class that the program has asked for.
    class_name: String,
    change_counter: u16,
    /// The thread that has created the collection, until another thread uses it.
    only_user: Option<u32>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct RaceSearch {
    /// The watched collections, by their index in the heap.
    watched: BTreeMap<u32, Watched>,
    /// The sites that have had their hold. Each has only one, so that the program still finishes its work.
    held_sites: Vec<Site>,
}

impl RaceSearch {
    /// Forgets the collections that the collector has freed, because their indexes will be used again.
    pub(crate) fn forget_freed(&mut self, heap: &Heap) {
        self.watched
            .retain(|index, _| heap.get(Value::Object(*index)).is_ok());
    }
}

impl Machine {
    /// Watches the collections that the program creates from now on.
    pub(crate) fn search_for_races(&mut self) {
        self.race_search.get_or_insert_default();
    }

    /// Whether a thread is held inside a collection.
    pub(crate) fn is_holding_thread(&self) -> bool {
        self.race_search.is_some() && self.threads.iter().any(|thread| thread.held_in.is_some())
    }
}

impl<'a> Slice<'a> {
    /// Watches a new object if it stores a collection of the program. The library's own collections, such as the one
    /// inside a `ConcurrentSkipListMap`, rely on its methods being atomic.
    #[cold]
    pub(super) fn watch_if_collection(&mut self, object: Value, class: &Class) {
        let (Value::Object(index), Some(change_counter)) = (object, class.change_counter) else { return };

        let mut class_name = library_class_name(self.code, class);
        for function in self.library_calls() {
            match &function.name {
                Some((wrapper, _)) if WRAPPERS.contains(&wrapper.as_str()) => class_name = wrapper,
                _ => return,
            }
        }

        let watched = Watched { class_name: class_name.into(), change_counter, only_user: Some(self.thread_number) };
        if let Some(search) = &mut self.machine.race_search {
            search.watched.insert(index, watched);
        }
    }

    /// Examines an access to a field of `object`, which writes the slot `written` or else reads. It may hold the thread
    /// after the current instruction, or end the program.
    #[cold]
    pub(super) fn watch_field(&mut self, object: Value, written: Option<u16>) {
        let Some(access) = self.shared_access(object, written) else { return };
        let Some(search) = &mut self.machine.race_search else { return };

        let mut held = self.machine.threads.iter().filter_map(|thread| thread.held_in);
        let conflicts =
            |other: &Access| other.collection == access.collection && (other.site.is_change || access.site.is_change);
        if let Some(other) = held.find(conflicts)
            && let Some(watched) = search.watched.get(&access.collection)
        {
            let race = Race::between(other.site, access.site, &watched.class_name, self.code);
            self.machine.exit = Some(Exit::Raced(race));
            self.request_check();
        } else if !search.held_sites.contains(&access.site) {
            search.held_sites.push(access.site);
            self.thread.held_in = Some(access);
            self.thread.runs_at_us = Some(self.end_us() + HOLD_US);
            self.request_check();
        }
    }

    /// The access, if the library makes it to a watched collection that more than one thread has used.
    fn shared_access(&mut self, object: Value, written: Option<u16>) -> Option<Access> {
        let Value::Object(collection) = object else { return None };
        let watched = self.machine.race_search.as_ref()?.watched.get(&collection)?;
        let is_change = written == Some(watched.change_counter);
        let is_only_user = watched.only_user == Some(self.thread_number);
        // The program's own code can use only the fields that its subclass has added.
        self.library_calls().next()?;

        // A view that allows changes is a synchronized one. Our library copies such a view by iterating in some places
        // where Java's holds the lock, so its collection must not be watched.
        let is_guard = |function: &Function| function.name.as_ref().is_some_and(|(class, _)| class == VIEW_GUARD);
        if is_change && self.library_calls().any(is_guard) {
            self.machine.race_search.as_mut()?.watched.remove(&collection);
            return None;
        }
        if is_only_user {
            return None;
        }

        self.machine
            .race_search
            .as_mut()?
            .watched
            .get_mut(&collection)?
            .only_user = None;
        let line = self.thread.location(self.code)?;
        Some(Access { collection, site: Site { thread: self.thread_number, line, is_change } })
    }

    /// The library's functions on top of the thread's stack, the innermost first.
    fn library_calls(&self) -> impl Iterator<Item = &'a Function> {
        let code = self.code;
        let frames = self.thread.frames.iter().rev();
        frames
            .filter_map(|frame| code.functions.get(frame.function as usize))
            .take_while(|function| function.origin.is_none())
    }
}

impl Race {
    fn between(held: Site, entering: Site, collection: &str, code: &Bytecode) -> Race {
        let (change, other) = if held.is_change { (held, entering) } else { (entering, held) };
        let changed_at = file_and_line(change.line, code);
        let used_at = file_and_line(other.line, code);
        Race { why: message!("java-data-race", changed_at, used_at, collection), changed_at: change.line }
    }
}

/// A line as in a stack trace, such as `Billing.java:12`.
fn file_and_line(Location { source, line }: Location, code: &Bytecode) -> String {
    let mut origins = code.functions.iter().filter_map(|function| function.origin.as_ref());
    let file = origins
        .find(|origin| origin.source == source)
        .map_or("", |origin| &origin.file);
    format!("{file}:{line}")
}

/// The simple name of a collection's class, or of the library's class that it extends.
fn library_class_name<'a>(code: &'a Bytecode, class: &'a Class) -> &'a str {
    let mut lineage = std::iter::successors(Some(class), |class| code.classes.get(class.superclass? as usize));
    &lineage
        .find(|class| class.name.starts_with("java.util."))
        .unwrap_or(class)
        .simple_name
}
