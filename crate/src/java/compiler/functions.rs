//! Compiles the bodies of methods, constructors and initializers.

use super::code::{Code, Step, code};
use super::expressions::Typed;
use super::output::Body;
use super::scope::{Local, Scope, VariableState};
use super::symbols::{ClassId, MethodId};
use super::types::Type;
use super::{Checked, Compiler};
use crate::java::INTERNAL_PACKAGE;
use crate::java::bytecode::{Function, Native, Op, Origin, Primitive, Value};
use crate::java::syntax::tree::*;
use crate::message::message;

impl<'a> Compiler<'a> {
    pub(super) fn function(&mut self, body: Body) -> Checked<Function> {
        self.depth = 0;
        match body {
            Body::Method(method) => self.method(method),
            Body::Initializers { class, is_static } => self.initializers(class, is_static),
            Body::Factory(class) => self.factory(class),
        }
    }

    pub(super) fn enter_class(&mut self, class: ClassId, method: &str, is_static: bool) {
        let place = self.symbols.inside(class);
        let last_line = self.file(place.unit).map(|(_, last_line)| *last_line);
        let (has_lines, last_line) = (last_line.is_some(), last_line.unwrap_or(0));
        self.scope = Scope { place, method: method.into(), has_lines, last_line, ..Scope::default() };
        self.scope.this = (!is_static).then(|| self.scope.slot());
    }

    pub(super) fn declare(&mut self, at: Position, name: &Name, of: Type, state: VariableState) -> Checked<Local> {
        if !name.is_empty() && self.scope.local(name).is_some() {
            return self.error(at, message!("java-duplicate", name = &**name));
        }
        self.variables.push(state);
        Ok(self.scope.add_local(name.clone(), of, self.variables.len() - 1, false))
    }

    pub(super) fn declare_variable(&mut self, variable: &Variable, of: Type) -> Checked<Local> {
        self.check_annotations(&variable.modifiers, &self.scope.place)?;
        self.declare(
            variable.at,
            &variable.name,
            of,
            VariableState { is_final: variable.modifiers.is_final, ..VariableState::default() },
        )
    }

    fn method(&mut self, id: MethodId) -> Checked<Function> {
        let method = &self.symbols.methods[id];
        let (owner, declaration, signature) = (method.owner, method.declaration, method.signature.clone());
        let type_parameters = declaration
            .type_parameters
            .iter()
            .map(|one| one.name.clone())
            .zip(method.type_parameters.clone())
            .collect();
        self.enter_class(owner, &declaration.name, declaration.modifiers.is_static);
        (self.scope.place.types, self.scope.result) = (type_parameters, Some(signature.result.clone()));
        self.scope.has_lines &= !declaration.modifiers.is_implied;
        for (parameter, of) in declaration.parameters.iter().zip(signature.parameters) {
            self.declare_variable(parameter, of)?;
        }
        let parameters = self.scope.slots;
        let mut code = match &declaration.body {
            None => self.host_call(declaration, &signature.result)?,
            Some(statements) if declaration.result.is_none() => self.constructor(owner, declaration.at, statements)?,
            Some(statements) => self.function_body(statements, declaration.end)?,
        };
        if declaration.modifiers.is_synchronized {
            let lock = if declaration.modifiers.is_static {
                self.class_object(&Type::raw(owner))?
            } else {
                Op::Load(0).into()
            };
            code = self.synchronized(lock, code)?;
        }
        self.finish_function(declaration.at, parameters, code, &signature.throws)
    }

    /// It returns at its end, if it may.
    pub(super) fn function_body(&mut self, statements: &'a [Statement], end: Position) -> Checked<Code> {
        let body = self.block(statements)?;
        match &self.scope.result {
            Some(Type::Void) => Ok(code![body.code, Op::Push(Value::Null), Op::Return]),
            _ if body.completes => self.error(end, message!("java-missing-return")),
            _ => Ok(body.code),
        }
    }

    pub(super) fn finish_function(
        &mut self,
        at: Position,
        parameters: usize,
        code: Code,
        throws: &[Type],
    ) -> Checked<Function> {
        self.check_thrown(throws)?;
        let unset = code.0.iter().filter(|step| matches!(step, Step::Op(Op::Unset(_)))).count();
        if self.inference.spend(code.0.len().saturating_mul(1 + unset / 8)) {
            return self.error(at, message!("java-too-complex"));
        }
        if let Some((at, name)) = code.unassigned_use() {
            return self.error(at, message!("java-unassigned", name = &*name));
        }
        let Ok(locals) = u16::try_from(self.scope.slots) else { return self.error(at, message!("java-too-complex")) };
        let mut function = Function { parameters: parameters as u16, locals, ..Function::default() };
        let Scope { place, method, this, has_lines, .. } = &self.scope;
        match (place.class, self.file(place.unit)) {
            (Some(class), Some((file, _))) if *has_lines => {
                function.origin = Some(Origin {
                    source: place.unit - self.symbols.library_units,
                    file: file.name.rsplit(['/', '\\']).next().unwrap_or_default().to_string(),
                    class: self.output.class(&self.symbols, &Type::raw(class)),
                    method: method.to_string(),
                    this: *this,
                    variables: std::mem::take(&mut self.scope.shown),
                })
            }
            (Some(class), None) if self.symbols.package_of(class) != INTERNAL_PACKAGE => {
                function.name = Some((self.symbols.text(&Type::raw(class)), method.to_string()))
            }
            _ => {}
        }
        code![self.scope.line(at, false), code].assemble(&mut function);
        Ok(function)
    }

