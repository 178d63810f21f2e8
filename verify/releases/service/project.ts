import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Outcome } from "../../../test/support/run-hawser.ts";
import type { History } from "../history/history.ts";
import { importFrom } from "./import-from.ts";
import { schemaText } from "./schema-text.ts";

/** A temporary folder with the generated code of each release of a history. */
export class Project {
  readonly folder: string = mkdtempSync(join(tmpdir(), "hawser-releases-"));
  readonly history: History;
  /** The checkout of hawser under test: this one, a released commit, or a copy with a planted bug. */
  readonly sources: string;

  constructor(history: History, sources: string) {
    this.history = history;
    this.sources = sources;
  }

  async releaseAll(): Promise<void> {
    mkdirSync(join(this.folder, "node_modules"));
    symlinkSync(this.sources, join(this.folder, "node_modules/hawser"));
    writeFileSync(join(this.folder, "package.json"), JSON.stringify({ type: "module" }));
    const schema = join(this.folder, "schema.yaml");
    for (let release = 1; release <= this.history.newest; release++) {
      const text = schemaText(this.history, release);
      writeFileSync(schema, text);
      const out = join(this.folder, `release-${release}`);
      for (const args of [
        ["release", schema, "--yes"],
        ["generate", schema, "--out", out, "--import-extension", ".ts"],
      ]) {
        const { exitCode, printed } = await this.hawser(args);
        if (exitCode !== 0) throw new Error(`${text}\nhawser ${args[0]} refuses release ${release}:\n${printed}`);
      }
    }
  }

  /** Runs the command `hawser` in this process. */
  async hawser(args: readonly string[]): Promise<Outcome> {
    type Module = typeof import("../../../test/support/run-hawser.ts");
    const { runHawser } = await importFrom<Module>(this.sources, "test/support/run-hawser.ts");
    return runHawser(args);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}
