import { roughDuration } from "../../runtime/protocol/shared/rough-duration.ts";
import { type Command, CommandError, parseOptions } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { findLeader, operatorOptions, operatorUsage } from "./admin-client.ts";

export const clockCommand: Command = discreet({
  name: "clock",
  summary: "compare the time of a running service with its leader's clock, or set it",
  usage: `Shows the time that timers, jobs and idempotency keys use, and the leader's wall clock. They differ after that clock
has jumped, or if it was wrong at startup. Give the admin endpoints of all members.

Usage:
  hawser clock URL... [--set [--force]]

Options:
  --set               set the service's time to the leader's clock. Check that clock first
  --force             even if the time moves by hours while timers, jobs or keys are pending. They keep their dates:
                      after a move forward they are due at once, and after a move back that much later
${operatorUsage}

Exit codes: 0 the time follows the clock; 1 they differ; 2 the leader refuses or does not answer.
The command is safe to repeat.

Example:
  hawser clock https://10.0.0.1:7001 https://10.0.0.2:7001 https://10.0.0.3:7001 --set`,

  async run(args, output) {
    const own = { set: { type: "boolean" }, force: { type: "boolean" } } as const;
    const { values, positionals } = parseOptions("clock", args, { ...operatorOptions, ...own });
    if (values.force && !values.set) throw new CommandError("--force needs --set");
    const leader = await findLeader("clock", positionals, values);
    if (values.set) {
      const answer = await leader.post(values.force ? "api/set-time?force" : "api/set-time");
      const movedMs = Number(answer["movedMs"]);
      const move = `${movedMs > 0 ? "forward" : "back"} by ${roughDuration(movedMs)}`;
      if (movedMs !== 0) output.print(`the time went ${move} at entry ${answer["index"]}`);
    }
    const { wallUnixMs, aheadMs } = (await leader.get("api/time")) as { wallUnixMs: number; aheadMs: number };
    const relation = `is ${roughDuration(aheadMs)} ${aheadMs > 0 ? "ahead of" : "behind"}`;
    output.print(`the clock of ${leader.memberId}, which leads: ${new Date(wallUnixMs).toISOString()}`);
    output.print(`the time of the service: ${new Date(wallUnixMs + aheadMs).toISOString()}`);
    output.print(`the time ${aheadMs === 0 ? "follows" : relation} that clock`);
    return aheadMs === 0 ? 0 : 1;
  },
});
