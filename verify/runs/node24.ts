/**
 * `npm run verify -- node24 NAME …` runs a program on the pinned Node 24. Programs that start many processes from the sources
 * need far less processor time there than on Node 20.
 */
import { NODE_24 } from "../../test/support/disk-environment.ts";
import { sourceFlagsOf } from "../../test/support/node-flags.ts";
import { runNodeForDisk } from "./on-disk.ts";

process.exitCode = await runNodeForDisk([...sourceFlagsOf(NODE_24), "verify/main.ts", ...process.argv.slice(2)]);
