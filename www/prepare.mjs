// npm's `prepare` script. It builds the package for a project that installs it from a git URL or a directory.
// npm also runs it for `npm install` and `npm ci` in a checkout, which must not build, and after `prepack`, which has
// built already.
import { realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";

const checkout = realpathSync(fileURLToPath(new URL("..", import.meta.url)));
const project = process.env.npm_config_local_prefix;
if (project && realpathSync(project) !== checkout) await import("./build.mjs");
