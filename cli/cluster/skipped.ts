import { type Command, parseOptions } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { findLeader, operatorOptions, operatorUsage } from "./admin-client.ts";

export const skippedCommand: Command = discreet({
  name: "skipped",
  summary: "list or clear the calls that a service has skipped because they did not end",
  usage: `Prints one line of JSON for each call that was skipped because its handler did not end, with its command, timer or
job. Give the admin endpoints of all members.

Usage:
  hawser skipped URL... [--clear]

Options:
  --clear             also forget the printed calls. Their idempotency keys are free again, so fix the handler first
${operatorUsage}

Exit codes: 0 done; 2 the leader refuses or does not answer.
The command is safe to repeat.

Example:
  hawser skipped http://127.0.0.1:7001 --clear > skipped.jsonl`,

  async run(args, output) {
    const own = { clear: { type: "boolean" } } as const;
    const { values, positionals } = parseOptions("skipped", args, { ...operatorOptions, ...own });
    const leader = await findLeader("skipped", positionals, values);
    const { calls } = (await leader.get("api/skipped")) as { calls: readonly { readonly index: number }[] };
    for (const call of calls) output.print(JSON.stringify(call));
    const last = calls.at(-1);
    if (values.clear && last !== undefined) await leader.post(`api/clear-skipped?up-to=${last.index}`);
    return 0;
  },
});
