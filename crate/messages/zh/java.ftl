## While a program runs

java-busy = 程序一直在计算，没有任何等待。连续执行 { $millions } 百万条指令后，它会被停止。
java-busy-loop = 程序连续执行了 { $millions } 百万条指令而没有任何等待：请结束这个循环，或在循环中调用 poll 或 sleep
java-out-of-memory = 程序需要的内存超过了 { $mebibytes } MiB 的上限：请减少保留的数据，或在 JVM 上运行
java-too-many-threads = 程序的线程数超过了 { $limit } 个的上限：请减少线程，或在 JVM 上运行
java-data-race = 一个线程在 { $changed_at } 修改集合，同时另一个线程在 { $used_at } 使用它。`{ $collection }` 不是线程安全的，在 JVM 上这可能丢失或破坏其中的内容：请在每次使用时持有同一把锁，或改用 `java.util.concurrent` 中的类
java-failed-class = `{ $name }` 的静态初始化已抛出异常，因此无法使用这个类：请先解决那个异常
java-unsupported = steplog 的 Java 解释器不支持 { $what }：请去掉它，或在 JVM 上运行这段代码
java-invalid-code = steplog 的 Java 解释器在这里出错了。这是 steplog 的缺陷：请报告它，并在 JVM 上运行这个程序

## Syntax

java-unclosed = 这个 `{ $what }` 没有闭合：请补上结束符号
java-illegal-character = 非法字符 `{ $found }`（{ $code }）：请用英文输入法重新输入
java-invalid-number = `{ $number }` 不是有效的数字，或超出了类型的范围：`long` 要以 `L` 结尾
java-invalid-char = 单引号中只能有一个字符：字符串请用双引号
java-invalid-escape = `\{ $found }` 不是有效的转义序列：反斜杠请写成 `\\`
java-expected = 这里应该是 { $what }，而不是 `{ $found }`
java-expected-at-end = 这里应该是 { $what }，但文件已经结束
java-a-name = 名称
java-a-type = 类型
java-a-class = class、interface、enum 或 record
java-an-expression = 表达式
java-ellipsis = `...` 表示省略的代码：请把它补全，或删除省略号
java-not-a-statement = 这不是语句：请把它的值赋给变量，或者删除它
java-declaration-needs-braces = 这里的声明必须放在花括号中
java-too-deep = 代码的嵌套或连写超过了 { $limit } 层：请把它拆开
java-too-complex = 这段代码对 steplog 的 Java 编译器来说过大或过于复杂：请把它拆开

## Names

java-unknown-class = 找不到类 `{ $name }`：请加入它的源码
java-other-library = `{ $name }` 不属于 Java 17 或 kafka-clients：请加入它的源码，或在 JVM 上运行这段代码，并用 `npx steplog lab --listen` 观察
java-no-such-class = 不存在类 `{ $name }`
java-absent = steplog 的 Java 解释器不提供 `{ $name }`。请在 JVM 上运行这段代码，并用 `npx steplog lab --listen` 观察
java-absent-overload = steplog 的 Java 解释器不提供 `{ $name }`。请在 JVM 上运行这段代码，或改用 { $instead }
java-removed = Kafka { $release } 已移除 `{ $name }`
java-use-instead = { $message }：请改用 { $instead }
java-no-successor = { $message }：请删除它，并参阅 Kafka 的升级说明
java-not-in-package = 包 `{ $package }` 中没有 `{ $name }`
java-not-in-java-17 = Java 17 的 `{ $owner }` 没有 `{ $name }`
java-newer = `{ $what }` 需要 Java { $release }，而 steplog 的 Java 解释器是 Java 17：请改用 Java 17 的写法，或在 JVM 上运行这段代码
java-check-name = { $message }：请检查名称
java-undeclared-member = `{ $owner }` 没有 `{ $name }`：请先声明它
java-is-method = `{ $name }` 是 `{ $owner }` 的方法：请加上括号
java-is-field = `{ $name }` 是 `{ $owner }` 的字段：请去掉括号
java-no-constructor = `{ $owner }` 的构造方法是私有的：请通过方法获取实例
java-serialization = Java 序列化
java-foreign = `{ $name }` 依赖 { $library }，steplog 的 Java 解释器不提供它。请在 JVM 上运行这段代码，并用 `npx steplog lab --listen` 观察
java-reflection = Java 反射
java-files-and-sockets = I/O（文件或 socket）
java-missing-import = 找不到类 `{ $name }`：请加上 `import { $import };`
java-unknown-variable = 找不到变量 `{ $name }`：请先声明它
java-unknown-member = `{ $owner }` 没有 `{ $name }`
java-write-instead = { $message }：请改写为 `{ $code }`
java-poll-does-not-wait = { $message }。它不再等待分区分配完成，因此请反复 poll，直到 `assignment()` 不为空
java-private = `{ $name }` 是 `{ $owner }` 的私有成员：请去掉 `private`
java-duplicate = `{ $name }` 已经定义过：请给其中一个改名
java-needs-instance = `{ $name }` 需要实例，但这里是静态上下文：请通过对象来使用它
java-needs-outer = `{ $name }` 是内部类，需要外部类的实例：请把它声明为 `static`
java-library-error = steplog 自带的 Java 类库在 { $file } 第 { $line } 行有错误：{ $message }

