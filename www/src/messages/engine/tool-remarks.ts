// What steplog's tools print on stderr in their own words. The rest is Kafka's text, and stays as it is.

import type { Language } from "../language.js";

export const TOOL_REMARKS: [english: RegExp, chinese: string][] = [
  [/^Use --help to list the options\.$/, "用 --help 可以列出全部选项。"],
  [/^Kafka 4 has no ZooKeeper\. Use (.*) instead\.$/, "Kafka 4 已不再使用 ZooKeeper，请改用 $1。"],
  [/^Kafka 4 has no class (.*)\. Use (.*) instead\.$/, "Kafka 4 没有 $1 这个类，请改用 $2。"],
  [/^Use (--.*) instead\.$/, "请改用 $1。"],
  [/^Remove it: there is only one consumer\.$/, "现在只有一种消费者，请删掉这个选项。"],
  [/^Did you mean (.*)\?$/, "是不是 $1？"],
  [/^(.*) is an option of Kafka's tool that steplog does not support\.$/, "steplog 不支持 Kafka 工具的 $1 选项。"],
  [/^steplog does not support (?:the \w+ )?(\S*)\.( .*)?$/, "steplog 不支持 $1。"],
  [/^steplog: kcat has no option (\S*)(?: here)?; see kcat -h$/, "这里的 kcat 没有 $1 选项，请看 kcat -h。"],
  [/^steplog: kcat needs a value after (\S*); see kcat -h$/, "$1 后面缺少值，请看 kcat -h。"],
  [/^steplog: kcat takes only common properties here.*$/, "这里的 kcat 只支持常用的配置项。"],
  [/^Cannot read (.*): this console has no such file\..*$/, "无法读取 $1：终端里没有这个文件。"],
  [/^Line (\d+) of --from-file is not (\S+): /, "--from-file 的第 $1 行不符合 $2 格式："],
  [/^Its group is empty\.$/, "这一行的消费组为空。"],
  [/^A field is missing or empty\.$/, "这一行缺少字段，或者有字段为空。"],
  [/^A quote is not closed\.$/, "引号没有闭合。"],
  [/^Write three or four fields, separated by commas\.$/, "每行应有三个或四个字段，用逗号分隔。"],
  [/^It has (\d) fields, but line (\d+) has (\d)\.$/, "这一行有 $1 个字段，而第 $2 行有 $3 个。"],
  [/^(`.*`) stands where the \w+ belongs.*$/, "$1 不是数字。分区和位移只能写成纯数字，文件不能有表头。"],
  [/^Caused by: (.*) at line (\d+), column (\d+)$/, "第 $2 行第 $3 列有语法错误：$1"],
];

export function toolRemark(line: string, language: Language): string {
  const remark = language === "zh" && TOOL_REMARKS.find(([english]) => english.test(line));
  return remark ? line.replace(...remark) : line;
}
