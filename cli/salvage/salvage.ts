import { existsSync } from "node:fs";
import { type Command, CommandError, parseOptions, usageError } from "../command.ts";
import { asCommandError } from "../describe.ts";

export const salvageCommand: Command = {
  name: "salvage",
  summary: "save what is readable of a damaged store, and list what is lost",
  usage: `Writes a backup with everything that is readable in the last snapshot of a stopped server, and lists what the backup
lacks. Damaged rows are taken from their indexes where possible. The command changes nothing in the store.
Prefer a continuous backup or another member, if you have one. The guide is in docs/operating/problems.md.

Usage:
  hawser salvage DIR|SNAPSHOTS --out FILE

Options:
  --out FILE          a new file for the backup, on a sound disk
  --functions FILE    the module with the schema's own functions, if it has one

Exit codes: 0 nothing is lost; 1 the backup lacks what is listed; 2 no backup was written.

Example:
  hawser salvage /var/lib/shop --out shop.backup > lost.txt`,

  async run(args, output) {
    const options = { out: { type: "string" }, functions: { type: "string" } } as const;
    const { values, positionals } = parseOptions("salvage", args, options);
    const { out, functions } = values;
    const [path, ...more] = positionals;
    if (!path || more.length > 0)
      throw usageError("salvage", "salvage needs one data directory, or a member's SNAPSHOTS");
    // Standard output gets the list of losses, so it cannot take the backup too.
    if (!out || out === "-") throw usageError("salvage", "salvage needs --out FILE");
    if (existsSync(out)) throw new CommandError(`${out} exists, and may have what the store has lost: name a new file`);
    // This needs generated code, without which the other commands must run.
    const { salvageStore } = await import("./salvage-store.ts");
    return salvageStore(path, { out, functions }, output).catch((error) => {
      if (error?.code !== "ERR_STORE_CORRUPT") throw asCommandError(error);
      const outcome = `Nothing can be salvaged, and ${path} is unchanged: restore a backup, or use another member`;
      throw new CommandError(`${error.problem ?? error.message}. ${outcome}`, { cause: error });
    });
  },
};
