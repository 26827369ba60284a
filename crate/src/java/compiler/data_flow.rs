//! A graph of where a program's values come from. It tells which members can influence a branch, and which constants
//! can reach a call.
//!
//! A vertex is a variable or the value of an expression, and an edge leads from a value's source to its user.
//!
//! The compiler builds the graph with a stack of operands. Each expression pushes the vertices that it reads, and the
//! code that uses the expression takes them off and links them. For `int sum = a + b`, the compiler:
//!
//! 1. notes `first_operand`, the index that the next operand will have;
//! 2. pushes the vertices of `a` and `b`;
//! 3. merges the operands from `first_operand` on into one vertex for `a + b`;
//! 4. takes that vertex off the stack, and links it to the vertex of `sum`.
//!
//! The graph ignores the order of statements, and treats all methods of the same name as one. So it may report a flow
//! that cannot happen. Line numbers are recorded only for the program's first file, and are `None` elsewhere.

use serde::Serialize;

use super::symbols::{FieldId, VariableId};
use crate::basics::ordered::BTreeMap;
use crate::java::syntax::tree::Name;

/// The index of a vertex. It is always 0 while no graph is recorded.
pub(crate) type VertexId = usize;

/// Something in the program that holds a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Holder {
    Variable(VariableId),
    Field(FieldId),
    /// A parameter, identified by the name of its method (or of its constructor's class) and by its index.
    Parameter(Name, usize),
    /// The result of the methods of this name.
    Result(Name),
}

/// What is known about the value of a vertex.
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
    sources: Vec<VertexId>,
    users: Vec<VertexId>,
    /// The values that are stored into the object that this vertex refers to, as by `list.add(value)`.
    contents: Vec<VertexId>,
    /// Whether nothing can be stored into the value, as for a string or a primitive.
    is_immutable: bool,
    is_read: bool,
    value: Value,
    /// The line of the field or method that this vertex defines.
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
    holders: BTreeMap<Holder, VertexId>,
    /// What the expressions that are being compiled have read.
    operands: Vec<VertexId>,
    /// The values that select a branch, each with its line.
    conditions: Vec<(VertexId, Option<u32>)>,
}

impl DataFlow {
    /// An empty graph that records. It starts with one unused vertex, because having vertices is the sign of recording.
    pub(super) fn recording() -> DataFlow {
        DataFlow { vertices: vec![Vertex::default()], ..DataFlow::default() }
    }

    pub(super) fn is_recording(&self) -> bool {
        !self.vertices.is_empty()
    }

    pub(super) fn add_vertex(&mut self) -> VertexId {
        let id = self.vertices.len();
        if self.is_recording() {
            self.vertices.push(Vertex::default());
        }
        id
    }

    pub(super) fn vertex_of(&mut self, holder: Holder) -> VertexId {
        if !self.is_recording() {
            return 0;
        }
        if let Some(id) = self.holders.get(&holder) {
            return *id;
        }

        let id = self.add_vertex();
        self.holders.insert(holder, id);
        id
    }

    pub(super) fn link(&mut self, source: VertexId, user: VertexId) {
        if self.is_recording() {
            self.vertices[user].sources.push(source);
            self.vertices[source].users.push(user);
        }
    }

    /// The index that the next operand will have. Other methods take it as `first_operand`, and then act on the
    /// operands from that index on.
    pub(super) fn next_operand(&self) -> usize {
        self.operands.len()
    }

    pub(super) fn push(&mut self, id: VertexId) {
        if self.is_recording() {
            self.operands.push(id);
        }
    }

    /// Removes the operands from `first_operand` on, and returns them.
    pub(super) fn take(&mut self, first_operand: usize) -> Vec<VertexId> {
        self.operands.split_off(first_operand.min(self.operands.len()))
    }

    /// Drops the operands from `first_operand` on, because their values are not used.
    pub(super) fn discard(&mut self, first_operand: usize) {
        self.operands.truncate(first_operand);
    }

    /// Replaces the operands from `first_operand` on with one new vertex, which has them as its sources.
    pub(super) fn merge(&mut self, first_operand: usize) -> VertexId {
        let id = self.add_vertex();
        self.move_to(first_operand, id);
        self.push(id);
        id
    }

    /// Merges the operands into a vertex that has a value of its own, such as a constant.
    pub(super) fn merge_as(&mut self, first_operand: usize, value: Value) {
        let id = self.merge(first_operand);
        if let Some(vertex) = self.vertices.get_mut(id) {
            vertex.value = value;
        }
    }

