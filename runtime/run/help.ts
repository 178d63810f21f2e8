import { headings, type SettingName, settingOf } from "./setting-table.ts";
import type { SettingDefaults } from "./settings.ts";

/** The text of `--help` for these settings. */
export function helpText(names: readonly SettingName[], defaults: SettingDefaults): string {
  const lines = names.flatMap((name) => {
    const { flag, variable, value, help } = settingOf(name);
    const usage =
      flag === undefined ? `${variable}, ${variable}_FILE` : `--${flag}${value ? ` ${value}` : ""}, ${variable}`;
    const standard = defaults[name] === undefined ? "" : ` (default: ${defaults[name]})`;
    const heading = name in headings ? ["", `${headings[name]}:`] : [];
    return [...heading, `  ${usage}`, `      ${help}${standard}`];
  });
  return [OPENING, ...lines, "", CLOSING].join("\n");
}

const OPENING = `Runs one server of this service. Each setting is a flag or an environment variable, and the flag wins.
Lists have commas between their items.

With --replay-archive it serves nothing. It restores BACKUP_TO into a temporary directory, starts this code on that
copy, and exits: with 0 if a restore starts, 1 if it fails, and 2 if the test could not run.

With --repair-archive it stores the snapshot that BACKUP_TO lacks between the entries of this code and those of newer
code, and exits likewise.

With --export-archive FILE it replays BACKUP_TO, writes the state as a new backup file, and exits. --at, --accept-end
and --chain choose the state, as they do for hawser restore.

With --try-upgrade SOURCE it serves nothing. It upgrades a temporary copy of a backup file or an archive, shows rows
before and after, and exits: with 0 if the upgrade passes, 1 if it fails, and 2 if it could not be tried. With
--roll-back as well, it tries the rollback.

With --roll-back it serves nothing either. It activates the previous release, rewrites the rows, and exits with 0 once
the old code can start. Stop all members first.

--accept-loss lets a rollback, or the upgrade at this start, lose the values that its refusal has shown.`;

const CLOSING = `SIGTERM and Ctrl+C shut the server down cleanly. SIGHUP reads the clients' keys, the users, the claims, the keys for
JWTs and the certificate for HTTP again.
The log goes to standard output, as a line of JSON for each event unless that is a terminal.
The exit code is 0 after a stop, 1 after a failure, and 2 if the server did not start.`;
