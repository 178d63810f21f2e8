import type { MigrationStep } from "../../runtime/protocol/replicated/system-port.ts";
import { type Command, CommandError, type CommandOutput, parseOptions } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { countText } from "../schema/schema-file.ts";
import { findLeader, operatorOptions, operatorUsage } from "./admin-client.ts";

export const upgradeCommand: Command = discreet({
  name: "upgrade",
  summary: "activate a new version of the state machine on all members",
  usage: `Completes a rolling upgrade. The leader checks all members, and then switches them at the same log entry to a version
of the state machine. If a member cannot run the version or does not answer, nothing changes.
A service first builds the version on a copy, and nothing changes if that fails or would lose data. The command
then waits until all rows are rewritten. Give the admin endpoints of all members.

Usage:
  hawser upgrade URL... [--to VERSION] [--log-format 6] [--accept-loss] [--try]

Options:
  --to VERSION        the version, which may be a lower one. Default: the one that the code of all members declares.
  --log-format 6      switch the log to the newest format, or say why the leader has not done so by itself. With
                      --accept-loss it keeps no backup for the previous hawser. Without --to the version stays
  --accept-loss       proceed even if data is lost that the version cannot hold, or the state cannot be kept first.
                      Run without it first to see which
  --try               a dry run on the leader's copy, which prints the rows that each migration step reads and changes
${operatorUsage}

Exit codes: 0 the change is complete, or its dry run has passed; 2 it has failed, or the answer was lost.
The command is safe to repeat.

Example:
  hawser upgrade https://10.0.0.1:7001 https://10.0.0.2:7001 https://10.0.0.3:7001`,

  async run(args, output) {
    const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
    const own = { to: text, "log-format": text, "accept-loss": flag, try: flag } as const;
    const { values, positionals } = parseOptions("upgrade", args, { ...operatorOptions, ...own });
    const { to, "log-format": logFormat } = values;
    if (to !== undefined && !/^[1-9]\d{0,9}$/.test(to)) {
      throw new CommandError(`--to is "${to}", it must be a whole number from 1`);
    }
    const leader = await findLeader("upgrade", positionals, values);
    for (const problem of leader.problems) output.printError(problem);
    output.printError(`${leader.memberId} leads, and ${values.try ? "does a dry run on a copy" : "asks all members"}`);
    const parameters = [
      to && `version=${to}`,
      logFormat !== undefined && `log-format=${encodeURIComponent(logFormat)}`,
      values["accept-loss"] && "accept-loss",
    ].filter(Boolean);
    const {
      index,
      version,
      steps = [],
    } = await leader.post(`api/${values.try ? "try-upgrade" : "upgrade"}?${parameters.join("&")}`);
    printSteps(steps as readonly MigrationStep[], output);
    if (values.try)
      output.print(`version ${version} has passed its dry run with the state of entry ${index}; nothing has changed`);
    else if (leader.version === version) output.print(`version ${version} is already active`);
    else output.print(`version ${version} is active from entry ${index} on`);
    if (logFormat !== undefined) output.printError(`the log has format ${logFormat}`);
    return 0;
  },
});

function printSteps(steps: readonly MigrationStep[], output: CommandOutput): void {
  for (const { name, rowsRead, rowsChanged } of steps) {
    output.printError(`${name}: ${countText(rowsRead, "row")} read, ${rowsChanged} changed`);
    if (rowsRead > 0 && rowsChanged === 0)
      output.printError(`warning: ${name} has written nothing. It must call put or, in the short form, return the row`);
  }
}
