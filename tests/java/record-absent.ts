// `npm run record:absent`: lists what the real classes have or had, and the interpreter's library lacks.
import { writeFileSync } from "node:fs";

import * as install from "../support/install.mjs";

install.java();
const { ABSENT_FILE, absent } = await import("./signatures.js");
writeFileSync(ABSENT_FILE, absent());
