//! Adds the members that Java implies to a class: a default constructor, and those of enums and records.
//!
//! The members are built as syntax trees, as if the source declared them. A record's *canonical* constructor is the one
//! whose parameters are the record's components. Its *compact* form has no parameter list.

use super::tree::*;
use crate::java::bytecode::{Operator, Primitive, Value};

/// Adds the implied members that the class does not declare itself.
///
/// `components` are those of a record, and `is_variadic` tells whether the last of them is variadic.
pub(super) fn add_members(class: &mut ClassDeclaration, components: &[Variable], is_variadic: bool) {
    let build = Builder { at: class.at };
    let this_type = TypeName::simple(class.at, &[&class.name]);
    // These methods are added at the end, unless the class declares them.
    let mut methods = Vec::new();
    match class.kind {
        ClassKind::Interface => return,
        ClassKind::Class => {}
        ClassKind::Enum => {
            let arguments = Some(vec![this_type.clone()]);
            class.superclass = Some(TypeName::Named {
                at: class.at,
                path: ["java", "lang", "Enum"].map(Name::from).into(),
                arguments,
            });
            methods = build.enum_methods(class, this_type);
        }
        ClassKind::Record => {
            class.superclass = Some(build.lang("Record"));
            methods = build.record_methods(&class.name, components, this_type);
            let modifiers = Modifiers { access: Access::Private, is_final: true, ..Modifiers::default() };
            let fields = components
                .iter()
                .map(|component| Variable { modifiers: modifiers.clone(), ..plain_copy(component) });
            class.members.splice(..0, fields.map(Member::Field));
        }
    }

    add_constructor(class, components, is_variadic);
    for method in methods {
        let is_declared =
            declared_methods(class, &method.name).any(|other| have_same_types(&method.parameters, &other.parameters));
        if !is_declared {
            class.members.push(Member::Method(method));
        }
    }
}

/// Adds a class's default constructor or a record's canonical one, unless a declared constructor takes its place.
///
/// A declared canonical constructor is made variadic if the record is, since a compact one cannot say so itself.
fn add_constructor(class: &mut ClassDeclaration, components: &[Variable], is_variadic: bool) {
    let is_record = class.kind == ClassKind::Record;
    let takes_components = |method: &MethodDeclaration| have_same_types(&method.parameters, components);
    if is_record {
        for member in &mut class.members {
            let Member::Method(method) = member else { continue };
            let is_constructor = method.result.is_none();
            if is_constructor && takes_components(method) {
                method.is_variadic = is_variadic;
            }
        }
    }

    // Any constructor replaces a class's default one (JLS 8.8.9), but a record keeps its canonical one (JLS 8.10.4).
    let is_replaced = declared_methods(class, CONSTRUCTOR).any(|method| !is_record || takes_components(method));
    if !is_replaced {
        let no_statements = Vec::new();
        let constructor = canonical_constructor(class.at, implied_modifiers(), components, no_statements);
        class
            .members
            .push(Member::Method(MethodDeclaration { is_variadic, ..constructor }));
    }
}

/// Adds an enum's constant as a static field.
pub(super) fn add_constant(
    class: &mut ClassDeclaration,
    at: Position,
    name: Name,
    arguments: Vec<Expression>,
    body: Option<ClassDeclaration>,
) {
    let this_type = TypeName::simple(at, &[&class.name]);
    // The constants are the first members, so their number so far is the ordinal.
    let constant = Some((name.clone(), class.members.len() as i32));
    let creation = Creation { outer: None, class: this_type.clone(), arguments, body, constant };
    let value = Some(Expression { at, kind: ExpressionKind::New(creation.into()) });
    let modifiers = Modifiers { is_static: true, is_final: true, ..implied_modifiers() };
    class
        .members
        .push(Member::Field(Variable { at, modifiers, declared: Some(this_type), name, value }));
}

