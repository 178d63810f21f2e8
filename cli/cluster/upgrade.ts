import type { MigrationStep } from "../../runtime/protocol/replicated/system-port.ts";
import { type Command, CommandError, type CommandOutput, parseOptions } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { countText } from "../schema/schema-file.ts";
import { findLeader, operatorOptions, operatorUsage } from "./admin-client.ts";

export const upgradeCommand: Command = discreet({
  name: "upgrade",
  summary: "activate a new version of the state machine on all members",
  usage: `Completes a rolling upgrade. The leader checks all members, and then switches them at the same log entry to a version
of the state machine, and to the newest log format that all can use. If a member cannot run the version or does not
answer, nothing changes.
A service's migration first has a dry run on a copy, and nothing changes if that fails or would lose data. The command
then waits until all rows are rewritten. Give the admin endpoints of all members.

Usage:
  hawser upgrade URL... [--to VERSION] [--log-format 2|3|…] [--accept-loss] [--try]

Options:
  --to VERSION        the version, which may be a lower one. Default: the one that the code of all members declares.
                      If a migration has stalled, naming the previous version cancels the migration
  --log-format 2|3|…  the format of the log. With 4, 3 or 2, hawser 0.4.0, 0.3.0 or 0.2.0 can use the store again.
                      Without --to the version stays. Default: the newest that all members can use, unless --to
                      names a lower version
  --accept-loss       proceed even if data is lost that the version cannot hold. Run without it first to see which
  --try               a dry run on the leader's copy, which prints the rows that each migration step reads and changes
${operatorUsage}

Exit codes: 0 the change is complete, or its dry run has passed; 2 it has failed, or the answer was lost.
The command is safe to repeat.

Example:
  hawser upgrade http://10.0.0.1:7001 http://10.0.0.2:7001 http://10.0.0.3:7001`,

  async run(args, output) {
    const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
    const own = { to: text, "log-format": text, "accept-loss": flag, try: flag } as const;
    const { values, positionals } = parseOptions("upgrade", args, { ...operatorOptions, ...own });
    const { to, "log-format": logFormat } = values;
    const { targetLogFormats } = await import("../../runtime/protocol/replicated/log-formats.ts");
    if (logFormat !== undefined && !targetLogFormats.map(String).includes(logFormat))
      throw new CommandError(`--log-format is "${logFormat}", it must be ${targetLogFormats.join(" or ")}`);
    if (to !== undefined && !/^[1-9]\d{0,9}$/.test(to)) {
      throw new CommandError(`--to is "${to}", it must be a whole number from 1`);
    }
    const leader = await findLeader("upgrade", positionals, values);
    for (const problem of leader.problems) output.printError(problem);
    output.printError(`${leader.memberId} leads, and ${values.try ? "does a dry run on a copy" : "asks all members"}`);
    const parameters = [
      to && `version=${to}`,
      logFormat && `log-format=${logFormat}`,
      values["accept-loss"] && "accept-loss",
    ].filter(Boolean);
    const {
      index,
      version,
      steps = [],
      newLogFormat,
    } = await leader.post(`api/${values.try ? "try-upgrade" : "upgrade"}?${parameters.join("&")}`);
    // Checked here, because a leader with an earlier release of hawser does not notice that its own code is outdated.
    if ((to ?? logFormat) === undefined && leader.newestVersion > Number(version)) {
      const problem = `a member has version ${leader.newestVersion}, and the leader's code only ${version}, which is active`;
      throw new CommandError(`${problem}: run the new release on all members first`);
    }
    printSteps(steps as readonly MigrationStep[], output);
    if (values.try)
      output.print(`version ${version} has passed its dry run with the state of entry ${index}; nothing has changed`);
    // Each upgrade writes an entry, even if its version is already active.
    else if (leader.version === undefined) output.print(`version ${version} is active at entry ${index}`);
    else if (leader.version === version) output.print(`version ${version} is already active`);
    else output.print(`version ${version} is active from entry ${index} on`);
    const advice = OLDER_RELEASES.filter(({ formatMax }) => formatMax < Number(newLogFormat)).map(
      ({ release, formatMax }) => `Before a rollback to hawser ${release}, use --log-format ${formatMax}`,
    );
    if (advice.length > 0) {
      output.printError(`the log has format ${newLogFormat} now. ${advice.join(". ")}`);
    } else if (logFormat !== undefined) output.printError(`the log has format ${logFormat}`);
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

/** The releases of hawser to which a log can go back, with the newest format that each reads. */
const OLDER_RELEASES = [
  { release: "0.4.0", formatMax: 4 },
  { release: "0.3.0", formatMax: 3 },
  { release: "0.2.0", formatMax: 2 },
];
