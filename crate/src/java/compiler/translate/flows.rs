//! Records in the program's data flow how values pass through calls, and which values are constant or computed.
//!
//! The data flow keeps a stack of operands. `first_operand` is the height of that stack before an expression was
//! compiled, so the operands from that index on are the expression's.

use super::Translator;
use super::expressions::Typed;
use crate::java::bytecode;
use crate::java::compiler::data_flow::{Holder, Value, VertexId};
use crate::java::compiler::symbols::{ClassId, MethodId, Type};
use crate::java::syntax::tree::{Constant, Expression, ExpressionKind, Name, Position};

impl Translator<'_, '_> {
    /// The line of `at`, or `None` outside the program's first file.
    pub fn line_in_first_file(&self, at: Position) -> Option<u32> {
        (self.resolver.place().unit == self.symbols.main_unit()).then_some(at.line)
    }

    pub fn is_immutable(&self, ty: &Type) -> bool {
        *ty == self.symbols.string() || !ty.is_reference()
    }

    /// The name under which the data flow knows a method. A constructor has the name of its class.
    pub fn flow_name(&self, id: MethodId) -> Name {
        let method = self.symbols.method(id);
        let class = &self.symbols.class(method.owner).declaration.name;
        // Only a constructor has no result type.
        if method.declaration.result.is_some() { &method.declaration.name } else { class }.clone()
    }

    /// Adds a call to the data flow. The operands from `first_operand` on are the receiver and each argument. They are
    /// replaced by the operands for the call's result.
    ///
    /// `functions` are the input vertices of the arguments that are lambdas or method references.
    pub fn record_call_flow(&mut self, id: MethodId, first_operand: usize, functions: &[VertexId]) {
        let operands = self.findings.flow.take(first_operand);
        let Some((&receiver, arguments)) = operands.split_first() else { return };

        let method = self.symbols.method(id);
        let name = self.flow_name(id);
        let is_library = self.symbols.is_library_class(method.owner);
        let is_client_api = self.is_beyond_jdk(method.owner);
        // A class of that API counts as a client if it can be closed, as `KafkaConsumer` can. What a client returns
        // comes from the cluster, whatever arguments it was given, so its call leaves no operand.
        let is_auto_closeable = |class: &ClassId| self.symbols.class(*class).name == "java.lang.AutoCloseable";
        let is_client = is_client_api
            && self
                .symbols
                .class(method.owner)
                .ancestors
                .iter()
                .any(is_auto_closeable);
        if is_client {
            return;
        }

        let has_receiver = !method.is_static() && method.declaration.result.is_some();
        // What a method of any other Kafka object returns, as in `record.value()`, is taken to depend on its receiver
        // only.
        let arguments = if is_client_api && has_receiver { &[] } else { arguments };
        // A constructor or static method of `java.util`, such as `List.of`, holds its arguments unchanged. Any other
        // call counts as computing a new value.
        let creates_collection = is_library && !has_receiver && self.symbols.package_of(method.owner) == "java.util";

        let flow = &mut self.findings.flow;
        // Further arguments of a variadic method all belong to its last parameter.
        let last = method.declaration.parameters.len().saturating_sub(1);
        // The code of a library or abstract method is not followed, so it may store any argument in its receiver.
        let is_opaque = is_library || method.is_abstract();
        flow.push(receiver);
        for (index, &argument) in arguments.iter().enumerate() {
            flow.push(argument);
            flow.assign(Holder::Parameter(name.clone(), index.min(last)), argument);
            if is_opaque && has_receiver {
                flow.store(receiver, argument);
            }
        }

        // A lambda among the arguments may be called with the receiver's contents or with any argument.
        let inputs = flow.merge(first_operand);
        for function in functions {
            flow.link(inputs, *function);
        }

        // All methods of one name share the vertex of their result. A library call marks it as immutable, so that the
        // results of different calls do not count as aliases of one object.
        let is_result_immutable = is_library;
        flow.read(Holder::Result(name), is_result_immutable);
        if !creates_collection {
            flow.merge_as(first_operand, Value::Computed);
        }
    }

    /// Adds a constant or computed value to the data flow, in place of the expression's operands.
    pub fn record_value_flow(&mut self, expression: &Expression, typed: &Typed, first_operand: usize) {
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
