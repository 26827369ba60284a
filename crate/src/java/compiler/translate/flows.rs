//! Records in the program's data flow how values pass through calls, and which values are constant or computed.
//!
//! The data flow is a graph whose *vertices* are values, and which is built with a stack of *operands*. Compiling an
//! expression pushes the vertices that it reads. `first_operand` is the height of that stack before an expression was
//! compiled, so the operands from that index on are the expression's. `merge` replaces them with one new vertex, which
//! has them as its sources.
//!
//! A call's result generally depends on its receiver, its arguments and what the method returns. Kafka's API is an
//! exception: see [`Translator::record_call_flow`].

use super::Translator;
use super::expressions::Typed;
use crate::java::bytecode;
use crate::java::compiler::data_flow::{Holder, Value, VertexId};
use crate::java::compiler::symbols::{ClassId, MethodId, Type};
use crate::java::syntax::tree::{Constant, Expression, ExpressionKind, Name, Position};

impl Translator<'_, '_> {
    /// The line of `at`, or `None` outside the program's first file.
    pub(crate) fn line_in_first_file(&self, at: Position) -> Option<u32> {
        (self.resolver.place().unit == self.symbols.main_unit()).then_some(at.line)
    }

    pub(crate) fn is_immutable(&self, ty: &Type) -> bool {
        *ty == self.symbols.string() || !ty.is_reference()
    }

    /// The name under which the data flow knows a method. A constructor has the name of its class.
    pub(crate) fn flow_name(&self, id: MethodId) -> Name {
        let method = self.symbols.method(id);
        let class = &self.symbols.class(method.owner).declaration.name;
        // Only a constructor has no result type.
        if method.declaration.result.is_some() { &method.declaration.name } else { class }.clone()
    }

    /// Adds a call to the data flow. The operands from `first_operand` on are the receiver and each argument. A call
    /// without a receiver has an empty operand in its place. They are replaced by the operands for the call's result.
    ///
    /// - What a client returns comes from the cluster, whatever its arguments were, so its call leaves no operand.
    /// - What any other Kafka object returns, as in `record.value()`, is taken to depend on the object only.
    ///
    /// `function_inputs` has a vertex for each argument that is a lambda or method reference. That vertex stands for
    /// the values with which the function is called.
    pub(crate) fn record_call_flow(&mut self, id: MethodId, first_operand: usize, function_inputs: &[VertexId]) {
        let operands = self.findings.flow.take(first_operand);
        // There are no operands if the data flow is not being recorded.
        let Some((&receiver, arguments)) = operands.split_first() else { return };

        let method = self.symbols.method(id);
        if self.is_client(method.owner) {
            return;
        }

        let name = self.flow_name(id);
        let is_library = self.symbols.is_library_class(method.owner);
        let is_constructor = method.declaration.result.is_none();
        let has_receiver = !method.is_static() && !is_constructor;
        let depends_only_on_receiver = has_receiver && self.is_beyond_jdk(method.owner);
        let passed_arguments = if depends_only_on_receiver { &[] } else { arguments };
        // The code of a library or abstract method is not followed, so it may store any argument in its receiver.
        let may_store_arguments = has_receiver && (is_library || method.is_abstract());
        // A constructor or static method of `java.util`, such as `List.of`, holds its arguments unchanged. Any other
        // call counts as computing a new value.
        let creates_collection = is_library && !has_receiver && self.symbols.package_of(method.owner) == "java.util";
        // Further arguments of a variadic method all belong to its last parameter.
        let last_parameter = method.declaration.parameters.len().saturating_sub(1);

        // The receiver and the passed arguments go back on the stack, and become one vertex.
        let flow = &mut self.findings.flow;
        flow.push(receiver);
        for (index, &argument) in passed_arguments.iter().enumerate() {
            flow.push(argument);
            flow.assign(Holder::Parameter(name.clone(), index.min(last_parameter)), argument);
            if may_store_arguments {
                flow.store(receiver, argument);
            }
        }
        let receiver_and_arguments = flow.merge(first_operand);

        // A lambda among the arguments may be called with the receiver's contents or with any argument.
        for input in function_inputs {
            flow.link(receiver_and_arguments, *input);
        }

        // What the method returns is a second operand. All methods of one name share that vertex. A library call marks
        // it as immutable, so that the results of different calls do not count as aliases of one object.
        let is_result_immutable = is_library;
        flow.read(Holder::Result(name), is_result_immutable);
        if !creates_collection {
            flow.merge_as(first_operand, Value::Computed);
        }
    }

    /// Whether a class counts as a client: it is in the library but not in the JDK, and it can be closed.
    fn is_client(&self, class: ClassId) -> bool {
        let is_auto_closeable = |ancestor: &ClassId| self.symbols.class(*ancestor).name == "java.lang.AutoCloseable";
        self.is_beyond_jdk(class) && self.symbols.class(class).ancestors.iter().any(is_auto_closeable)
    }

    /// Adds a constant or computed value to the data flow, in place of the expression's operands. Any other expression,
    /// such as a variable or a cast, keeps its operands.
    pub(crate) fn record_value_flow(&mut self, expression: &Expression, typed: &Typed, first_operand: usize) {
        if !self.findings.flow.is_recording() {
            return;
        }

        let value = match (&typed.constant, &expression.kind) {
            (Some(Constant::Text(text)), _) => Value::String(String::from_utf16_lossy(text)),
            (Some(Constant::Number(_, bytecode::Value::Int(number))), _) => Value::Int(*number),
            (Some(_), _) | (_, ExpressionKind::Binary(..) | ExpressionKind::Index(..)) => Value::Computed,
            _ => return,
        };
        self.findings.flow.merge_as(first_operand, value);
    }
}
