// mdBook publishes every file in src that is not Markdown.
import { cpSync, rmSync } from "node:fs";

rmSync("src/steplog", { recursive: true, force: true });
cpSync("node_modules/steplog/dist/site", "src/steplog", { recursive: true });
