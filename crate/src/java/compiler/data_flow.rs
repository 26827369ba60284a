//! A graph of where a program's values come from. It tells which members can influence a branch, and which constants
//! can reach a call.
//!
//! A vertex is a variable or the value of an expression, and an edge leads from a value's source to its user. The
//! compiler builds the graph with a stack of operands: each expression pushes the vertices that it reads, and the code
//! that uses the expression takes them off and links them.
//!
//! The graph ignores the order of statements, and treats all methods of the same name as one. So it may report a flow
//! that cannot happen.

use serde::Serialize;

use super::symbols::{FieldId, VariableId};
use crate::java::syntax::tree::Name;
use crate::ordered::BTreeMap;

/// The index of a vertex. It is always 0 while no graph is recorded.
pub type Node = usize;

/// Something in the program that holds a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Holder {
    Variable(VariableId),
    Field(FieldId),
    /// A parameter, identified by the name of its method (or of its constructor's class) and by its index.
    Parameter(Name, usize),
    Result(Name),
}

#[derive(Debug, Default)]
pub(super) enum Value {
    /// The value of one of the vertex's sources, or a collection of those values.
    #[default]
    Passed,
    String(String),
    Int(i32),
    /// A value that is known only when the program runs, or a constant of another type.
    Computed,
}

/// The constants that a value may be, or may contain.
///
/// Strings and numbers are kept apart, because a number is often not an element: in `new ArrayList<>(4)` it is a
/// capacity.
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
    /// The values that are stored into the object that this vertex refers to, as by `list.add(value)`.
    contents: Vec<Node>,
    is_immutable: bool,
    is_read: bool,
    value: Value,
    /// The line of the member that this vertex defines, if the member is in the first file.
    line: Option<u32>,
}

/// How a vertex is related to a condition.
#[derive(Clone, Copy)]
enum Relation {
    /// The vertex's value can reach the condition.
    Decides,
    /// The vertex may refer to the same object as one that decides, so what is stored into it decides too.
    Alias,
}

/// The graph. The default value records nothing; [`DataFlow::recording`] creates one that does.
#[derive(Debug, Default)]
pub(crate) struct DataFlow {
    vertices: Vec<Vertex>,
    holders: BTreeMap<Holder, Node>,
    /// What the expressions that are being compiled have read.
    operands: Vec<Node>,
    /// The values that select a branch, each with its line if that is in the first file.
    conditions: Vec<(Node, Option<u32>)>,
}

impl DataFlow {
    /// An empty graph that records. It starts with one unused vertex, because having vertices is the sign of recording.
    pub(super) fn recording() -> DataFlow {
        DataFlow { vertices: vec![Vertex::default()], ..DataFlow::default() }
    }

    pub(super) fn is_recording(&self) -> bool {
        !self.vertices.is_empty()
    }

    pub(super) fn add_node(&mut self) -> Node {
        let node = self.vertices.len();
        if self.is_recording() {
            self.vertices.push(Vertex::default());
        }
        node
    }

    pub(super) fn node_of(&mut self, holder: Holder) -> Node {
        if !self.is_recording() {
            return 0;
        }
        if let Some(node) = self.holders.get(&holder) {
            return *node;
        }

        let node = self.add_node();
        self.holders.insert(holder, node);
        node
    }

    pub(super) fn link(&mut self, source: Node, user: Node) {
        if self.is_recording() {
            self.vertices[user].sources.push(source);
            self.vertices[source].users.push(user);
        }
    }

    /// The current height of the operand stack. Pass it to another method to refer to the operands pushed since.
    pub(super) fn mark(&self) -> usize {
        self.operands.len()
    }

    pub(super) fn push(&mut self, node: Node) {
        if self.is_recording() {
            self.operands.push(node);
        }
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

    /// Merges the operands since `mark` into a value that is not just passed on, such as a constant.
    pub(super) fn merge_as(&mut self, mark: usize, value: Value) {
        let node = self.merge(mark);
        if let Some(vertex) = self.vertices.get_mut(node) {
            vertex.value = value;
        }
    }

    /// The last `count` operands.
    pub(super) fn latest(&self, count: usize) -> Vec<Node> {
        self.operands[self.operands.len().saturating_sub(count)..].to_vec()
    }

    /// The constants that can reach `node` without being computed on.
    pub fn constants(&self, node: Node) -> Constants {
        let mut constants = Constants::default();
        let mut is_visited = vec![false; self.vertices.len()];
        let mut pending = vec![node];

        while let Some(node) = pending.pop() {
            if is_visited[node] {
                continue;
            }
            is_visited[node] = true;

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

    /// Removes the operands since `mark`, and makes them sources of `user`.
    pub(super) fn move_to(&mut self, mark: usize, user: Node) {
        for source in self.take(mark) {
            self.link(source, user);
        }
    }

    /// Records that an expression reads `holder`, and pushes it as an operand.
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

    /// Assigns the operands since `mark` to `holder`, as its definition in `line`.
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

    /// Records that the operands since `mark` select a branch.
    pub(super) fn decide(&mut self, mark: usize, line: Option<u32>) {
        let operands = self.take(mark);
        self.conditions.extend(operands.into_iter().map(|node| (node, line)));
    }

    /// The lines that define a value which can influence a branch, in the program's first file.
    ///
    /// It searches backwards from every condition, except those on a line for which `is_ignored` is true.
    pub fn deciding_lines(&self, is_ignored: &dyn Fn(u32) -> bool) -> Vec<u32> {
        let mut pending = Vec::new();
        for (node, line) in &self.conditions {
            if !line.is_some_and(is_ignored) {
                pending.push((*node, Relation::Decides));
            }
        }

        // Each vertex is visited at most once for each of the two relations.
        let mut is_visited = vec![[false; 2]; self.vertices.len()];
        let mut lines = Vec::new();
        while let Some((node, relation)) = pending.pop() {
            if is_visited[node][relation as usize] {
                continue;
            }
            is_visited[node][relation as usize] = true;

            let vertex = &self.vertices[node];
            match relation {
                Relation::Decides => {
                    lines.extend(vertex.line);
                    pending.extend(vertex.sources.iter().map(|source| (*source, Relation::Decides)));
                    pending.push((node, Relation::Alias));
                }
                Relation::Alias if vertex.is_immutable => {}
                Relation::Alias => {
                    pending.extend(vertex.contents.iter().map(|value| (*value, Relation::Decides)));
                    pending.extend(vertex.users.iter().map(|user| (*user, Relation::Alias)));
                }
            }
        }

        lines
    }
}
