/** Runs the server of one stack in its own process: `server.child.ts STACK`. */

import { loadStack, type StackName } from "./load-stack.ts";
import { answerRequests } from "./requests.ts";

const stack = await loadStack(process.argv[2] as StackName);
const port = await stack.serve();
answerRequests({ port }, () => {
  const { user, system } = process.cpuUsage();
  return user + system;
});
