// The text that lists the declarations which the compiler has supplied for a Java listing, and its settings.

import type { Language } from "./language.js";

const en = {
  supplied: "Supplied: ",
  separator: ", ",
  fromEarlier: "from another listing",
  fromUse: "to fit its use",
  seeCompleteFile: "Complete file has every declaration, and creates the clients.",
  columns: ["Setting", "Here", "Kafka's default"],
  programArguments: "Arguments of main",
};

const zh: typeof en = {
  supplied: "已自动补上：",
  separator: "、",
  fromEarlier: "来自本页的其他代码",
  fromUse: "根据用法补上",
  seeCompleteFile: "所有声明和创建客户端的代码都在“完整文件”中。",
  columns: ["配置项", "这里的值", "Kafka 默认值"],
  programArguments: "main 的参数",
};

export const listingMessages: Record<Language, typeof en> = { en, zh };
