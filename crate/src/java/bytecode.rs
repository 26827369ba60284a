//! A compiled program, which the compiler writes and the machine runs. It includes the library methods that it can
//! reach.
//!
//! Classes, functions, strings and static fields are referred to by their `u32` index in a table of [`Bytecode`]. A
//! selector is the number of a virtual method, which each class maps to its own function.
//!
//! Each call has a frame with numbered slots for its local variables, and an operand stack. An object's fields are in
//! numbered slots too. Both kinds of slot are `u16`.

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Bytecode {
    pub(super) classes: Vec<Class>,
    pub(super) functions: Vec<Function>,
    /// String literals, in UTF-16.
    pub(super) strings: Vec<Vec<u16>>,
    /// The initial value of each static field.
    pub(super) statics: Vec<Value>,
    /// The names of the native methods that the host implements.
    pub(super) host_methods: Vec<String>,
    pub(super) well_known: WellKnown,
    /// The function of the first thread.
    pub(super) start: u32,
}

/// The classes and functions of the library that the machine itself uses.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Default))]
pub(super) struct WellKnown {
    pub string: u32,
    pub boolean: u32,
    pub integer: u32,
    pub long: u32,
    pub byte_array: u32,
    pub int_array: u32,
    pub object_array: u32,
    pub string_array: u32,
    pub run_thread: u32,
    pub on_signal: u32,
    pub thread_name: u32,
    pub object_text: u32,
    pub float_text: u32,
    pub double_text: u32,
    // Each of the following functions throws an exception.
    pub null_pointer: u32,
    pub division_by_zero: u32,
    pub index_out_of_bounds: u32,
    pub negative_size: u32,
    pub class_cast: u32,
    pub array_store: u32,
    pub stack_overflow: u32,
}

/// A class, an interface or an array type.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Class {
    pub name: String,
    pub simple_name: String,
    pub superclass: Option<u32>,
    /// All of its supertypes in sorted order, including the class itself.
    pub supertypes: Vec<u32>,
    /// The initial values of the instance fields, with those of the superclasses first.
    pub fields: Vec<Value>,
    /// Pairs of a selector and the function that implements it, sorted by selector.
    pub methods: Vec<(u32, u32)>,
    /// The type of the elements, if this is an array type.
    pub element: Option<Element>,
    pub initializer: Option<u32>,
    /// A function that creates an instance, or returns null. Only a class that can be created by its name has one.
    pub factory: Option<u32>,
    /// The field that counts structural changes, if the class stores the contents of a collection without a lock.
    pub change_counter: Option<u16>,
    /// The name that a debugger shows for an instance. It is `None` if the class overrides `toString`.
    pub label: Option<String>,
    /// The fields that a debugger shows. Only a program's classes have any.
    pub variables: Vec<DebugVariable>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DebugVariable {
    pub name: String,
    pub primitive: Option<Primitive>,
    pub address: Address,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Address {
    /// A local variable. `previous` links to the variable declared before it that is still in scope, as an index into
    /// [`Origin::variables`].
    Local {
        slot: u16,
        previous: Option<u16>,
    },
    Field(u16),
    Static(u32),
}

/// The start of some code on a line of the program.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Line {
    pub number: u32,
    /// Whether the reader sees the line. Hidden set-up, and code that was generated around a fragment, are not visible.
    pub is_visible: bool,
    /// Whether a debugger stops before it.
    pub is_statement: bool,
    /// The last local in scope, as an index into [`Origin::variables`].
    pub variable: Option<u16>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Element {
    Primitive(Primitive),
    Class(u32),
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Function {
    /// Where the function is in the program. The library's functions have no origin.
    pub origin: Option<Origin>,
    /// The simple names of its class and method, if a program can call it.
    pub name: Option<(String, String)>,
    /// The number of parameters, including `this`. They are the first locals.
    pub parameters: u16,
    pub locals: u16,
    /// The class that this function initializes, if it is a static initializer.
    pub initializes: Option<u32>,
    pub code: Vec<Op>,
    /// The message of a NullPointerException, by the index of the instruction that throws it.
    pub null_messages: Vec<(u32, String)>,
}

/// Where a function of the user's program is, for stack traces and debuggers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Origin {
    pub source: usize,
    pub file: String,
    pub class: u32,
    pub method: String,
    /// The slot of `this`.
    pub this: Option<u16>,
    pub variables: Vec<DebugVariable>,
}

/// A primitive type. The variants are in the order of widening, apart from `Boolean` and `Char`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Primitive {
    Boolean,
    Byte,
    Short,
    Char,
    Int,
    Long,
    Float,
    Double,
}

impl Primitive {
    pub(crate) fn zero(self) -> Value {
        match self {
            Primitive::Long => Value::Long(0),
            Primitive::Float => Value::Float(0),
            Primitive::Double => Value::Double(0),
            _ => Value::Int(0),
        }
    }
}

/// A value on the stack or in a variable.
///
/// `Int` also holds a boolean, byte, short or char. Floating-point numbers are kept as their bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Value {
    /// The value of a local variable that has not been assigned.
    Unset,
    Null,
    Int(i32),
    Long(i64),
    Float(u32),
    Double(u64),
    /// An index into the heap.
    Object(u32),
}

