//! Adds the members that Java implies to a class: a default constructor, and those of enums and records.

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

    // A record's declared canonical constructor is variadic if the record is. A compact one cannot say so itself.
    let is_record = class.kind == ClassKind::Record;
    // The canonical constructor is the one whose parameters are the record's components.
    let is_canonical = |method: &MethodDeclaration| have_same_types(&method.parameters, components);
    for member in &mut class.members {
        if let Member::Method(method) = member
            && is_record
            && method.result.is_none()
            && is_canonical(method)
        {
            method.is_variadic = is_variadic;
        }
    }

    // Any constructor replaces a class's default one (JLS 8.8.9), but a record keeps its canonical one (JLS 8.10.4).
    let has_constructor = declared_methods(class, CONSTRUCTOR).any(|method| !is_record || is_canonical(method));
    if !has_constructor {
        let constructor = canonical_constructor(class.at, implied_modifiers(), components, Vec::new());
        class
            .members
            .push(Member::Method(MethodDeclaration { is_variadic, ..constructor }));
    }

    for method in methods {
        let is_declared =
            declared_methods(class, &method.name).any(|other| have_same_types(&method.parameters, &other.parameters));
        if !is_declared {
            class.members.push(Member::Method(method));
        }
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
        let objects =
            || Some(self.expression(ExpressionKind::Type(TypeName::simple(self.at, &["java", "util", "Objects"]))));
        let add = |left: Expression, right: Expression| {
            self.expression(ExpressionKind::Binary(Operator::Add, left.into(), right.into()))
        };
        let number =
            |number| self.expression(ExpressionKind::Constant(Constant::Number(Primitive::Int, Value::Int(number))));

        // The loop extends these expressions by each component. For `record R(int x)` they become:
        //   toString: "R[" + ("x=" + x)
        //   hashCode: 0 * 31 + Objects.hashCode(x)
        //   equals:   $ instanceof R $other && Objects.equals(x, $other.x)
        let mut text = self.text(&format!("{record_name}["));
        let mut hash = number(0);
        let mut is_equal =
            self.expression(ExpressionKind::InstanceOf(self.name("$").into(), this_type, Some("$other".into())));
        let mut methods = Vec::new();
        for (index, Variable { name, declared, .. }) in components.iter().enumerate() {
            if let Some(declared) = declared {
                methods.push(self.method(declared.clone(), name, None, self.name(name)));
            }

            let separator = if index > 0 { ", " } else { "" };
            text = add(text, add(self.text(&format!("{separator}{name}=")), self.name(name)));

            // Java leaves a record's hash unspecified. This is OpenJDK's, on which the order of a `HashMap` depends.
            let scaled = self.expression(ExpressionKind::Binary(Operator::Multiply, hash.into(), number(31).into()));
            hash = add(scaled, self.call(objects(), "hashCode", vec![self.name(name)]));

            let right = self
                .call(objects(), "equals", vec![self.name(name), self.field(self.name("$other"), name)])
                .into();
            is_equal = self.expression(ExpressionKind::ShortCircuit { ends_with: false, left: is_equal.into(), right });
        }

        methods.push(self.method(self.lang("String"), "toString", None, add(text, self.text("]"))));
        methods.push(self.method(TypeName::simple(self.at, &["int"]), "hashCode", None, hash));
        methods.push(self.method(TypeName::simple(self.at, &["boolean"]), "equals", Some("Object"), is_equal));
        methods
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
