// Part of test:release. Most of these programs are variants of the listings, which CI checks.
import { LESSONS } from "./inventory.ts";
import { lessonPrograms } from "./programs.ts";
import { testScenarios } from "./scenario.ts";

testScenarios(lessonPrograms(), LESSONS);
