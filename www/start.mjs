// `npm start -- [experiment.toml…]`: serves the site and a broker. Ctrl-C stops both.
import * as install from "../tests/support/install.mjs";
import "../tests/support/typescript.mjs";

try {
  install.rust();
  const { start } = await import("./scripts/serve.ts");
  await start(process.argv.slice(2));
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