/// A constructor that runs `body`, and then assigns each parameter to the field of the same name (JLS 8.10.4.2).
///
/// Without components and statements, it is the default constructor of an ordinary class.
pub(super) fn canonical_constructor(
    at: Position,
    modifiers: Modifiers,
    components: &[Variable],
    mut body: Vec<Statement>,
) -> MethodDeclaration {
    let build = Builder { at };
    body.extend(components.iter().map(|Variable { name, .. }| {
        let target = build.field(build.expression(ExpressionKind::This(None)), name).into();
        let value = build.name(name).into();
        let assignment = build.expression(ExpressionKind::Assign { operator: None, target, value, yields_old: false });
        Statement { at, kind: StatementKind::Expression(assignment) }
    }));
    let parameters = components.iter().map(plain_copy).collect();
    MethodDeclaration { at, modifiers, name: CONSTRUCTOR.into(), parameters, body: Some(body), ..Default::default() }
}

fn declared_methods<'a>(class: &'a ClassDeclaration, name: &'a str) -> impl Iterator<Item = &'a MethodDeclaration> {
    class.members.iter().filter_map(move |member| match member {
        Member::Method(method) if &*method.name == name => Some(method),
        _ => None,
    })
}

/// Whether two lists of variables have the same erased types, by their simple names.
fn have_same_types(first: &[Variable], second: &[Variable]) -> bool {
    fn erased(ty: &TypeName) -> String {
        match ty {
            TypeName::Named { path, .. } => path.last().map(Name::to_string).unwrap_or_default(),
            TypeName::Array(element) => erased(element) + "[]",
            TypeName::Wildcard { .. } => String::new(),
        }
    }
    let erase = |variable: &Variable| variable.declared.as_ref().map(erased);
    first.iter().map(erase).eq(second.iter().map(erase))
}

fn implied_modifiers() -> Modifiers {
    Modifiers { access: Access::Public, is_implied: true, ..Modifiers::default() }
}

/// A copy of a variable, without its modifiers and its value.
fn plain_copy(Variable { at, declared, name, .. }: &Variable) -> Variable {
    Variable { at: *at, modifiers: Modifiers::default(), declared: declared.clone(), name: name.clone(), value: None }
}

/// Builds syntax nodes, all at the same position. Generated variables begin with `$`, to differ from the user's.
#[derive(Clone, Copy)]
struct Builder {
    at: Position,
}

impl Builder {
    /// The static methods `values` and `valueOf`.
    fn enum_methods(self, class: &ClassDeclaration, this_type: TypeName) -> Vec<MethodDeclaration> {
        // An enum's constants are its only implied fields.
        let constants = class.members.iter().filter_map(|member| match member {
            Member::Field(field) if field.modifiers.is_implied => Some(self.name(&field.name)),
            _ => None,
        });
        let array = TypeName::Array(this_type.clone().into());
        let values = self.expression(ExpressionKind::Elements { ty: Some(array.clone()), items: constants.collect() });

        // `valueOf(String $)` returns `find(values(), $, E.class.getName().replace("$", "."))`. The method `find` is
        // inherited from `Enum`.
        let binary_name =
            self.call(Some(self.expression(ExpressionKind::ClassLiteral(this_type.clone()))), "getName", Vec::new());
        let dotted = self.call(Some(binary_name), "replace", vec![self.text("$"), self.text(".")]);
        let found = self.call(None, "find", vec![self.call(None, "values", Vec::new()), self.name("$"), dotted]);

        let mut methods =
            vec![self.method(array, "values", None, values), self.method(this_type, "valueOf", Some("String"), found)];
        for method in &mut methods {
            method.modifiers.is_static = true;
        }
        methods
    }

    /// An accessor for each component, and `toString`, `hashCode` and `equals`.
    fn record_methods(self, record_name: &str, components: &[Variable], this_type: TypeName) -> Vec<MethodDeclaration> {
        let mut methods = Vec::new();
        for Variable { name, declared, .. } in components {
            if let Some(declared) = declared {
                methods.push(self.method(declared.clone(), name, None, self.name(name)));
            }
        }

        let int = TypeName::simple(self.at, &["int"]);
        let boolean = TypeName::simple(self.at, &["boolean"]);
        methods.push(self.method(self.lang("String"), "toString", None, self.record_text(record_name, components)));
        methods.push(self.method(int, "hashCode", None, self.record_hash(components)));
        methods.push(self.method(boolean, "equals", Some("Object"), self.record_equality(this_type, components)));
        methods
    }

