//! A graph of where a program's values come from, which tells the members that can decide a branch, and the
//! constants that reach a call.
//!
//! It ignores the order of statements and takes methods of one name for one, so it may find too many.

use serde::Serialize;

use super::symbols::{FieldId, VariableId};
use crate::java::syntax::tree::Name;
use crate::ordered::BTreeMap;

/// An index. Code without a graph gets 0.
pub type Node = usize;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Holder {
    Variable(VariableId),
    Field(FieldId),
    /// By the name of the method, or of a constructor's class.
    Parameter(Name, usize),
    Result(Name),
}

#[derive(Debug, Default)]
pub(super) enum Value {
    /// That of one of its sources, or a collection of them.
    #[default]
    Passed,
    String(String),
    Int(i32),
    /// It is known only when the program runs, or it is a constant of another type.
    Computed,
}

/// The constants that a value may be, or may contain. Only a string can be a name: the number in
/// `new ArrayList<>(4)` is a capacity.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Constants {
    strings: Vec<String>,
    numbers: Vec<i32>,
}

#[derive(Debug, Default)]
struct Vertex {
    sources: Vec<Node>,
    users: Vec<Node>,
    /// What is stored into the object that it refers to.
    contents: Vec<Node>,
    is_immutable: bool,
    is_read: bool,
    value: Value,
    /// That of a member of the first file.
    line: Option<u32>,
}

/// The default records nothing.
#[derive(Debug, Default)]
pub(crate) struct DataFlow {
    vertices: Vec<Vertex>,
    holders: BTreeMap<Holder, Node>,
    /// What the expressions that are being compiled have read.
    operands: Vec<Node>,
    /// Each with its line, if that is in the first file.
    conditions: Vec<(Node, Option<u32>)>,
}

impl DataFlow {
    pub(super) fn recording() -> DataFlow {
        DataFlow { vertices: vec![Vertex::default()], ..DataFlow::default() }
    }

    pub(super) fn is_recording(&self) -> bool {
        !self.vertices.is_empty()
    }

    pub(super) fn add_node(&mut self) -> Node {
        let node = self.vertices.len();
        self.vertices.extend(self.is_recording().then(Vertex::default));
        node
    }

    pub(super) fn node_of(&mut self, holder: Holder) -> Node {
        if !self.is_recording() {
            return 0;
        }
        self.holders.get(&holder).copied().unwrap_or_else(|| {
            let node = self.add_node();
            self.holders.insert(holder, node);
            node
        })
    }

    pub(super) fn link(&mut self, source: Node, user: Node) {
        if self.is_recording() {
            self.vertices[user].sources.push(source);
            self.vertices[source].users.push(user);
        }
    }

    pub(super) fn mark(&self) -> usize {
        self.operands.len()
    }

    pub(super) fn push(&mut self, node: Node) {
        self.operands.extend(self.is_recording().then_some(node));
    }

    pub(super) fn take(&mut self, mark: usize) -> Vec<Node> {
        self.operands.split_off(mark.min(self.operands.len()))
    }

    /// Replaces the operands since `mark` with one that comes from them all.
    pub(super) fn merge(&mut self, mark: usize) -> Node {
        let node = self.add_node();
        self.move_to(mark, node);
        self.push(node);
        node
    }

    /// As [`DataFlow::merge`], for a value that is not just passed on.
    pub(super) fn merge_as(&mut self, mark: usize, value: Value) {
        let node = self.merge(mark);
        if let Some(vertex) = self.vertices.get_mut(node) {
            vertex.value = value;
        }
    }

    /// The latest so many operands.
    pub(super) fn latest(&self, count: usize) -> Vec<Node> {
        self.operands[self.operands.len().saturating_sub(count)..].to_vec()
    }

    pub fn constants(&self, node: Node) -> Constants {
        let mut constants = Constants::default();
        let mut seen = vec![false; self.vertices.len()];
        let mut pending = vec![node];

        while let Some(node) = pending.pop() {
            if std::mem::replace(&mut seen[node], true) {
                continue;
            }

            let vertex = &self.vertices[node];
            match &vertex.value {
                Value::Passed => pending.extend(vertex.sources.iter().chain(&vertex.contents).rev()),
                Value::String(text) => constants.strings.push(text.clone()),
                Value::Int(number) => constants.numbers.push(*number),
                Value::Computed => {}
            }
        }
        constants
    }

    pub(super) fn move_to(&mut self, mark: usize, user: Node) {
        self.take(mark).into_iter().for_each(|source| self.link(source, user));
    }

    pub(super) fn read(&mut self, holder: Holder, is_immutable: bool) {
        let node = self.node_of(holder);
        self.push(node);
        if let Some(vertex) = self.vertices.get_mut(node) {
            vertex.is_read = true;
            vertex.is_immutable = is_immutable;
        }
    }

    pub(super) fn is_read(&self, holder: &Holder) -> bool {
        self.holders
            .get(holder)
            .is_some_and(|node| self.vertices[*node].is_read)
    }

    pub(super) fn assign(&mut self, holder: Holder, value: Node) {
        let node = self.node_of(holder);
        self.link(value, node);
    }

    /// It gets the operands since `mark`.
    pub(super) fn define(&mut self, holder: Holder, mark: usize, line: Option<u32>) {
        let node = self.add_node();
        self.move_to(mark, node);
        self.assign(holder, node);
        if let Some(vertex) = self.vertices.get_mut(node) {
            vertex.line = line;
        }
    }

    pub(super) fn store(&mut self, object: Node, value: Node) {
        if let Some(vertex) = self.vertices.get_mut(object) {
            vertex.contents.push(value);
        }
    }

    /// The operands since `mark` select a branch.
    pub(super) fn decide(&mut self, mark: usize, line: Option<u32>) {
        let operands = self.take(mark);
        self.conditions.extend(operands.into_iter().map(|node| (node, line)));
    }

    /// The lines of the first file's members whose values can reach a condition, other than one in an ignored line.
    pub fn deciding_lines(&self, is_ignored: &dyn Fn(u32) -> bool) -> Vec<u32> {
        let conditions = self
            .conditions
            .iter()
            .filter(|(_, line)| !line.is_some_and(is_ignored));
        // An alias may refer to the same object as a variable that decides.
        let mut pending = Vec::from_iter(conditions.map(|(node, _)| (*node, false)));
        let mut seen = vec![[false; 2]; self.vertices.len()];
        let mut lines = Vec::new();
        while let Some((node, is_alias)) = pending.pop() {
            let vertex = &self.vertices[node];
            if std::mem::replace(&mut seen[node][usize::from(is_alias)], true) {
                continue;
            }
            if !is_alias {
                lines.extend(vertex.line);
                pending.extend(
                    vertex
                        .sources
                        .iter()
                        .map(|source| (*source, false))
                        .chain([(node, true)]),
                );
            } else if !vertex.is_immutable {
                pending.extend(vertex.contents.iter().map(|value| (*value, false)));
                pending.extend(vertex.users.iter().map(|user| (*user, true)));
            }
        }
        lines
    }
}