    /// The last `count` operands.
    pub(super) fn last_operands(&self, count: usize) -> Vec<VertexId> {
        self.operands[self.operands.len().saturating_sub(count)..].to_vec()
    }

    /// The constants that can reach the vertex `id` unchanged.
    pub(crate) fn constants(&self, id: VertexId) -> Constants {
        let mut constants = Constants::default();
        let mut is_visited = vec![false; self.vertices.len()];
        let mut pending = vec![id];

        while let Some(id) = pending.pop() {
            if is_visited[id] {
                continue;
            }
            is_visited[id] = true;

            let vertex = &self.vertices[id];
            match &vertex.value {
                Value::Passed => pending.extend(vertex.sources.iter().chain(&vertex.contents).rev()),
                Value::String(text) => constants.strings.push(text.clone()),
                Value::Int(number) => constants.numbers.push(*number),
                Value::Computed => {}
            }
        }
        constants
    }

    /// Removes the operands from `first_operand` on, and makes them sources of `user`.
    pub(super) fn move_to(&mut self, first_operand: usize, user: VertexId) {
        for source in self.take(first_operand) {
            self.link(source, user);
        }
    }

    /// Records that an expression reads `holder`, and pushes it as an operand.
    pub(super) fn read(&mut self, holder: Holder, is_immutable: bool) {
        let id = self.vertex_of(holder);
        self.push(id);

        if let Some(vertex) = self.vertices.get_mut(id) {
            vertex.is_read = true;
            vertex.is_immutable = is_immutable;
        }
    }

    pub(super) fn is_read(&self, holder: &Holder) -> bool {
        self.holders.get(holder).is_some_and(|id| self.vertices[*id].is_read)
    }

    pub(super) fn assign(&mut self, holder: Holder, value: VertexId) {
        let id = self.vertex_of(holder);
        self.link(value, id);
    }

    /// Removes the operands from `first_operand` on, and assigns them to `holder` as its definition on `line`.
    pub(super) fn define(&mut self, holder: Holder, first_operand: usize, line: Option<u32>) {
        let id = self.add_vertex();
        self.move_to(first_operand, id);
        self.assign(holder, id);

        if let Some(vertex) = self.vertices.get_mut(id) {
            vertex.line = line;
        }
    }

    /// Records that `value` is stored into `object`, as by `object.add(value)` or `object[i] = value`.
    pub(super) fn store(&mut self, object: VertexId, value: VertexId) {
        if let Some(vertex) = self.vertices.get_mut(object) {
            vertex.contents.push(value);
        }
    }

    /// Removes the operands from `first_operand` on, and records that they select a branch on `line`.
    pub(super) fn decide(&mut self, first_operand: usize, line: Option<u32>) {
        let operands = self.take(first_operand);
        self.conditions.extend(operands.into_iter().map(|id| (id, line)));
    }

    /// The lines that define a value which can influence a branch.
    ///
    /// It searches backwards from every condition, except those on a line for which `is_ignored` is true.
    pub(crate) fn deciding_lines(&self, is_ignored: &dyn Fn(u32) -> bool) -> Vec<u32> {
        let mut pending = Vec::new();
        for (id, line) in &self.conditions {
            if !line.is_some_and(is_ignored) {
                pending.push((*id, Relation::Decides));
            }
        }

        // Each vertex is visited at most once for each of the two relations.
        let mut is_visited = vec![[false; 2]; self.vertices.len()];
        let mut lines = Vec::new();
        while let Some((id, relation)) = pending.pop() {
            if is_visited[id][relation as usize] {
                continue;
            }
            is_visited[id][relation as usize] = true;

            let vertex = &self.vertices[id];
            match relation {
                Relation::Decides => {
                    lines.extend(vertex.line);
                    pending.extend(vertex.sources.iter().map(|source| (*source, Relation::Decides)));
                    pending.push((id, Relation::Alias));
                }
                // Nothing can be stored into an immutable value, so its aliases need not be followed.
                Relation::Alias if vertex.is_immutable => {}
                // What is stored into the object decides too, and each user of the vertex may be a further alias.
                Relation::Alias => {
                    pending.extend(vertex.contents.iter().map(|value| (*value, Relation::Decides)));
                    pending.extend(vertex.users.iter().map(|user| (*user, Relation::Alias)));
                }
            }
        }

        lines
    }
}
