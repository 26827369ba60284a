// Part of test:release. Most of these programs are variants of the listings, which CI checks.
import { COMMITS } from "./group-trials.ts";
import { LESSONS } from "./inventory.ts";
import { lessonPrograms } from "./programs.ts";
import { FAULTS, testPrograms } from "./scenario.ts";

const programs = [...lessonPrograms()];

testPrograms(programs, LESSONS, FAULTS);
testPrograms(programs, LESSONS, COMMITS);
