//! Objects, arrays and strings as plain data, and their mark-and-sweep collector.

use std::ops::Range;

use super::{Fault, OrInvalid, Outcome};
use crate::java::bytecode::{Element, Primitive, Value};

/// The limit for live objects. Keyframes clone the heap, so it is far smaller than a JVM's.
pub(super) const HEAP_BYTES_MAX: usize = 64 << 20;
/// The least that is allocated between two collections.
const COLLECTION_BYTES_MIN: usize = 256 << 10;

#[derive(Debug, Clone)]
pub(super) struct Object {
    pub class: u32,
    /// The identity hash code, which is 0 until it is first asked for.
    pub hash: i32,
    pub content: Content,
}

#[derive(Debug, Clone)]
pub(super) enum Content {
    /// The fields of an object, or the elements of an array other than `byte[]` and `char[]`.
    Values(Vec<Value>),
    Bytes(Vec<u8>),
    /// A `char[]` or a string.
    Chars(Vec<u16>),
}

impl Content {
    pub(crate) fn array(element: Element, length: usize) -> Outcome<Content> {
        let fitting = |element_bytes: usize| {
            if length <= HEAP_BYTES_MAX / element_bytes { Ok(length) } else { Err(Fault::OutOfMemory) }
        };
        Ok(match element {
            Element::Primitive(Primitive::Byte) => Content::Bytes(vec![0; fitting(1)?]),
            Element::Primitive(Primitive::Char) => Content::Chars(vec![0; fitting(2)?]),
            Element::Primitive(other) => Content::Values(vec![other.zero(); fitting(size_of::<Value>())?]),
            Element::Class(_) => Content::Values(vec![Value::Null; fitting(size_of::<Value>())?]),
        })
    }

    pub(crate) fn len(&self) -> usize {
        match self {
            Content::Values(values) => values.len(),
            Content::Bytes(bytes) => bytes.len(),
            Content::Chars(chars) => chars.len(),
        }
    }

    pub(crate) fn get(&self, index: usize) -> Option<Value> {
        match self {
            Content::Values(values) => values.get(index).copied(),
            Content::Bytes(bytes) => bytes.get(index).map(|byte| Value::Int(byte.cast_signed().into())),
            Content::Chars(chars) => chars.get(index).map(|unit| Value::Int((*unit).into())),
        }
    }

    pub(crate) fn set(&mut self, index: usize, value: Value) -> Option<()> {
        match (self, value) {
            (Content::Values(values), _) => *values.get_mut(index)? = value,
            (Content::Bytes(bytes), Value::Int(byte)) => *bytes.get_mut(index)? = byte as u8,
            (Content::Chars(chars), Value::Int(unit)) => *chars.get_mut(index)? = unit as u16,
            _ => return None,
        }
        Some(())
    }

    pub(crate) fn slice(&self, range: Range<usize>) -> Option<Content> {
        Some(match self {
            Content::Values(values) => Content::Values(values.get(range)?.to_vec()),
            Content::Bytes(bytes) => Content::Bytes(bytes.get(range)?.to_vec()),
            Content::Chars(chars) => Content::Chars(chars.get(range)?.to_vec()),
        })
    }

    pub(crate) fn overwrite(&mut self, at: usize, with: &Content) -> Option<()> {
        let range = at..at.checked_add(with.len())?;
        match (self, with) {
            (Content::Values(to), Content::Values(from)) => to.get_mut(range)?.copy_from_slice(from),
            (Content::Bytes(to), Content::Bytes(from)) => to.get_mut(range)?.copy_from_slice(from),
            (Content::Chars(to), Content::Chars(from)) => to.get_mut(range)?.copy_from_slice(from),
            _ => return None,
        }
        Some(())
    }

