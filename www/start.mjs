// `npm start -- [experiment.toml…]`: serves the site and three brokers. Ctrl-C stops both.
import * as toolchain from "./scripts/toolchain.mjs";
import "./scripts/typescript.mjs";

try {
  toolchain.rust();
  const { start } = await import("./scripts/serve.ts");
  await start(process.argv.slice(2));
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
