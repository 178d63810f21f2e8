import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { writeService } from "./build-service.ts";
import { Child } from "./child-process.ts";

export type LedgerStep = "addCurrency" | "readsRows" | "queuesJobs" | "failsAtLastRow";

export interface LedgerPlan {
  readonly rowCount: number;
  readonly noteLength?: number;
  readonly lacksIndexes?: boolean;
  /** Further options of the server. */
  readonly options?: object;
  readonly changes: readonly {
    readonly version: number;
    readonly step?: LedgerStep;
    readonly onlyTry?: boolean;
    readonly acceptLoss?: boolean;
    /** Whether commands replace rows meanwhile. */
    readonly hasLoad?: boolean;
  }[];
}

interface ChangeResult {
  /** `passed`, or the error. */
  readonly outcome: string;
  /** How often the migration step was called. */
  readonly calls: number;
  /** The currency of the first entry afterwards. */
  readonly currency: string | null;
  readonly rowsWritten: number;
}

/** Runs the plan in a server with this heap. */
export async function migrateLedger(heapMiB: number, plan: LedgerPlan): Promise<readonly ChangeResult[]> {
  const schema = readFileSync(join(import.meta.dirname, "migrated-ledger.yaml"), "utf8");
  const generated = writeService(plan.lacksIndexes ? schema.replace(/, indexes: {.*?}/, "") : schema);
  const directory = mkdtempSync(join(tmpdir(), "hawser-ledger-"));
  const shell = `NODE_OPTIONS="--max-old-space-size=${heapMiB} --max-semi-space-size=4" exec "$@"`;
  const child = new Child("support/migrated-ledger.child.ts", [generated, directory, JSON.stringify(plan)], shell);
  onTestFinished(async () => {
    await child.kill();
    for (const path of [generated, directory]) rmSync(path, { recursive: true });
  });
  expect(await child.ended(), child.lines.join("\n") + child.errors).toEqual({ code: 0, signal: null });
  return child.lines.map((line) => JSON.parse(line));
}