impl From<bool> for Value {
    fn from(value: bool) -> Value {
        Value::Int(value.into())
    }
}

// Processors differ in the bits of a NaN, so these conversions turn every NaN into one fixed value.
impl From<f32> for Value {
    fn from(value: f32) -> Value {
        Value::Float(if value.is_nan() { 0x7fc0_0000 } else { value.to_bits() })
    }
}

impl From<f64> for Value {
    fn from(value: f64) -> Value {
        Value::Double(if value.is_nan() { 0x7ff8_0000_0000_0000 } else { value.to_bits() })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operator {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    And,
    Or,
    Xor,
    ShiftLeft,
    ShiftRight,
    ShiftRightUnsigned,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

/// An instruction of a stack machine.
///
/// The `i32` of a jump counts from the next instruction. Jumps are relative so that code can be moved and copied. Every
/// call leaves one value on the stack, which is null for a `void` method.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Op {
    Push(Value),
    String(u32),
    Load(u16),
    Store(u16),
    /// The local variable has no value from here on.
    Unset(u16),
    Pop,
    Duplicate,
    GetField(u16),
    PutField(u16),
    GetStatic(u32),
    PutStatic(u32),
    /// Runs a class's static initializer, the first time.
    Initialize(u32),
    New(u32),
    /// Takes a length for each of its dimensions.
    NewArray {
        class: u32,
        dimensions: u8,
    },
    ArrayLength,
    GetElement,
    PutElement,
    Binary(Operator),
    Not,
    Convert(Primitive),
    InstanceOf(u32),
    Cast(u32),
    Call(u32),
    /// Calls a function, after checking that the first argument is not null.
    CallOn(u32),
    /// Calls the receiver's function for a selector. `arguments` includes the receiver.
    Invoke {
        selector: u32,
        arguments: u16,
    },
    Native(Native),
    /// Calls a native method of the host. Primitive arguments and results are boxed.
    Host {
        method: u32,
        arguments: u16,
    },
    Return,
    Throw,
    /// Sets the target that an exception jumps to, until `EndTry`. The exception is then on the stack.
    Try(i32),
    EndTry,
    Jump(i32),
    /// Pops a condition, and jumps if it equals the `bool`.
    JumpIf(bool, i32),
    /// Jumps like `JumpIf`, but leaves the condition on the stack if it jumps.
    ShortCircuit(bool, i32),
    Line(Line),
    /// Marks the end of a loop's iteration, after which a debugger may stop on the current line again.
    EndIteration,
}

macro_rules! natives {
    ($($variant:ident $name:literal $arguments:literal,)*) => {
        /// The methods of `steplog.Vm`, which documents them.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub(super) enum Native {
            $($variant,)*
        }

        impl Native {
            pub(crate) fn named(name: &str) -> Option<Native> {
                match name {
                    $($name => Some(Native::$variant),)*
                    _ => None,
                }
            }

            pub(crate) fn arguments(self) -> usize {
                match self {
                    $(Native::$variant => $arguments,)*
                }
            }
        }
    };
}

// Each row has the variant, the method's name in Java, and its number of arguments.
natives! {
    ClassOf "classOf" 1,
    ClassName "className" 1,
    SimpleName "simpleName" 1,
    IsSubtype "isSubtype" 2,
    Superclass "superclass" 1,
    FindPlugin "findPlugin" 1,
    Instantiate "instantiate" 1,
    IdentityHash "identityHash" 1,
    Copy "copy" 1,
    ArrayLength "arrayLength" 1,
    NewArrayLike "newArrayLike" 2,
    ArrayCopy "arraycopy" 5,
    Length "length" 1,
    CharAt "charAt" 2,
    FromChars "fromChars" 3,
    GetChars "getChars" 5,
    Substring "substring" 3,
    Concat "concat" 2,
    Compare "compare" 2,
    IndexOf "indexOf" 3,
    Hash "hash" 1,
    Intern "intern" 1,
    ChangeCase "changeCase" 2,
    Properties "properties" 1,
    DecodeUtf8 "decodeUtf8" 3,
    EncodeUtf8 "encodeUtf8" 1,
    Find "find" 3,
    DoubleBits "doubleBits" 1,
    BitsDouble "bitsDouble" 1,
    FloatBits "floatBits" 1,
    BitsFloat "bitsFloat" 1,
    ParseDouble "parseDouble" 1,
    ParseFloat "parseFloat" 1,
    Math "math" 3,
    Print "print" 2,
    NanoTime "nanoTime" 0,
    CurrentTimeMillis "currentTimeMillis" 0,
    Random "random" 0,
    Spawn "spawn" 1,
    CurrentThread "currentThread" 0,
    SetCurrentThread "setCurrentThread" 1,
    Park "park" 1,
    Unpark "unpark" 1,
    SetHot "setHot" 1,
    Spend "spend" 1,
    Skipped "skipped" 1,
    Halt "halt" 1,
    StackTrace "stackTrace" 0,
    Unsupported "unsupported" 1,
}
