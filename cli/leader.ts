import { type Command, CommandError, parseOptions } from "./command.ts";
import { discreet } from "./discreet-command.ts";
import { findLeader, operatorOptions, operatorUsage } from "./operator.ts";

export const leaderCommand: Command = discreet({
  name: "leader",
  summary: "print the leader of a running service, or move the leadership",
  usage: `Prints the name of the member that leads, after a move if you ask for one. A move stops no server and fails no command.
Give the admin endpoints of all members.

Usage:
  hawser leader URL... [--to NAME | --from NAME]

Options:
  --to NAME           move the leadership to this member
  --from NAME         move it to any other member, if this one leads
${operatorUsage}

Exit codes: 0 done; 2 the leader refuses or does not answer. You may repeat the command.

Example:
  hawser leader http://10.0.0.1:7001 http://10.0.0.2:7001 http://10.0.0.3:7001 --to b`,

  async run(args, output) {
    const own = { to: { type: "string" }, from: { type: "string" } } as const;
    const { values, positionals } = parseOptions("leader", args, { ...operatorOptions, ...own });
    const { to, from } = values;
    if (to !== undefined && from !== undefined) throw new CommandError("--to and --from are both given: leave one out");
    const { memberId, memberIds, post } = await findLeader("leader", positionals, values);
    // After a misspelt name a script would stop the member that still leads.
    if (from !== undefined && !memberIds.includes(from))
      throw new CommandError(`${from} is not among the members that have answered: ${memberIds.join(", ")}`);
    const mustMove = to === undefined ? from === memberId : to !== memberId;
    const parameters = new URLSearchParams(to === undefined ? {} : { to });
    output.print(mustMove ? `${(await post(`api/move-leader?${parameters}`))["leader"]}` : memberId);
    return 0;
  },
});
