/** The adapter for TypeScript's calls. It runs in this process, and uses only what `hawser/calls` exports. */

import { EventEmitter, on } from "node:events";
import type { Calls } from "../../../runtime/calls/index.ts";
import type { Adapter, AdapterAction, AdapterEvent } from "./adapter.ts";
import { steerClient } from "./typescript-client.ts";
import { steerServer } from "./typescript-server.ts";

/** `module` has the exports of a generated `calls.ts`. */
export function typeScriptAdapter(module: Readonly<Record<string, unknown>>): Adapter {
  const emitter = new EventEmitter();
  const cleanup = new DisposableStack();
  const printed = on(emitter, "event", { close: ["close"] });
  let steering: Promise<(action: AdapterAction) => void> | undefined;
  cleanup.defer(() => emitter.emit("close"));
  const fail = (error: unknown) => cleanup.disposed || emitter.emit("error", error);
  return {
    events: (async function* () {
      for await (const [event] of printed) yield event;
    })(),
    send(action) {
      if (steering !== undefined) {
        steering.then((follow) => follow(action)).catch(fail);
        return;
      }
      const calls = module[`${action.family}Calls`] as Calls;
      const side = { calls, print: (event: AdapterEvent) => emitter.emit("event", event), cleanup };
      steering = (action.action === "connect" ? steerClient : steerServer)(side, action);
      steering.catch(fail);
    },
    finish: async () => cleanup.dispose(),
    kill: () => cleanup.dispose(),
  };
}
