## While a program runs

java-busy = The program is computing without waiting. It is stopped after { $millions } million instructions.
java-busy-loop = the program has executed { $millions } million instructions without waiting: end this loop, or let it poll or sleep
java-out-of-memory = the program needs more than { $mebibytes } MiB of memory, which is the limit here: keep less data, or run it on a JVM
java-too-many-threads = the program has more than { $limit } threads, which is the limit here: start fewer, or run it on a JVM
java-data-race = one thread changes a collection at { $changed_at } while another uses it at { $used_at }. `{ $collection }` is not thread-safe, so on a JVM this can lose or corrupt its contents: hold the same lock for every use, or use a class of `java.util.concurrent`
java-failed-class = `{ $name }` cannot be used, because its static initializer has thrown an exception: fix that exception first
java-unsupported = steplog's Java interpreter does not support { $what }: remove it, or run this code on a JVM
java-invalid-code = steplog's Java interpreter has failed here. This is a bug in steplog: report it, and run the program on a JVM

## Syntax

java-unclosed = this `{ $what }` is never closed: close it
java-illegal-character = illegal character `{ $found }` ({ $code }): type it again with an English keyboard
java-invalid-number = `{ $number }` is not a valid number, or too large for its type: a `long` ends with `L`
java-invalid-char = single quotes hold exactly one character: use double quotes for a string
java-invalid-escape = `\{ $found }` is not an escape sequence: write `\\` for a backslash
java-expected = expected { $what }, but found `{ $found }`
java-expected-at-end = expected { $what }, but the file ends
java-a-name = a name
java-a-type = a type
java-a-class = a class, an interface, an enum or a record
java-an-expression = an expression
java-ellipsis = `...` stands for code that was left out: write that code, or remove the dots
java-not-a-statement = this is not a statement: assign its value, or remove it
java-declaration-needs-braces = a declaration needs braces around it here
java-too-deep = this code is nested or chained more than { $limit } levels deep: split it up
java-too-complex = this code is too large or too complex for steplog's Java compiler: split it up

## Names

java-unknown-class = cannot find the class `{ $name }`: add its source
java-other-library = `{ $name }` is not part of Java 17 or kafka-clients: add its source, or run this code on a JVM and watch it with `npx steplog lab --listen`
java-no-such-class = there is no class `{ $name }`
java-absent = steplog's Java interpreter does not have `{ $name }`. Run this code on a JVM, and watch it with `npx steplog lab --listen`
java-absent-overload = steplog's Java interpreter does not have `{ $name }`. Run this code on a JVM, or use { $instead }
java-removed = Kafka { $release } removed `{ $name }`
java-use-instead = { $message }: use { $instead }
java-no-successor = { $message }: remove it, and see Kafka's upgrade notes
java-not-in-package = the package `{ $package }` has no `{ $name }`
java-not-in-java-17 = `{ $owner }` has no `{ $name }` in Java 17
java-newer = `{ $what }` needs Java { $release }, and steplog's Java interpreter has Java 17: write it for Java 17, or run this code on a JVM
java-check-name = { $message }: check the name
java-undeclared-member = `{ $owner }` has no `{ $name }`: declare it
java-is-method = `{ $name }` is a method of `{ $owner }`: add parentheses
java-is-field = `{ $name }` is a field of `{ $owner }`: remove the parentheses
java-no-constructor = the constructor of `{ $owner }` is private: get an instance from a method
java-serialization = Java serialization
java-foreign = `{ $name }` needs { $library }, which steplog's Java interpreter does not have. Run this code on a JVM, and watch it with `npx steplog lab --listen`
java-reflection = reflection
java-files-and-sockets = file or socket I/O
java-missing-import = cannot find the class `{ $name }`: add `import { $import };`
java-unknown-variable = cannot find the variable `{ $name }`: declare it
java-unknown-member = `{ $owner }` has no `{ $name }`
java-write-instead = { $message }: write `{ $code }`
java-poll-does-not-wait = { $message }. It no longer waits for the partitions to be assigned, so poll until `assignment()` is not empty
java-private = `{ $name }` is private in `{ $owner }`: remove `private`
java-duplicate = `{ $name }` is already defined: rename one
java-needs-instance = `{ $name }` needs an instance, but this code is static: use it through an object
java-needs-outer = `{ $name }` is an inner class and needs an enclosing instance: declare it `static`
java-library-error = steplog's own Java library has an error in { $file }, line { $line }: { $message }

## Types

java-incompatible = incompatible types: `{ $found }` cannot be converted to `{ $wanted }`: convert the value, or change the declared type
java-operand-types = `{ $symbol }` cannot be applied to `{ $left }` and `{ $right }`: convert an operand
java-no-overload = the arguments ({ $found }) do not fit { $methods }: change the arguments
java-ambiguous = this call is ambiguous between { $methods }: cast an argument
java-needs-type = `{ $name }` needs a type that can have values: write its type
java-primitive-type-argument = a type argument cannot be `{ $found }`: write `{ $boxed }`
java-type-argument-count = the number of type arguments of `{ $name }` must be { $count }
java-void-value = this method is `void`, so its call has no value: call it in a statement of its own
java-not-a-value = this is not a value: write a variable, a literal or a call
java-not-a-variable = only a variable can be assigned: write one on the left
java-not-an-array = this needs an array: for a `List` or a `Map`, call its methods
java-not-iterable = `for` needs an array or an `Iterable`, but this is `{ $found }`: loop over a collection, such as a map's `entrySet()`
java-not-functional = this lambda or method reference does not fit `{ $wanted }`: check its parameters and its result
java-switch-type = Java 17 cannot switch on `{ $found }`: use `if`
java-not-constant = a `case` needs a constant: write a literal, or use `if`
java-enum-label = write the enum constant without its class
java-duplicate-case = an earlier `case` has this value: remove one

## Classes

java-invalid-supertype = `{ $name }` cannot extend or implement this type: use `extends` for a class that is not final, and `implements` for an interface
java-abstract = `{ $name }` is abstract or final, and cannot be used here: use a concrete class or a factory method
java-unimplemented = this class must implement `{ $method }` of `{ $of }`
java-overrides-nothing = `{ $method }` has `@Override`, but overrides nothing: check its name and parameters
java-no-supertype = `{ $method }` has `@Override`, but overrides nothing: put it in a class with `extends` or `implements`
java-invalid-override = `{ $method }` cannot override that of `{ $of }`: check `public`, its result and its `throws`

## Control flow

java-unreachable = this statement is unreachable: remove it, or move it up
java-misplaced = `{ $word }` is not allowed here: remove it
java-missing-return = a `return` statement is missing: add one
java-missing-result = `return` needs a value of type `{ $wanted }`
java-unexpected-result = this method is `void`, and cannot return a value: remove the value
java-switch-without-value = this `switch` must have a value in every case: add `default` or `yield`
java-unassigned = `{ $name }` may have no value here: initialize it
java-unassigned-field = `{ $name }` may have no value here: initialize it, or assign it in a constructor
java-final-twice = `{ $name }` is final, and may already have a value here: assign it only once
java-final = `{ $name }` is final, and cannot be assigned: use a new variable
java-not-effectively-final = a lambda or inner class can use `{ $name }` only if it never changes: copy it to a new variable
java-unreported = `{ $exception }` must be caught, or declared with `throws`
java-already-caught = an earlier `catch` has already caught `{ $exception }`: put this one first
java-never-thrown = nothing in this `try` throws `{ $exception }`: remove this `catch`
