// The interpreter's class library declares only what Java 17, kafka-clients 4.3.0 and slf4j have.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { temporaryDirectory } from "../support/processes.mjs";
import { QUICK_JVM, libraries } from "./libraries.js";

const library = join(root, "crate/java");
const sources = readdirSync(library, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".java"))
  .map((file) => join(library, file));

function differences(files: string[]): string[] {
  const args = [...QUICK_JVM, "-cp", libraries, join(root, "tests/java/Signatures.java"), ...files];
  return execFileSync("java", args, { encoding: "utf8" }).split("\n").slice(0, -1);
}

test("the library's public members have the real signatures, and no name lacks an overload", () => {
  assert.deepEqual(differences(sources), []);
});

test("each kind of difference is reported", () => {
  const file = join(temporaryDirectory("signatures"), "Wrong.java");
  writeFileSync(
    file,
    `package java.util.zip;
    public class Invented {}
    public class Adler32 implements Runnable {
        public void run() {}
        public static void reset() {}
        public int getValue() { return 0; }
        public void update(int b) throws Exception {}
        public void update(byte[] b, int offset, int length) {}
        public void update(java.nio.ByteBuffer b) {}
    }`,
  );
  const constants = join(dirname(file), "Constants.java");
  writeFileSync(
    constants,
    `package java.util.jar;
    public class JarFile { public static final String MANIFEST_NAME = "MANIFEST"; private JarFile() {} }`,
  );
  assert.deepEqual(
    differences([...sources, file, constants]).filter((line) => /^java\.util\.(jar|zip)\./.test(line)),
    [
      "java.util.jar.JarFile MANIFEST_NAME is META-INF/MANIFEST.MF",
      "java.util.zip.Adler32 getValue() returns long",
      "java.util.zip.Adler32 has no run()",
      "java.util.zip.Adler32 is no java.lang.Runnable",
      "java.util.zip.Adler32 lacks the overload update(byte[])",
      "java.util.zip.Adler32 reset() differs in being static",
      "java.util.zip.Adler32 update(int) throws []",
      "java.util.zip.Invented does not exist",
    ],
  );
});
