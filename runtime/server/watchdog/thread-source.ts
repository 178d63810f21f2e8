import { NOTING_SOURCE } from "./noting-source.ts";

/** The positions in the memory that the main thread shares with the watching one. */
export const SLOT = {
  /** Another number for each call; 0 between calls. */
  call: 0,
  /** The position of the call's handler among the names that the thread was sent. */
  handler: 1,
  /** The call's entry of the log, or 0. */
  index: 2,
  /** For how long the thread has been able to run. */
  awakeMs: 3,
} as const;

/**
 * The program of the watching thread. It is a text, because a program's bundler would not copy a file, and may rewrite a
 * function so that it needs helpers. So it does as little as possible: it measures a call that lasts, and lets the inspector
 * run `check` on the main thread, in the middle of that call.
 */
export const THREAD_SOURCE: string = `
const { writeSync } = require("node:fs");
const { parentPort, workerData } = require("node:worker_threads");
const { slots, main, namedAfterMs } = workerData;
const TICK_MS = 50;
const handlers = [];
let watched = { call: 0 };
let session;
let terminated;
${NOTING_SOURCE}
parentPort.on("message", (message) => {
  if (message.type === "handler") return handlers.push(message.handler);
  if (message.type !== "terminate") return noting[message.type](message);
  terminated = post("Runtime.terminateExecution", {});
  Atomics.store(message.isPosted, 0, 1);
});
setInterval(tick, TICK_MS);

function tick() {
  slots[${SLOT.awakeMs}] += TICK_MS;
  watchQuery();
  const call = slots[${SLOT.call}];
  if (call === 0) return;
  const { user, system } = process.cpuUsage();
  const usedMs = (user + system) / 1000;
  if (call !== watched.call) {
    watched = { call, usedMs, cpuMs: 0, awakeMs: 0, silentMs: 0, isNamed: false };
    return;
  }
  // The usage is that of all threads. A little is this thread's own, and more than a tick cannot be the handler's.
  const spentMs = Math.min(usedMs - watched.usedMs, TICK_MS);
  if (spentMs > TICK_MS / 10) watched.cpuMs += spentMs;
  watched.usedMs = usedMs;
  watched.awakeMs += TICK_MS;
  watched.silentMs += TICK_MS;
  if (watched.silentMs >= namedAfterMs && !watched.isNamed) nameBlockedCall();
  if (main !== undefined && session === undefined) void ask(watched);
}

async function ask({ call, cpuMs, awakeMs }) {
  session = new (require("node:inspector").Session)();
  session.connectToMainThread();
  const expression = main + ".check(" + [call, cpuMs, awakeMs] + ")";
  let action;
  do action = (await post("Runtime.evaluate", { expression }))?.result.value;
  while (action === "again");
  if (action !== undefined) watched.silentMs = query.silentMs = 0;
  await terminated;
  if (action === "exit") {
    process.kill(process.pid, "SIGKILL");
    // The first process of a container cannot kill itself.
    await post("Runtime.evaluate", { expression: "process.abort()" });
  }
  session.disconnect();
  session = undefined;
}

function post(method, params) {
  return new Promise((resolve) => session.post(method, params, (_, answer) => resolve(answer)));
}

// Native code such as execSync does not let the inspector in, so the server's logger is out of reach.
function nameBlockedCall() {
  watched.isNamed = true;
  const handler = handlers[slots[${SLOT.handler}]];
  const index = slots[${SLOT.index}] || undefined;
  const msg = handler + " does not end, and its line cannot be found: it may wait in native code";
  const line = { time: new Date().toISOString(), level: "error", msg, event: "handlerStuck", handler, index };
  writeSync(2, JSON.stringify(line) + "\\n");
}
`;
