import { type Command, CommandError, parseOptions } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { findLeader, getJson, type Leader, operatorOptions, operatorUsage } from "./admin-client.ts";

export const leaderCommand: Command = discreet({
  name: "leader",
  summary: "print the leader of a running service, or move the leadership",
  usage: `Prints the name of the leader, after moving the leadership if you ask for that. No server stops for a move, and no
command fails. Give the admin endpoints of all members.

Usage:
  hawser leader URL... [--to NAME | --from NAME]

Options:
  --to NAME           move the leadership to this member
  --from NAME         move it to any other member that is ready, if this one leads
${operatorUsage}

Exit codes: 0 done; 2 the leader refuses or does not answer. The command is safe to repeat.

Example:
  hawser leader https://10.0.0.1:7001 https://10.0.0.2:7001 https://10.0.0.3:7001 --to b`,

  async run(args, output) {
    const own = { to: { type: "string" }, from: { type: "string" } } as const;
    const { values, positionals } = parseOptions("leader", args, { ...operatorOptions, ...own });
    const { to, from } = values;
    if (to !== undefined && from !== undefined) throw new CommandError("--to and --from are both given: leave one out");
    const leader = await findLeader("leader", positionals, values);
    const { memberId, endpoints, problems } = leader;
    const names = [...endpoints.keys()];
    // `--from` must name a known member, or after a typo a script would stop the member that still leads. The check is
    // skipped if an endpoint has not answered, because a member that is down does not lead.
    const needed = to ?? (problems.length === 0 ? from : undefined);
    if (needed !== undefined && !endpoints.has(needed)) {
      const problem = `${needed} is not among the members that have answered: ${names.join(", ")}`;
      throw new CommandError([problem, ...problems].join("; "));
    }
    const mustMove = to === undefined ? from === memberId : to !== memberId;
    const candidates = [...endpoints].filter(([name]) => name !== memberId && name === (to ?? name));
    output.print(mustMove ? await move(leader, candidates) : memberId);
    return 0;
  },
});

/**
 * Moves the leadership to the first ready candidate. The leader sees only which members follow its log, so each candidate
 * is probed too: the probe shows if a member is about to stop, or has other keys.
 */
async function move(leader: Leader, candidates: readonly (readonly [string, URL])[]): Promise<string> {
  const problems = [...leader.problems];
  for (const [to, endpoint] of candidates) {
    try {
      await getJson({ endpoint, token: undefined, timeoutMs: PROBE_MS }, "readyz");
      return `${(await leader.post(`api/move-leader?${new URLSearchParams({ to })}`))["leader"]}`;
    } catch (error) {
      problems.push(`the move to ${to} has failed: ${(error as Error).message}`);
    }
  }
  throw new CommandError(problems.join("; ") || `${leader.memberId} is the only member among these endpoints`);
}

const PROBE_MS = 5_000;
