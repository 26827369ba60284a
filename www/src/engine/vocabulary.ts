// What the engine knows of experiment files, settings and Java. Call these only once it has loaded.

export { checkJava, completeJava, diagnose, jvmFiles, settingKeys, vocabulary } from "../../pkg/steplog.js";
