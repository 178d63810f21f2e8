/** Runs the server of one stack in its own process: `server.child.ts STACK`. */
import type { StackName } from "../show/calls.ts";
import { answerRequests } from "../transport/requests.ts";
import { loadStack } from "./load-stack.ts";
import { cpuUs } from "./requests.ts";

const stack = await loadStack(process.argv[2] as StackName);
answerRequests({ port: await stack.serve() }, cpuUs);
