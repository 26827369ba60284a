// Why a code block gets no Run.

const en = {
  excluded: 'data-step-commands is "off" or missing here',
  java: "it is not about Kafka",
  framework: "it uses Spring, Streams or Avro",
  shell: "it has no Kafka command, and is not marked as `java` or as output",
  language: "it is neither Java nor shell commands",
  lab: "it is inside <step-lab>",
  empty: "it is empty",
};

const zh: typeof en = {
  excluded: '此处的 data-step-commands 为 "off" 或未设置',
  java: "与 Kafka 无关",
  framework: "使用了 Spring、Streams 或 Avro",
  shell: "没有 Kafka 命令，也没有标记为 `java` 或输出",
  language: "既不是 Java，也不是 shell 命令",
  lab: "位于 <step-lab> 之内",
  empty: "没有内容",
};

export const skipMessages = { en, zh };
