/** Gives the program to a page. */
import { writeThroughCrashes } from "./program.ts";

Object.assign(globalThis, { writeThroughCrashes });
