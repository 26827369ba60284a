// `node --import ./tests/support/typescript.mjs script.ts` runs TypeScript, even in a fresh clone with no packages yet.
import { packages } from "./install.mjs";

packages();
await import("tsx");
