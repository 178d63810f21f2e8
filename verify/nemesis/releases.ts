/** Makes the two releases of the service by `hawser release`, as a team would. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { type Document, parseDocument } from "yaml";
import { runHawser } from "../../test/support/run-hawser.ts";
import { hasConversion } from "./code-under-test.ts";
import type { clientCodec } from "./generated/world/codec.ts";

interface Release {
  /** The server's program, by its path in this folder. */
  readonly script: string;
  readonly codec: ReturnType<typeof clientCodec>;
}

export type Releases = Readonly<Record<"old" | "new", Release>>;

export async function makeReleases(): Promise<Releases> {
  // Generated code finds hawser only within the package. The dot hides the folder from the compiler.
  const folder = mkdtempSync(join(import.meta.dirname, "generated/.run-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  copyFileSync(join(import.meta.dirname, "world.yaml"), join(folder, "world.yaml"));
  const old = await release(folder, "old", () => {});
  return { old, new: await release(folder, "new", changeSchema) };
}

/** The accounts have a migration and no conversion, because the nemesis checks locked tables and stalls with them. */
function changeSchema(schema: Document): void {
  schema.setIn(["tables", "notes"], { row: "Memo", key: "slot", was: null });
  schema.set("migrations", {
    toHundredths: "accounts",
    moveMemos: "memos",
    moveDrafts: "drafts",
    returnNotes: "notes",
  });
  // Each of the following changes needs a stop.
  if (!hasConversion()) return;
  schema.deleteIn(["tables", "drafts"]);
  schema.setIn(["tables", "registers", "fields"], {
    name: "string",
    digits: { type: "string", from: "n", via: "toDigits" },
  });
}

async function release(folder: string, name: string, change: (schema: Document) => void): Promise<Release> {
  const file = join(folder, "world.yaml");
  const out = join(folder, name);
  const schema = parseDocument(readFileSync(file, "utf8"));
  change(schema);
  writeFileSync(file, schema.toString({ lineWidth: 0 }));
  await hawser("release", file, "--yes");
  await hawser("generate", file, "--out", out, "--import-extension", ".ts");
  writeFileSync(join(out, "main.ts"), SERVER_PROGRAM);
  const { codec } = await import(pathToFileURL(join(out, "client.ts")).href);
  return { script: relative(import.meta.dirname, join(out, "main.ts")), codec };
}

async function hawser(...args: readonly string[]): Promise<void> {
  const { exitCode, printed } = await runHawser(args);
  if (exitCode !== 0) throw new Error(`hawser ${args[0]} has failed: ${printed}`);
}

const SERVER_PROGRAM = [
  'import { serve } from "../../../server.child.ts";',
  'import * as server from "./server.ts";',
  'import { definition } from "./service.ts";',
  "await serve(server, definition);",
].join("\n");