    /// The size that the object counts as. It is the same in every build, because collections and limits depend on it.
    pub(crate) fn bytes(&self) -> usize {
        const OVERHEAD: usize = 48;
        OVERHEAD
            + match self {
                Content::Values(values) => values.len() * size_of::<Value>(),
                Content::Bytes(bytes) => bytes.len(),
                Content::Chars(chars) => chars.len() * 2,
            }
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Heap {
    /// The objects, by the index in their [`Value::Object`].
    objects: Vec<Option<Object>>,
    /// The indexes of the empty entries of `objects`.
    free: Vec<u32>,
    /// The size of all objects, including garbage.
    bytes: usize,
    /// The size of the objects that survived the last collection.
    live_bytes: usize,
}

impl Heap {
    pub(crate) fn allocate(&mut self, class: u32, content: Content) -> Value {
        self.bytes += content.bytes();
        let object = Some(Object { class, hash: 0, content });

        let Some(index) = self.free.pop() else {
            self.objects.push(object);
            return Value::Object(self.objects.len() as u32 - 1);
        };
        debug_assert!(self.objects[index as usize].is_none(), "a live object is on the free list");
        self.objects[index as usize] = object;
        Value::Object(index)
    }

    #[inline]
    pub(crate) fn get(&self, value: Value) -> Outcome<&Object> {
        let Value::Object(index) = value else { return Err(Fault::Null) };
        self.objects.get(index as usize).and_then(Option::as_ref).or_invalid()
    }

    #[inline]
    pub(crate) fn get_mut(&mut self, value: Value) -> Outcome<&mut Object> {
        let Value::Object(index) = value else { return Err(Fault::Null) };
        self.objects
            .get_mut(index as usize)
            .and_then(Option::as_mut)
            .or_invalid()
    }

    pub(crate) fn chars(&self, value: Value) -> Outcome<&[u16]> {
        let Content::Chars(chars) = &self.get(value)?.content else { return Err(Fault::Invalid) };
        Ok(chars)
    }

    /// The text of a string. A lone surrogate becomes a question mark, as in Java's encoders.
    pub(crate) fn text(&self, value: Value) -> Outcome<String> {
        Ok(char::decode_utf16(self.chars(value)?.iter().copied())
            .map(|found| found.unwrap_or('?'))
            .collect())
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Postpones the next collection as long as memory allows, by pretending that the heap is full of live objects.
    pub(crate) fn keep_garbage(&mut self) {
        self.live_bytes = HEAP_BYTES_MAX;
    }

    /// Whether the heap has doubled since the last collection, and grown by at least `COLLECTION_BYTES_MIN`.
    pub(crate) fn needs_collection(&self) -> bool {
        self.bytes > self.live_bytes + self.live_bytes.max(COLLECTION_BYTES_MIN)
    }

    /// Frees every object that the roots do not reach. It fails if the live objects exceed the limit.
    pub(crate) fn collect(&mut self, roots: Vec<Value>) -> Outcome<()> {
        let allocated = self.bytes;
        let marked = self.mark(roots)?;
        debug_assert!(self.bytes <= allocated, "an object has grown since its allocation");
        self.sweep(&marked);

        self.live_bytes = self.bytes;
        if self.bytes > HEAP_BYTES_MAX { Err(Fault::OutOfMemory) } else { Ok(()) }
    }

    /// Returns for each object whether the roots reach it, and sets `bytes` to the size of those objects.
    fn mark(&mut self, roots: Vec<Value>) -> Outcome<Vec<bool>> {
        let mut marked = vec![false; self.objects.len()];
        let mut pending = roots;
        self.bytes = 0;
        while let Some(value) = pending.pop() {
            let Value::Object(index) = value else { continue };
            let is_marked = marked.get_mut(index as usize).or_invalid()?;
            if *is_marked {
                continue;
            }
            *is_marked = true;

            let content = &self.get(value)?.content;
            if let Content::Values(values) = content {
                pending.extend(values.iter().filter(|value| matches!(value, Value::Object(_))));
            }
            self.bytes += content.bytes();
        }
        Ok(marked)
    }

    /// Frees the objects that are not marked.
    fn sweep(&mut self, marked: &[bool]) {
        let live_length = marked.iter().rposition(|is_live| *is_live).map_or(0, |last| last + 1);
        self.objects.truncate(live_length);
        self.free.clear();
        // In reverse, so that the lowest free slot is used first.
        for (index, object) in self.objects.iter_mut().enumerate().rev() {
            if !marked[index] {
                *object = None;
                self.free.push(index as u32);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn object(heap: &mut Heap, field: Value) -> Value {
        heap.allocate(0, Content::Values(vec![field]))
    }

    #[test]
    fn a_collection_keeps_what_is_reachable_and_frees_a_cycle() {
        let mut heap = Heap::default();
        let cycle = object(&mut heap, Value::Null);
        let leaf = object(&mut heap, Value::Int(7));
        heap.get_mut(cycle).unwrap().content.set(0, cycle).unwrap();
        let root = object(&mut heap, leaf);
        let before = heap.bytes();
        heap.collect(vec![root, root]).unwrap();
        assert_eq!(heap.get(leaf).unwrap().content.get(0), Some(Value::Int(7)));
        assert!(matches!(heap.get(cycle), Err(Fault::Invalid)));
        assert_eq!(heap.bytes(), before / 3 * 2);
        assert_eq!(object(&mut heap, Value::Null), cycle, "its slot is used again");
    }

    #[test]
    fn only_live_objects_count_against_the_limit() {
        let mut heap = Heap::default();
        let large = heap.allocate(0, Content::Bytes(vec![0; HEAP_BYTES_MAX]));
        assert!(heap.needs_collection());
        assert!(matches!(heap.collect(vec![large]), Err(Fault::OutOfMemory)));
        assert!(heap.collect(Vec::new()).is_ok() && !heap.needs_collection());
        assert!(matches!(Content::array(Element::Class(0), i32::MAX as usize), Err(Fault::OutOfMemory)));
    }

    #[test]
    fn bytes_are_signed_and_chars_are_not() {
        for (of, expected) in [(Primitive::Byte, -1), (Primitive::Char, 65_535)] {
            let mut array = Content::array(Element::Primitive(of), 1).unwrap();
            array.set(0, Value::Int(-1)).unwrap();
            assert_eq!((array.get(0), array.get(1)), (Some(Value::Int(expected)), None));
        }
    }
}
