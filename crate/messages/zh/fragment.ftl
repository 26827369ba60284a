## Errors in a listing, and their corrections

fragment-unknown-variable = 找不到变量 `{ $name }`
fragment-unknown-method = 找不到方法 `{ $name }`
fragment-declare = { $missing }：请声明它，例如 `{ $code }`
fragment-declare-there = { $missing }：请在那段代码中声明它
fragment-out-of-scope = 这里{ $missing }：请把它的声明移到这一行之前、所在代码块之外，或改为 `static` 字段
fragment-add-declarations = 添加这 { $count } 个声明
fragment-add-imports = 添加缺少的 import
fragment-change-to = 改为 `{ $code }`
fragment-copied = { $message }。这段代码像是从网页复制的：请去掉行号、代码围栏、HTML 实体和全角标点
fragment-repair = 清理粘贴的文本
fragment-test-assert = steplog 的 Java 解释器不执行 `assert` 语句，这个测试无法失败：请改用 `assertTrue`
fragment-test-and-main = 代码中同时有 `main` 和 `@Test` 方法：请删除不需要运行的那一种
fragment-test-arguments = steplog 的 Java 解释器不支持 `@Test` 的参数：请删除参数，用 `assertThrows` 检查预期的异常

## Beside its output

fragment-ellipsis = 运行时不包含 `...` 省略的代码（第 { $lines } 行）。
fragment-cut-off = 代码在一个块的中间结束，已自动补上结尾的右花括号。
fragment-late-setting = 自动补上的 `{ $client }` 在第 { $line } 行修改 `{ $variable }` 之前就已创建，所以没有这项配置。请把配置移到最前面、所有代码块之外，或自己创建客户端。
fragment-other-props = `props` 是自动补上的通用配置，不是前面代码中的那一份。如果需要那些配置，请复制到这里。
fragment-supplied = { $file } 没有声明 `{ $name }`，已自动补上：{ $code }
fragment-setting = { $key } = { $value }（默认值：{ $default }）
fragment-invalid-settings = 用这些配置创建 { $client } 会抛出 { $exception }
fragment-no-default = 无
fragment-unknown-key = Kafka 4.3 的客户端没有这个配置项
fragment-demo-plugin = 通过 `{ $name }` 发送几条消息
fragment-demo-method = 调用 `{ $name }()`
