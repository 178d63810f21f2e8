/**
 * Vitest sends a message for each import, so that its watch mode knows which tests a file affects. A single run does not need
 * these thousands of messages. Node asks the newest hook first, so this one answers before vitest's.
 */
import Module from "node:module";
import { resolve } from "./typescript-hooks.mjs";

// Vitest runs this file again before each file of tests, also in the same process.
const isRegistered = Symbol.for("hawser.untrackedImports");
if (process.env.VITEST_MODE === "RUN" && !(isRegistered in globalThis)) {
  globalThis[isRegistered] = true;
  Module.registerHooks({ resolve });
}
