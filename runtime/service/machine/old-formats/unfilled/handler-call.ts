import type { HandlerName } from "../../../../protocol/replicated/call-watcher.ts";
import type { ApplyContext } from "../../../../protocol/replicated/state-machine.ts";

/** A call of a handler. `context` is `undefined` unless it belongs to an entry of the log, or to a build. */
export interface HandlerCall {
  readonly handler: HandlerName;
  readonly context: ApplyContext | undefined;
}
