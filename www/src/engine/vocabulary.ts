// What the engine knows of experiment files and settings. Call these only once it has loaded.

export { diagnose, settingKeys, vocabulary } from "../../pkg/steplog.js";