## Types

java-incompatible = 类型不兼容：`{ $found }` 不能转换为 `{ $wanted }`：请转换这个值，或修改声明的类型
java-operand-types = `{ $symbol }` 不能用于 `{ $left }` 和 `{ $right }`：请转换操作数的类型
java-no-overload = 参数（{ $found }）与 { $methods } 都不匹配：请修改参数
java-ambiguous = 这个调用有歧义，同时匹配 { $methods }：请给参数加上类型转换
java-needs-type = `{ $name }` 需要一个明确的类型：请写出类型
java-primitive-type-argument = 类型参数不能是 `{ $found }`：请写 `{ $boxed }`
java-type-argument-count = `{ $name }` 的类型参数应该有 { $count } 个
java-void-value = 这个方法的返回类型是 `void`，调用没有值：请把调用写成单独的语句
java-not-a-value = 这不是一个值：请写变量、字面量或方法调用
java-not-a-variable = 只能给变量赋值：请在左边写一个变量
java-not-an-array = 这里需要数组：`List` 和 `Map` 请改用它们的方法
java-not-iterable = `for` 需要数组或 `Iterable`，但这里是 `{ $found }`：请遍历集合，例如 Map 的 `entrySet()`
java-not-functional = 这个 lambda 或方法引用与 `{ $wanted }` 不匹配：请检查参数和返回值
java-switch-type = Java 17 的 switch 不支持 `{ $found }`：请改用 `if`
java-not-constant = `case` 需要常量：请写字面量，或改用 `if`
java-enum-label = 请只写枚举常量的名称，不要带类名
java-duplicate-case = 前面的 `case` 已经有这个值：请删除其中一个

## Classes

java-invalid-supertype = `{ $name }` 不能继承或实现这个类型：非 final 的类用 `extends`，接口用 `implements`
java-abstract = `{ $name }` 是抽象的或 final 的，不能在这里使用：请使用具体的类或工厂方法
java-unimplemented = 这个类必须实现 `{ $of }` 的 `{ $method }`
java-overrides-nothing = `{ $method }` 标注了 `@Override`，但没有覆盖任何方法：请检查名称和参数
java-no-supertype = `{ $method }` 带有 `@Override`，但没有重写任何方法：请把它放进带有 `extends` 或 `implements` 的类
java-invalid-override = `{ $method }` 不能覆盖 `{ $of }` 的方法：请检查 `public`、返回类型和 `throws`

## Control flow

java-unreachable = 这条语句永远不会执行：请删除它，或把它移到前面
java-misplaced = 这里不能使用 `{ $word }`：请删除它
java-missing-return = 缺少 `return` 语句：请补上
java-missing-result = `return` 需要一个 `{ $wanted }` 类型的值
java-unexpected-result = 这个方法的返回类型是 `void`，不能返回值：请删除返回值
java-switch-without-value = 这个 `switch` 必须在每种情况下都有值：请加上 `default` 或 `yield`
java-unassigned = `{ $name }` 在这里可能还没有赋值：请初始化它
java-unassigned-field = `{ $name }` 可能没有值：请初始化它，或在构造方法中赋值
java-final-twice = `{ $name }` 是 final 的，在这里可能已经赋过值：请只赋值一次
java-final = `{ $name }` 是 final 的，不能赋值：请使用新的变量
java-not-effectively-final = lambda 和内部类只能使用不再改变的局部变量：请把 `{ $name }` 复制到新的变量中
java-unreported = 必须捕获 `{ $exception }`，或者用 `throws` 声明
java-already-caught = `{ $exception }` 已经被前面的 `catch` 捕获：请把这个 `catch` 放在前面
java-never-thrown = 这个 `try` 中不会抛出 `{ $exception }`：请删除这个 `catch`
