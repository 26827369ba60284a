import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.reflect.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import java.util.zip.*;

/**
 * Prints crate/java/steplog/absent.txt. The arguments are the library's files. The property `successors` is the path of
 * successors.txt, and `releases` has Kafka's old jars, the newest first, as `RELEASE THAT FOLLOWED=JAR:JAR,…`.
 */
public class Absent extends Signatures {
    static final String HEAD = """
        # What the real libraries have or had, and this one lacks. `npm run record:absent` writes this file.
        # PACKAGE OR CLASS|ENTRIES[|KAFKA RELEASE THAT REMOVED THEM[|SUCCESSOR]]
        # An entry is a name, * for all classes, :Supertype, or method(Type,FunctionalInterface/ARITY).
        """;
    /** The packages whose classes are named, besides those of the library. */
    static final Pattern DETAILED =
        Pattern.compile("java.(util|time|math).*|org.apache.kafka.common.(acl|quota|resource)");
    static final Pattern IN_SCOPE = Pattern.compile("(javax?|kafka|org.(apache.kafka|junit|opentest4j|slf4j))\\..*");
    static final Pattern INTERNAL = Pattern.compile("kafka.*|.*kafka.common.(utils|record)|.*internals");

    /** Each with the end of its row. */
    static final Map<Pattern, String> successors = new LinkedHashMap<>();
    static final Set<Pattern> usedSuccessors = new HashSet<>();
    /** The classes and members of newer releases than the one that is being read. */
    static final Set<String> seen = new HashSet<>();
    static final Set<String> packages = new HashSet<>();

