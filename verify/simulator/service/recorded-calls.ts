import type { Handlers, ServiceContext } from "../../../runtime/service/machine/index.ts";
import type { ResultMessage } from "./generated/messages.ts";
import type { Types } from "./generated/service.ts";
import { ending, handlers } from "./handlers.ts";
import type { Actions } from "./plain-state.ts";

/** One call of a handler by the real core. `again` repeats it with other tables, timers and jobs. */
export type RecordedCall = { readonly context: ServiceContext<Types>; readonly lastWorkId: number } & (
  | {
      readonly type: "command";
      readonly sessionId: string;
      readonly owner: string;
      again(actions: Actions): ResultMessage;
    }
  | { readonly type: "timer"; readonly slot: number; again(actions: Actions): unknown }
  | {
      readonly type: "done" | "failed";
      readonly workId: number;
      readonly attempt: number;
      /** The attempt that the worker's result names. */
      readonly reported?: number;
      again(actions: Actions): unknown;
    }
);

/** The depot's handlers, which also add each of their calls to a list. */
export function recording(calls: RecordedCall[], lastWorkId: () => number): Handlers<Types> {
  const { commands, queries, timers } = handlers;
  const recordedEnding: typeof ending = {
    done(job, result, context) {
      const { workId, attempt } = context;
      const again = (actions: Actions) => ending.done(job, result, { ...context, ...actions });
      calls.push({ type: "done", context, lastWorkId: lastWorkId(), workId, attempt, reported: result.attempt, again });
      again(context);
    },
    failed(job, problem, context) {
      const { workId, attempt } = context;
      const again = (actions: Actions) => ending.failed(job, problem, { ...context, ...actions });
      calls.push({ type: "failed", context, lastWorkId: lastWorkId(), workId, attempt, again });
      again(context);
    },
  };
  return {
    queries,
    commands: {
      Change(command, context) {
        const { sessionId, owner = "" } = context.session;
        const again = (actions: Actions) => commands.Change(command, { ...context, ...actions });
        calls.push({ type: "command", context, lastWorkId: lastWorkId(), sessionId, owner, again });
        return again(context);
      },
    },
    timers: {
      ripen(slot, context) {
        const again = (actions: Actions) => timers.ripen(slot, { ...context, ...actions });
        calls.push({ type: "timer", context, lastWorkId: lastWorkId(), slot, again });
        again(context);
      },
    },
    work: { Job: recordedEnding, Chore: recordedEnding },
  };
}
