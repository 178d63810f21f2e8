import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Outcome } from "../../../test/support/run-hawser.ts";
import type { Edit } from "../history/edits.ts";
import { History } from "../history/history.ts";
import { meaningOf } from "../history/meanings.ts";
import { Violation } from "../world/violation.ts";
import { importFrom } from "./import-from.ts";
import { schemaText } from "./schema-text.ts";

/** A temporary folder with the generated code of each release of a history. */
export class Project {
  readonly folder: string = mkdtempSync(join(tmpdir(), "hawser-releases-"));
  readonly history: History;
  /** The checkout of hawser under test: this one, a released commit, or a copy with a planted bug. */
  readonly sources: string;
  /** A word for each slip that the tools have refused. */
  readonly checked: string[] = [];
  /** The slips that they have accepted. The history itself is right, so its worlds can still run. */
  readonly violations: Violation[] = [];

  constructor(history: History, sources: string) {
    this.history = history;
    this.sources = sources;
  }

  async releaseAll(): Promise<void> {
    mkdirSync(join(this.folder, "node_modules"));
    symlinkSync(this.sources, join(this.folder, "node_modules/hawser"));
    writeFileSync(join(this.folder, "package.json"), JSON.stringify({ type: "module" }));
    const { slips = [], branch } = this.history.plan;
    for (let release = 1; release <= this.history.newest; release++) {
      for (const slip of slips) if (slip.release === release) await this.#trySlip(slip);
      const other = release === branch?.release ? this.history.otherBranch() : undefined;
      if (other !== undefined) await this.#release(this.#fork(BRANCH), other, release);
      await this.#release(this.folder, this.history, release);
      // A lock only warns of another unit.
      if (other !== undefined && branch?.differsIn !== "unit") await this.#tryMerge();
    }
  }

  async #release(folder: string, history: History, release: number): Promise<void> {
    const [schema, text] = [join(folder, SCHEMA), schemaText(history, release)];
    writeFileSync(schema, text);
    for (const args of [
      ["release", schema, "--yes"],
      ["generate", schema, "--out", join(folder, `release-${release}`), "--import-extension", ".ts"],
    ]) {
      const { exitCode, printed } = await this.hawser(args);
      if (exitCode !== 0)
        throw new Violation("confirmed refusals", `hawser ${args[0]} refuses release ${release}:\n${printed}\n${text}`);
    }
    // A release that changes no byte could keep its number, and then no server would check or activate it.
    if (!readFileSync(schema, "utf8").includes(`\nrelease: ${release}\n`))
      throw new Violation("confirmed refusals", `the edits of release ${release} make no release`);
  }

  async #trySlip(slip: Edit): Promise<void> {
    const { plan } = this.history;
    const history = new History({
      ...plan,
      edits: [...plan.edits.filter(({ release }) => release < slip.release), slip],
    });
    const schema = join(this.#fork("slip"), SCHEMA);
    writeFileSync(schema, schemaText(history, slip.release));
    const { exitCode, printed } = await this.hawser(["release", schema, "--yes"]);
    const [before, after] = [slip.release - 1, slip.release].map((release) => meaningOf(history, slip.slot, release));
    const change = `${JSON.stringify(before)} to ${JSON.stringify(after)}`;
    this.#expectRefusal(exitCode, "refused respellings", `${slip.slot} is released from ${change}:\n${printed}`);
  }

  /** A merge can take the schema and the history from one branch, and the lock from the other. */
  async #tryMerge(): Promise<void> {
    const folder = this.#fork("merge");
    for (const name of [SCHEMA, HISTORY]) copyFileSync(join(this.folder, BRANCH, name), join(folder, name));
    const { exitCode } = await this.hawser(["check", join(folder, SCHEMA)]);
    this.#expectRefusal(
      exitCode,
      "refused merges",
      `check accepts a merge with another ${this.history.plan.branch?.differsIn}`,
    );
  }

  #expectRefusal(exitCode: number, kind: string, problem: string): void {
    if (exitCode === 1) this.checked.push(kind);
    else this.violations.push(new Violation("refused slips", problem));
  }

  /** Copies the files of the latest release into a folder. */
  #fork(name: string): string {
    const folder = join(this.folder, name);
    mkdirSync(folder, { recursive: true });
    for (const file of [SCHEMA, HISTORY, LOCK]) copyFileSync(join(this.folder, file), join(folder, file));
    return folder;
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

/** The folder of the other branch, within that of the project. */
export const BRANCH = "branch";
const [SCHEMA, HISTORY, LOCK] = ["schema.yaml", "schema.history.yaml", "schema.lock.json"];