    fn host_call(&mut self, declaration: &MethodDeclaration, result: &Type) -> Checked<Code> {
        let (mut code, at) = (Code::default(), declaration.at);
        for Local { slot, of, .. } in self.scope.locals.clone() {
            let is_narrow = matches!(of, Type::Primitive(Primitive::Byte | Primitive::Short | Primitive::Char));
            let argument = Typed::new(at, Op::Load(slot), if is_narrow { super::types::INT } else { of });
            code.push(self.assign(argument, &self.symbols.object())?);
        }
        let call = Op::Host {
            method: self.output.host_method(&declaration.name),
            arguments: declaration.parameters.len() as u16,
        };
        // A box has its value in its first field.
        Ok(code![code, call, result.primitive().map(|_| Op::GetField(0)), Op::Return])
    }

    fn constructor(&mut self, class: ClassId, at: Position, statements: &'a [Statement]) -> Checked<Code> {
        self.scope.is_constructor = true;
        let (name, arguments, rest, at) = match statements {
            [
                Statement {
                    kind:
                        StatementKind::Expression(Expression { kind: ExpressionKind::Call { name, arguments, .. }, .. }),
                    at,
                },
                rest @ ..,
            ] if matches!(&**name, "this" | "super") => (&**name, &arguments[..], rest, *at),
            _ => ("super", &[][..], statements, at),
        };
        let called = if name == "this" {
            Some(self.symbols.own_type(class))
        } else {
            self.symbols.classes[class].supertypes.first().cloned()
        };
        let mut code = code![self.scope.line(at, rest.len() < statements.len())];
        if let Some(called) = called.filter(|called| name == "this" || *called != self.symbols.object()) {
            code.push(code![self.delegate(at, called, arguments)?, Op::Pop]);
        }
        if name == "super" {
            code.push(self.initialize_fields(class, Op::Load(0)));
        }
        Ok(code.then(self.function_body(rest, at)?))
    }

    fn has_initializers(&mut self, class: ClassId, is_static: bool) -> bool {
        let class = &self.symbols.classes[class];
        let has_block =
            |member: &Member| matches!(member, Member::Initializer { is_static: own, .. } if *own == is_static);
        class.declaration.members.iter().any(has_block)
            || class.fields.clone().into_iter().any(|id| {
                let field = &self.symbols.fields[id];
                field.is_static() == is_static
                    && field.declaration.is_some_and(|field| field.value.is_some())
                    && (!is_static || self.constant_of(id).is_none())
            })
    }

    /// Runs the initializers of the instance fields that `class` declares.
    pub(super) fn initialize_fields(&mut self, class: ClassId, instance: Op) -> Option<Code> {
        let body = self.has_initializers(class, false).then_some(Body::Initializers { class, is_static: false })?;
        Some(code![instance, Op::Call(self.output.function(body)), Op::Pop])
    }

    /// What Java initializes before a class: its superclass, and then its interfaces that have a default method.
    fn initialized_before(&self, class: ClassId) -> Vec<ClassId> {
        let (symbols, class) = (&self.symbols, &self.symbols.classes[class]);
        let has_default = |id: &ClassId| {
            let (other, methods) = (&symbols.classes[*id], &symbols.methods);
            other.is_interface()
                && other.methods.iter().any(|one| !methods[*one].is_static() && !methods[*one].is_abstract())
        };
        let direct = class.supertypes.iter().skip(1).filter_map(Type::class);
        let interfaces =
            direct.flat_map(|one| symbols.classes[one].ancestors.iter().rev()).copied().filter(has_default);
        class.superclass().into_iter().chain(interfaces).filter(|_| !class.is_interface()).collect()
    }

    fn needs_initialization(&mut self, class: ClassId) -> bool {
        // Code in a class runs only after its initialization has begun.
        let is_running = !self.symbols.classes[class].is_interface()
            && self.scope.place.class.is_some_and(|own| self.symbols.inherits(own, class));
        !is_running
            && (self.has_initializers(class, true)
                || self.initialized_before(class).into_iter().any(|other| self.needs_initialization(other)))
    }

    /// Runs the static initializers of a class and its supertypes, the first time.
    pub(super) fn initialize(&mut self, class: ClassId) -> Code {
        if !self.needs_initialization(class) {
            return Code::default();
        }
        let number = self.output.class(&self.symbols, &Type::raw(class));
        self.output.class_mut(number).initializer =
            Some(self.output.function(Body::Initializers { class, is_static: true }));
        Op::Initialize(number).into()
    }

