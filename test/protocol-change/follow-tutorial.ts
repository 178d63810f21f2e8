import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { followPage } from "../support/follow-page.ts";

/** Follows the tutorial in a copy of the checkout. `replace` exchanges some of its commands. */
export async function followTutorial(folder: string, replace: Readonly<Record<string, string>> = {}): Promise<void> {
  // The tutorial's version stands for the next one, so that a change of the protocol need not change this test.
  const withVersion = ["  8: {", "since: 8", "sendSince(8", "Max=8", "1..8", "->8", "<-8"];
  const versions = withVersion.map((text) => [text, text.replace("8", String(newestVersion + 1))]);
  await followPage("docs/tutorials/changing-the-protocol.md", {
    folder,
    replace: { ...Object.fromEntries(versions), ...replace },
  });
}

/** Edits `schema/log.yaml` as the tutorial's last section says. */
export function addLogFormat(folder: string): void {
  const file = join(folder, "schema/log.yaml");
  const schema = parseDocument(readFileSync(file, "utf8"), { intAsBigInt: true });
  const format = newestLogFormat + 1;
  schema.setIn(["versions", format], { status: "draft", packing: "byte", doc: "The next format." });
  schema.setIn(["types", "LogFormat", "range"], `2..${format}`);
  schema.setIn(["types", "LogFormat", "before", String(format)], { range: `2..${newestLogFormat}` });
  writeFileSync(file, schema.toString({ lineWidth: 0 }));
}

export function runIn(
  folder: string,
  command: string,
  ...args: readonly string[]
): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: folder, encoding: "utf8", maxBuffer: 2 ** 28 });
  return { status, printed: stdout + stderr };
}