    /// The result of `toString`. For `record R(int x)`, it is `"R[" + ("x=" + x) + "]"`.
    fn record_text(self, record_name: &str, components: &[Variable]) -> Expression {
        let mut text = self.text(&format!("{record_name}["));
        for (index, Variable { name, .. }) in components.iter().enumerate() {
            let separator = if index > 0 { ", " } else { "" };
            let label = self.text(&format!("{separator}{name}="));
            text = self.binary(Operator::Add, text, self.binary(Operator::Add, label, self.name(name)));
        }
        self.binary(Operator::Add, text, self.text("]"))
    }

    /// The result of `hashCode`. For `record R(int x)`, it is `0 * 31 + Objects.hashCode(x)`.
    ///
    /// Java leaves a record's hash unspecified. This is OpenJDK's, on which the order of a `HashMap` depends.
    fn record_hash(self, components: &[Variable]) -> Expression {
        let mut hash = self.int(0);
        for Variable { name, .. } in components {
            let scaled = self.binary(Operator::Multiply, hash, self.int(31));
            hash = self.binary(Operator::Add, scaled, self.call_objects("hashCode", vec![self.name(name)]));
        }
        hash
    }

    /// The result of `equals(Object $)`. For `record R(int x)`, it is
    /// `$ instanceof R $other && Objects.equals(x, $other.x)`.
    fn record_equality(self, this_type: TypeName, components: &[Variable]) -> Expression {
        let mut is_equal =
            self.expression(ExpressionKind::InstanceOf(self.name("$").into(), this_type, Some("$other".into())));
        for Variable { name, .. } in components {
            let of_other = self.field(self.name("$other"), name);
            let right = self.call_objects("equals", vec![self.name(name), of_other]).into();
            is_equal = self.expression(ExpressionKind::ShortCircuit { ends_with: false, left: is_equal.into(), right });
        }
        is_equal
    }

    /// An instance method that returns `value`.
    ///
    /// If `parameter` names a class of `java.lang`, the method has one parameter of that class, which is called `$`.
    fn method(self, result: TypeName, name: &str, parameter: Option<&str>, value: Expression) -> MethodDeclaration {
        let at = self.at;
        let variable = |class| Variable {
            at,
            modifiers: Modifiers::default(),
            declared: Some(self.lang(class)),
            name: "$".into(),
            value: None,
        };
        MethodDeclaration {
            at,
            modifiers: implied_modifiers(),
            result: Some(result),
            name: name.into(),
            parameters: parameter.map(variable).into_iter().collect(),
            body: Some(vec![Statement { at, kind: StatementKind::Return(Some(value)) }]),
            ..Default::default()
        }
    }

    /// The name of a class of `java.lang`.
    fn lang(self, class: &str) -> TypeName {
        TypeName::simple(self.at, &["java", "lang", class])
    }

    fn expression(self, kind: ExpressionKind) -> Expression {
        Expression { at: self.at, kind }
    }

    fn name(self, name: &str) -> Expression {
        self.expression(ExpressionKind::Name(name.into()))
    }

    fn text(self, text: &str) -> Expression {
        self.expression(ExpressionKind::Constant(Constant::Text(text.encode_utf16().collect())))
    }

    fn int(self, number: i32) -> Expression {
        self.expression(ExpressionKind::Constant(Constant::Number(Primitive::Int, Value::Int(number))))
    }

    fn binary(self, operator: Operator, left: Expression, right: Expression) -> Expression {
        self.expression(ExpressionKind::Binary(operator, left.into(), right.into()))
    }

    /// A call of a static method of `java.util.Objects`.
    fn call_objects(self, name: &str, arguments: Vec<Expression>) -> Expression {
        let objects = self.expression(ExpressionKind::Type(TypeName::simple(self.at, &["java", "util", "Objects"])));
        self.call(Some(objects), name, arguments)
    }

    fn field(self, object: Expression, name: &str) -> Expression {
        self.expression(ExpressionKind::Field(object.into(), name.into()))
    }

    fn call(self, receiver: Option<Expression>, name: &str, arguments: Vec<Expression>) -> Expression {
        self.expression(ExpressionKind::Call {
            receiver: receiver.map(Box::new),
            type_arguments: Vec::new(),
            name: name.into(),
            arguments,
        })
    }
}