    fn initializers(&mut self, class: ClassId, is_static: bool) -> Checked<Function> {
        self.scope = Scope::default();
        let before = self.initialized_before(class).into_iter().filter(|_| is_static);
        let mut code = before.fold(Code::default(), |code, other| code.then(self.initialize(other)));
        self.enter_class(class, if is_static { "<clinit>" } else { CONSTRUCTOR }, is_static);
        self.scope.is_constructor = true;
        let (declaration, parameters) = (self.symbols.classes[class].declaration, self.scope.slots);
        let mut fields = self.symbols.classes[class].fields.clone().into_iter();
        for member in &declaration.members {
            match member {
                Member::Initializer { is_static: own, body } if *own == is_static => {
                    code.push(self.statement(body)?.code)
                }
                Member::Field(Variable { value, modifiers, at, .. }) => {
                    let Some((field, value)) =
                        fields.next().zip(value.as_ref()).filter(|_| modifiers.is_static == is_static)
                    else {
                        continue;
                    };
                    let value = self.expression_as(value, &self.symbols.fields[field].declared.clone())?;
                    let store = if is_static {
                        Op::PutStatic(self.output.static_field(field))
                    } else {
                        Op::PutField(self.symbols.slot(field))
                    };
                    code.push(code![self.scope.line(*at, true), self.scope.this.map(Op::Load), value, store]);
                }
                _ => {}
            }
        }
        if is_static {
            let handler = code![self.runtime("initializerFailed")?, Op::Throw];
            code = code.guarded(&Code::default(), handler, 0);
        }
        // An initializer may throw what every constructor declares.
        let constructors = self.symbols.find_methods(&Type::raw(class), CONSTRUCTOR, &|_, _| !is_static);
        let throws =
            constructors.first().map(|first| self.symbols.methods[*first].signature.throws.clone()).unwrap_or_default();
        let function =
            self.finish_function(declaration.at, parameters, code![code, Op::Push(Value::Null), Op::Return], &throws)?;
        Ok(Function { initializes: is_static.then(|| self.output.class(&self.symbols, &Type::raw(class))), ..function })
    }

    /// Lets `Vm.instantiate` create the classes that a configuration can name.
    fn add_factories(&mut self) {
        for id in 0..self.symbols.classes.len() {
            let is_plugin = |id: &ClassId| {
                self.symbols.classes[*id].declaration.modifiers.annotations.iter().any(|one| one.is("Plugin"))
            };
            let class = &self.symbols.classes[id];
            if !class.is_local && (!self.symbols.is_library_class(id) || class.ancestors.iter().any(is_plugin)) {
                let number = self.output.class(&self.symbols, &Type::raw(id));
                self.output.class_mut(number).factory = Some(self.output.function(Body::Factory(id)));
            }
        }
    }

    fn factory(&mut self, class: ClassId) -> Checked<Function> {
        self.scope = Scope::default();
        let declared = &self.symbols.classes[class];
        let can_create = !declared.is_abstract() && declared.declaration.modifiers.access == Access::Public;
        // The constructors of the other classes have hidden parameters.
        let is_plain = declared.outer_field.is_none() && declared.declaration.kind != ClassKind::Enum;
        let constructors = self.symbols.find_methods(&Type::raw(class), CONSTRUCTOR, &|_, _| is_plain);
        let code = match constructors.into_iter().find(|one| self.symbols.methods[*one].signature.parameters.is_empty())
        {
            Some(id) if can_create && self.symbols.methods[id].declaration.modifiers.access == Access::Public => {
                let object = self.allocate(Position::default(), class, None)?;
                code![object, Op::Duplicate, self.invoke(id, false)?, Op::Pop]
            }
            Some(_) => self.runtime("notInstantiable")?,
            None => Op::Push(Value::Null).into(),
        };
        self.finish_function(Position::default(), 0, code.then(Op::Return), &[])
    }

    /// Calls a method whose arguments are on the stack. With `is_virtual`, the receiver's class chooses the code.
    pub(super) fn invoke(&mut self, id: MethodId, is_virtual: bool) -> Checked<Code> {
        let method = &self.symbols.methods[id];
        let (owner, MethodDeclaration { modifiers, name, parameters, .. }) = (method.owner, method.declaration);
        let class = &self.symbols.classes[owner];
        if modifiers.is_native && self.symbols.package_of(owner) == INTERNAL_PACKAGE && &*class.declaration.name == "Vm"
        {
            let native = Native::named(name).ok_or_else(|| super::Error::missing_in_library(name))?;
            if native == Native::FindPlugin {
                self.add_factories();
            }
            return Ok(Op::Native(native).into());
        }
        let is_final =
            modifiers.is_final || class.declaration.modifiers.is_final || modifiers.access == Access::Private;
        Ok(match (modifiers.is_static, is_virtual && !is_final) {
            (true, _) => code![self.initialize(owner), Op::Call(self.output.function(Body::Method(id)))],
            (false, true) => {
                Op::Invoke { selector: self.output.selector(id), arguments: parameters.len() as u16 + 1 }.into()
            }
            (false, false) => Op::CallOn(self.output.function(Body::Method(id))).into(),
        })
    }
}