    public static void main(String[] files) throws Exception {
        if (Runtime.version().feature() != 17) throw new IllegalStateException("the list needs JDK 17");
        read(files);
        for (String line : Files.readAllLines(Path.of(System.getProperty("successors")))) {
            String[] pair = line.split("  ");
            if (line.startsWith("#")) continue;
            successors.put(Pattern.compile("(^|\\.)(" + pair[0] + ")$"), pair.length > 1 ? "|" + pair[1] : "");
        }
        for (Declared type : library.values()) if (isPublic(type)) packages.add(packageOf(type.name()));
        System.out.print(HEAD);
        List<String> current = classesIn(System.getProperty("java.class.path"));
        current.addAll(jdkClasses());
        new Release(null, ClassLoader.getSystemClassLoader()).print(current);
        for (String release : System.getProperty("releases").split(",")) {
            String[] pair = release.split("=", 2);
            URL slf4j = org.slf4j.Logger.class.getProtectionDomain().getCodeSource().getLocation();
            URL[] jars = {Path.of(pair[1].split(":")[0]).toUri().toURL(), slf4j};
            new Release(pair[0], new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()))
                .print(classesIn(pair[1]));
        }
        successors.keySet().removeAll(usedSuccessors);
        if (!successors.isEmpty()) throw new IllegalStateException("not removed: " + successors.keySet());
    }

    static List<String> classesIn(String classPath) throws IOException {
        List<String> names = new ArrayList<>();
        for (String jar : classPath.split(":")) {
            if (!jar.endsWith(".jar")) continue;
            try (ZipFile zip = new ZipFile(jar)) { topLevel(zip.stream().map(ZipEntry::getName)).forEach(names::add); }
        }
        return names;
    }
    static List<String> jdkClasses() throws IOException {
        List<String> names = new ArrayList<>();
        for (var module : ModuleFinder.ofSystem().findAll()) {
            try (var reader = module.open()) { topLevel(reader.list()).forEach(names::add); }
        }
        return names;
    }
    static Stream<String> topLevel(Stream<String> files) {
        return files.filter(Pattern.compile("[\\w/]+/[A-Z]\\w*\\.class").asMatchPredicate())
            .map(file -> file.replace(".class", "").replace('/', '.')).filter(IN_SCOPE.asMatchPredicate());
    }
    static String packageOf(String name) { return name.substring(0, name.lastIndexOf('.')); }
    static Optional<Pattern> successorOf(String name) {
        return successors.keySet().stream().filter(pattern -> pattern.matcher(name).find()).findFirst();
    }

    /** `removedIn` is null for the current one. */
    record Release(String removedIn, ClassLoader loader) {
        void print(List<String> classes) throws ClassNotFoundException {
            Map<String, Set<String>> entries = new TreeMap<>();
            if (removedIn == null) for (String name : packages) entries.put(name, new TreeSet<>());
            for (String name : classes) {
                String entry = seen.add(name) && !isOurs(name) ? classEntry(name) : null;
                if (entry != null) entries.computeIfAbsent(packageOf(name), key -> new TreeSet<>()).add(entry);
            }
            Map<Declared, Set<String>> members = new HashMap<>();
            for (Declared type : library.values()) {
                if (isPublic(type) && classes.contains(type.name().split("\\$")[0])) {
                    members.put(type, memberEntries(type));
                }
            }
            members.forEach((type, all) -> {
                Set<String> own = new TreeSet<>(all);
                for (Declared ancestor : ancestors(type)) {
                    Set<String> inherited = ancestor == type ? Set.of() : members.getOrDefault(ancestor, Set.of());
                    own.removeIf(entry -> inherited.contains(entry) && !entry.startsWith("<init>"));
                }
                if (!own.isEmpty()) entries.put(type.name(), own);
            });
            entries.forEach(this::printRows);
        }

        void printRows(String owner, Set<String> entries) {
            if (removedIn == null) { System.out.println(owner + "|" + String.join(" ", entries)); return; }
            Map<String, StringJoiner> rows = new TreeMap<>();
            for (String entry : entries) {
                Optional<Pattern> successor = successorOf(owner + "." + entry.split("\\(")[0]);
                successor.ifPresent(usedSuccessors::add);
                String end = "|" + removedIn + successor.map(successors::get).orElse("");
                rows.computeIfAbsent(end, key -> new StringJoiner(" ", owner + "|", end)).add(entry);
            }
            rows.values().forEach(System.out::println);
        }

        /** Null if the class is not listed. */
        String classEntry(String name) throws ClassNotFoundException {
            String owner = packageOf(name), simple = name.substring(owner.length() + 1);
            boolean isDetailed = packages.contains(owner) || DETAILED.matcher(owner).matches();
            if (removedIn != null && successorOf(name).isPresent()) return simple;
            if (!isDetailed || INTERNAL.matcher(owner).matches()) return removedIn == null ? "*" : null;
            return isVisible(Class.forName(name, false, loader).getModifiers()) ? simple : null;
        }

        Set<String> memberEntries(Declared type) {
            Class<?> real, current;
            try {
                real = Class.forName(type.name(), false, loader);
                current = load(type);
            } catch (ClassNotFoundException nestedClassOfLaterRelease) {
                return Set.of();
            }
            Map<String, Api> ours = allMembers(type);
            Set<String> names = ours.values().stream().map(Api::name).collect(Collectors.toSet());
            Set<String> entries = new TreeSet<>();
            for (Field field : real.getFields()) if (!ours.containsKey(field.getName())) entries.add(field.getName());
            for (Class<?> nested : real.getClasses()) {
                if (!isOurs(nested.getName())) entries.add(nested.getSimpleName());
            }
            entries.removeIf(entry -> !seen.add(type.name() + " " + entry));
            for (Executable e : executables(real)) {
                Api api = api(e);
                boolean isImplied = real.isEnum() && Set.of("values()", "valueOf(String)").contains(api.key());
                if (!seen.add(type.name() + " " + api.key()) || ours.containsKey(api.key()) || isImplied) continue;
                // A subclass inherits the protected clone.
                if (e.getDeclaringClass() == Object.class && real != Object.class) continue;
                if (removedIn == null) entries.add(names.contains(api.name()) ? signature(e) : api.name());
                else if (executables(current).stream().noneMatch(it -> accepts(it, e))) entries.add(signature(e));
            }
            if (removedIn != null) return entries;
            List<String> declared = ancestors(type).stream().map(Declared::name).toList();
            for (Class<?> it : supertypes(real)) {
                if (isVisible(it.getModifiers()) && !declared.contains(it.getName())) {
                    entries.add(":" + it.getSimpleName());
                }
            }
            return entries;
        }
    }

    /** Whether a call of `old` still compiles, as one of subscribe(List) does with subscribe(Collection). */
    static boolean accepts(Executable current, Executable old) {
        Class<?>[] wanted = current.getParameterTypes(), given = old.getParameterTypes();
        return current.getName().equals(old.getName()) && wanted.length == given.length
            && IntStream.range(0, given.length).allMatch(i ->
                supertypes(given[i]).stream().anyMatch(it -> it.getName().equals(wanted[i].getName())));
    }
    static String signature(Executable e) {
        String list = Stream.of(e.getParameterTypes()).map(Absent::parameter).collect(Collectors.joining(","));
        return api(e).name() + "(" + (e.isVarArgs() ? list.replaceAll("\\[]$", "...") : list) + ")";
    }
    static String parameter(Class<?> type) {
        List<Method> methods = Stream.of(type.getMethods())
            .filter(it -> Modifier.isAbstract(it.getModifiers()) && !it.getName().equals("equals")).toList();
        boolean isFunctional = type.isInterface() && methods.size() == 1;
        return type.getSimpleName() + (isFunctional ? "/" + methods.get(0).getParameterCount() : "");
    }
}
