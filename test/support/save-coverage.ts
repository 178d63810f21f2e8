import { takeCoverage } from "node:v8";
import { afterAll } from "vitest";

/** Node writes its coverage when it exits, but vitest kills its workers. So they write it after each file of tests. */
afterAll(() => takeCoverage());
