import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyStore } from "./copy-store.ts";
import { sourceFlags } from "./node-flags.ts";
import { runReleased } from "./released-code.ts";
import { Project } from "./short-project.ts";

/** A folder in which the hawser of these sources works. */
export class OldProject {
  readonly folder: string;
  readonly #sources: string;
  readonly #schema: string;

  constructor(sources: string, schema: string) {
    this.#sources = sources;
    this.folder = mkdtempSync(join(sources, "project-"));
    this.#schema = join(this.folder, "schema.yaml");
    writeFileSync(this.#schema, schema);
  }

  hawser(...args: string[]): string {
    return runReleased(this.#sources, "cli/main.ts", ...args);
  }

  edit(old: string, text: string): void {
    writeFileSync(this.#schema, readFileSync(this.#schema, "utf8").replace(old, text));
  }

  release(): void {
    this.hawser("release", this.#schema, "--yes");
  }

  generate(): void {
    this.hawser("generate", this.#schema, "--out", join(this.folder, "generated"), "--import-extension", ".ts");
  }

  /** A copy that finds today's hawser. */
  upgraded(): Project {
    const project = new Project("");
    copyStore(this.folder, project.folder);
    rmSync(project.path("generated"), { recursive: true, force: true });
    return project;
  }
}

/** Runs a program in a project, and returns all that it has printed. */
export function runIn(cwd: string, main: string): string {
  writeFileSync(join(cwd, "main.ts"), main);
  const options = { cwd, encoding: "utf8", timeout: 120_000 } as const;
  const { stdout, stderr } = spawnSync(process.execPath, [...sourceFlags, "main.ts"], options);
  return (stdout + stderr).trim();
}
