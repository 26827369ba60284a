import com.sun.source.tree.*;
import com.sun.source.util.JavacTask;
import java.lang.invoke.MethodType;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.stream.*;
import javax.tools.*;

/**
 * Prints where the public classes in the given source files differ from the real ones on the class path. javac cannot
 * attribute those files, which redefine java.lang, so they are only parsed, and types are compared by simple name.
 */
public class Signatures {
    /** `name` is as for Class.forName. */
    record Declared(String name, ClassTree tree, Declared outer, boolean isVisible) {}
    /** A field, constructor or method. `key` is its name and parameter types. */
    record Api(String name, String key, boolean isStatic, String type, Set<String> checked) {}

    static final Map<String, Declared> library = new TreeMap<>();

    static void read(String[] files) throws Exception {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        var sources = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8).getJavaFileObjects(files);
        DiagnosticListener<JavaFileObject> syntaxErrors = System.out::println;
        for (var unit : ((JavacTask) javac.getTask(null, null, syntaxErrors, null, null, sources)).parse()) {
            for (Tree tree : unit.getTypeDecls()) declare(unit.getPackageName() + ".", tree, null);
        }
    }

    public static void main(String[] files) throws Exception {
        read(files);
        for (Declared type : library.values()) {
            if (!isPublic(type)) continue;
            try {
                Set<String> findings = compare(type);
                for (Declared ancestor : ancestors(type)) {
                    if (ancestor != type && isPublic(ancestor)) findings.removeAll(compare(ancestor));
                }
                for (String finding : findings) System.out.println(type.name + " " + finding);
            } catch (ClassNotFoundException e) {
                System.out.println(type.name + " does not exist");
            }
        }
    }

    static void declare(String prefix, Tree tree, Declared outer) {
        if (!(tree instanceof ClassTree c)) return;
        boolean isVisible = (outer == null || outer.isVisible) && isVisible(c.getModifiers(), outer);
        Declared type = new Declared(prefix + c.getSimpleName(), c, outer, isVisible);
        library.put(type.name, type);
        for (Tree member : c.getMembers()) declare(type.name + "$", member, type);
    }

    static Set<String> compare(Declared type) throws ClassNotFoundException {
        Class<?> real = load(type);
        Set<String> findings = new TreeSet<>();
        if (!isVisible(real.getModifiers())) findings.add("is not public");
        Map<String, Api> ours = allMembers(type);
        for (Declared ancestor : ancestors(type)) {
            if (isPublic(ancestor) && !load(ancestor).isAssignableFrom(real)) findings.add("is no " + ancestor.name);
        }
        for (Declared ancestor : ancestors(type)) compareConstants(ancestor, real, findings);
        List<Api> theirs = realMembers(real);
        for (Api api : ours.values()) {
            List<Api> same = theirs.stream().filter(other -> other.key.equals(api.key)).toList();
            if (same.isEmpty()) findings.add("has no " + api.key);
            else if (same.get(0).isStatic != api.isStatic) findings.add(api.key + " differs in being static");
            else if (!same.get(0).checked.equals(api.checked)) findings.add(api.key + " throws " + same.get(0).checked);
            // Ours may be the member of a supertype, whose result is less specific.
            else if (same.stream().noneMatch(other -> other.type.equals(api.type))) {
                findings.add(api.key + " returns " + same.get(0).type);
            }
        }
        // JUnit's overloads for narrower types do the same as those for wider ones.
        if (type.name.startsWith("org.junit.")) return findings;
        var isDeclared =
            executables(real).stream().collect(Collectors.partitioningBy(e -> ours.containsKey(api(e).key)));
        for (Executable e : isDeclared.get(false)) {
            boolean isCallable =
                Modifier.isPublic(e.getModifiers()) && Stream.of(e.getParameterTypes()).allMatch(Signatures::exists);
            if (isCallable && isDeclared.get(true).stream().anyMatch(other -> mayTakeCall(other, e))) {
                findings.add("lacks the overload " + api(e).key);
            }
        }
        return findings;
    }

    /** Whether a call of the absent overload may select ours. If not, the compiler refuses it by absent.txt. */
    static boolean mayTakeCall(Executable ours, Executable absent) {
        if (!ours.getName().equals(absent.getName())) return false;
        if (ours.isVarArgs() || absent.isVarArgs()) return true;
        Class<?>[] a = ours.getParameterTypes(), b = absent.getParameterTypes();
        return a.length == b.length && IntStream.range(0, a.length).allMatch(i -> mayShareValue(a[i], b[i]));
    }
    static boolean mayShareValue(Class<?> a, Class<?> b) {
        if (isScalar(a) && isScalar(b) || a.isInterface() || b.isInterface()) return true;
        return boxed(a).isAssignableFrom(boxed(b)) || boxed(b).isAssignableFrom(boxed(a));
    }
    static boolean isScalar(Class<?> type) { return MethodType.methodType(type).unwrap().hasPrimitives(); }
    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    static Map<String, Api> allMembers(Declared type) {
        Map<String, Api> all = new TreeMap<>();
        for (Declared ancestor : ancestors(type)) for (Api api : members(ancestor, type)) all.putIfAbsent(api.key, api);
        return all;
    }

    /** Those that are string literals, such as config keys. */
    static void compareConstants(Declared type, Class<?> real, Set<String> findings) {
        for (Tree member : type.tree.getMembers()) {
            if (!(member instanceof VariableTree field && isVisible(field.getModifiers(), type))) continue;
            if (!(field.getInitializer() instanceof LiteralTree ours && ours.getValue() instanceof String)) continue;
            try {
                Object theirs = real.getField(field.getName().toString()).get(null);
                if (!theirs.equals(ours.getValue())) findings.add(field.getName() + " is " + theirs);
            } catch (ReflectiveOperationException reportedAsMissing) {}
        }
    }

    /** The type, its superclasses, then its interfaces, so that a member comes before those that it overrides. */
    static List<Declared> ancestors(Declared type) {
        List<Declared> all = new ArrayList<>(List.of(type));
        for (int i = 0; i < all.size(); i++) {
            ClassTree tree = all.get(i).tree;
            if (tree.getKind() == Tree.Kind.ENUM) all.add(library.get("java.lang.Enum"));
            List<Tree> parents = new ArrayList<>(tree.getImplementsClause());
            if (tree.getExtendsClause() != null) parents.add(tree.getExtendsClause());
            for (Tree parent : parents) all.add(resolve(erase(parent, List.of()), all.get(i)));
        }
        all.add(library.get("java.lang.Object"));
        all.subList(1, all.size()).sort(Comparator.comparing(Signatures::isInterface));
        return all;
    }

    /** Of the classes with that simple name, the one whose full name is nearest to that of the class that uses it. */
    static Declared resolve(String simple, Declared user) {
        return library.values().stream().filter(type -> type != user && type.tree.getSimpleName().contentEquals(simple))
            .max(Comparator.comparing(type -> Arrays.mismatch(type.name.toCharArray(), user.name.toCharArray())))
            .orElseThrow(() -> new NoSuchElementException(user.name + " uses the unknown class " + simple));
    }

    /** Those that `heir` declares or inherits from `type`. */
    static List<Api> members(Declared type, Declared heir) {
        List<Api> members = new ArrayList<>();
        boolean isOwn = type == heir, isString = type.name.equals("java.lang.String");
        boolean hasConstructor = type.tree.getKind() != Tree.Kind.CLASS || isString;
        for (Tree member : type.tree.getMembers()) {
            List<TypeParameterTree> variables = new ArrayList<>();
            if (member instanceof MethodTree method) variables.addAll(method.getTypeParameters());
            for (Declared in = type; in != null; in = in.outer) variables.addAll(in.tree.getTypeParameters());
            if (member instanceof VariableTree field && isVisible(field.getModifiers(), type)) {
                String name = field.getName().toString();
                boolean isStatic = isInterface(type) || has(field.getModifiers(), "static");
                members.add(new Api(name, name, isStatic, erase(field.getType(), variables), Set.of()));
            }
            if (!(member instanceof MethodTree method)) continue;
            // Only the compiler's corrections use these.
            if (method.getModifiers().getAnnotations().toString().contains("Removed(")) continue;
            // The compiler turns `new String(…)` into a call of `create`.
            boolean creates = isString && method.getName().contentEquals("create");
            boolean isConstructor = creates || method.getReturnType() == null;
            boolean isStatic = !creates && has(method.getModifiers(), "static");
            hasConstructor |= isConstructor;
            if (!creates && !isVisible(method.getModifiers(), type)) continue;
            // Object's clone is protected, so it does not stand in for a public one.
            if (!isOwn && method.getName().contentEquals("clone") && has(method.getModifiers(), "protected")) continue;
            if (!isOwn && (isConstructor || isStatic && isInterface(type))) continue;
            members.add(executable(isConstructor ? "<init>" : method.getName().toString(), isStatic,
                isConstructor ? "" : erase(bind(method.getReturnType(), type, heir), variables),
                method.getParameters().stream().map(parameter -> erase(parameter.getType(), variables)),
                method.getThrows().stream().map(e -> erase(e, variables)).filter(e -> isChecked(e, type))));
        }
        if (isOwn && !hasConstructor) members.add(executable("<init>", false, "", Stream.of(), Stream.of()));
        // No program can call a constructor of Enum.
        if (type.name.equals("java.lang.Enum")) members.removeIf(api -> api.name.equals("<init>"));
        return members;
    }

    /** A hidden superclass may return its subclass as a type variable, as that of StringBuilder does. */
    static Tree bind(Tree result, Declared type, Declared heir) {
        if (isPublic(type) || !(heir.tree.getExtendsClause() instanceof ParameterizedTypeTree parent)) return result;
        int index = type.tree.getTypeParameters().stream().map(v -> "" + v.getName()).toList().indexOf("" + result);
        boolean isItself = index >= 0 && index < parent.getTypeArguments().size()
            && heir.tree.getSimpleName().contentEquals(parent.getTypeArguments().get(index).toString());
        return isItself ? parent.getTypeArguments().get(index) : result;
    }

    /** In the order of `ancestors`. */
    static List<Class<?>> supertypes(Class<?> real) {
        List<Class<?>> all = new ArrayList<>(List.of(real));
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).getSuperclass() != null) all.add(all.get(i).getSuperclass());
            all.addAll(List.of(all.get(i).getInterfaces()));
        }
        all.add(Object.class);
        all.subList(1, all.size()).sort(Comparator.comparing(Class::isInterface));
        return all;
    }

    static List<Executable> executables(Class<?> real) {
        List<Executable> all = new ArrayList<>(List.of(real.getDeclaredConstructors()));
        for (Class<?> type : supertypes(real)) {
            for (Method method : type.getDeclaredMethods()) {
                boolean isInherited = !type.isInterface() || !Modifier.isStatic(method.getModifiers());
                if (type == real || isInherited) all.add(method);
            }
        }
        all.removeIf(e -> e.isSynthetic() || !isVisible(e.getModifiers()));
        return all;
    }

    static List<Api> realMembers(Class<?> real) {
        List<Api> members = new ArrayList<>(executables(real).stream().map(Signatures::api).toList());
        for (Class<?> type : supertypes(real)) {
            for (Field f : type.getDeclaredFields()) {
                boolean isStatic = Modifier.isStatic(f.getModifiers());
                Api api = new Api(f.getName(), f.getName(), isStatic, f.getType().getSimpleName(), Set.of());
                if (isVisible(f.getModifiers())) members.add(api);
            }
        }
        return members;
    }

    static Api api(Executable e) {
        return executable(e instanceof Method ? e.getName() : "<init>", Modifier.isStatic(e.getModifiers()),
            e instanceof Method method ? method.getReturnType().getSimpleName() : "",
            Stream.of(e.getParameterTypes()).map(Class::getSimpleName),
            Stream.of(e.getExceptionTypes()).filter(Signatures::isChecked).map(Class::getSimpleName));
    }

    static Api executable(String name, boolean isStatic, String type, Stream<String> inputs, Stream<String> checked) {
        String key = inputs.collect(Collectors.joining(", ", name + "(", ")"));
        return new Api(name, key, isStatic, type, checked.collect(Collectors.toCollection(TreeSet::new)));
    }

    static String erase(Tree type, List<TypeParameterTree> variables) {
        if (type instanceof ParameterizedTypeTree generic) return erase(generic.getType(), variables);
        if (type instanceof ArrayTypeTree array) return erase(array.getType(), variables) + "[]";
        if (type instanceof MemberSelectTree qualified) return qualified.getIdentifier().toString();
        for (TypeParameterTree variable : variables) {
            if (!variable.getName().contentEquals(type.toString())) continue;
            return variable.getBounds().isEmpty() ? "Object" : erase(variable.getBounds().get(0), variables);
        }
        return type.toString();
    }

    static Class<?> load(Declared type) throws ClassNotFoundException {
        return Class.forName(type.name, false, ClassLoader.getSystemClassLoader());
    }
    static boolean exists(Class<?> type) {
        if (type.isArray()) return exists(type.getComponentType());
        return type.isPrimitive() || isOurs(type.getName());
    }
    static boolean isOurs(String name) { return library.containsKey(name) && library.get(name).isVisible; }
    static boolean isChecked(Class<?> type) {
        return !RuntimeException.class.isAssignableFrom(type) && !Error.class.isAssignableFrom(type);
    }
    static boolean isChecked(String name, Declared user) {
        // Kafka has an unchecked one of this name, which no method declares.
        if (name.equals("TimeoutException")) return true;
        return ancestors(resolve(name, user)).stream()
            .noneMatch(type -> type.name.matches("java.lang.(RuntimeException|Error)"));
    }
    static boolean isPublic(Declared type) { return type.isVisible && !type.name.startsWith("steplog."); }
    static boolean isInterface(Declared type) { return type != null && type.tree.getKind() == Tree.Kind.INTERFACE; }
    static boolean isVisible(int modifiers) { return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers); }
    static boolean isVisible(ModifiersTree modifiers, Declared owner) {
        return has(modifiers, "public") || has(modifiers, "protected")
            || isInterface(owner) && !has(modifiers, "private");
    }
    static boolean has(ModifiersTree modifiers, String word) {
        return modifiers.getFlags().stream().anyMatch(flag -> flag.toString().equals(word));
    }
}
