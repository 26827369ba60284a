// The interpreter's class library declares only what Java 17, kafka-clients 4.3.0, slf4j and JUnit have.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

import { temporaryDirectory } from "../support/processes.mjs";
import { differences } from "./signatures.js";

test("the library's public members have the real signatures, and no call selects another overload", () => {
  assert.deepEqual(differences(), []);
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
    }`,
  );
  const constants = join(dirname(file), "Constants.java");
  writeFileSync(
    constants,
    `package java.util.jar;
    public class JarFile { public static final String MANIFEST_NAME = "MANIFEST"; private JarFile() {} }`,
  );
  const overloads = join(dirname(file), "Overloads.java");
  writeFileSync(
    overloads,
    `package java.lang;
    public class StrictMath { public static double ulp(double x) { return x; } private StrictMath() {} }`,
  );
  assert.deepEqual(differences(file, constants, overloads), [
    "java.lang.StrictMath lacks the overload ulp(float)",
    "java.util.jar.JarFile MANIFEST_NAME is META-INF/MANIFEST.MF",
    "java.util.zip.Adler32 getValue() returns long",
    "java.util.zip.Adler32 has no run()",
    "java.util.zip.Adler32 is no java.lang.Runnable",
    "java.util.zip.Adler32 reset() differs in being static",
    "java.util.zip.Adler32 update(int) throws []",
    "java.util.zip.Invented does not exist",
  ]);
});
