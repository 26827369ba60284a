list-separator = 、
with-detail = { $subject }：{ $detail }
did-you-mean = { $message }（是不是 `{ $nearest }`？）

no-such-client = 没有名为 `{ $name }` 的客户端
no-such-topic = 没有名为 `{ $name }` 的 topic
no-such-node = 没有节点 { $id }

pasted-invisible = 不可见字符 { $code }，可能是粘贴带来的，请删除
pasted-space = 特殊空格 { $code }，可能是粘贴带来的，请改用半角空格
pasted-dash = 横线 `{ $dash }`（{ $code }），可能是粘贴带来的，请改用 `-` 或 `--`
pasted-punctuation = 字符 `{ $found }`（{ $code }），请改用 `{ $ascii }`
pasted-entity = HTML 实体 `{ $entity }`，可能是粘贴带来的，请改用 `{ $meaning }`
pasted-code-fence = Markdown 的代码围栏，请删除带 ``` 的行
pasted-quotes = 引号（{ $quote }，{ $code }），它会成为值的一部分，请删除
pasted-markdown-escape = Markdown 转义 `\_`，请改用 `_`
pasted-in-argument = 提示：参数 { $name } 含有 { $pasted }
