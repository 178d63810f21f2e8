import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ApiDefinition } from "hawser/http";
import type { Service, ShortServiceOptions } from "hawser/service";
import { expect, onTestFinished } from "vitest";
import { type Outcome, runHawser } from "./run-hawser.ts";

/** The compiler does not know the schemas of these tests. */
// biome-ignore lint/suspicious/noExplicitAny: see above.
export type Untyped = any;

/** The generated code of one state of a schema. */
export interface Build {
  readonly folder: string;
  readonly api: ApiDefinition;
  service(handlers: Untyped, options?: ShortServiceOptions): Service;
  connect(url: string | readonly string[], options?: object): Promise<Untyped>;
}

/** A folder with a schema, which is removed after the test. It is inside the repository, so that generated code finds hawser. */
export class Project {
  readonly folder: string = mkdtempSync(join(import.meta.dirname, "../tmp-"));
  readonly schema: string = this.path("schema.yaml");
  #builds = 0;

  constructor(text: string) {
    this.write(text);
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  /** A project whose first release has this text. */
  static async released(text: string): Promise<Project> {
    const project = new Project(text);
    await project.release();
    return project;
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  read(name = "schema.yaml"): string {
    return readFileSync(this.path(name), "utf8");
  }

  write(text: string, name = "schema.yaml"): void {
    writeFileSync(this.path(name), text);
  }

  /** Replaces the schema, and keeps its line `release`. */
  rewrite(text: string): void {
    this.write(`${text}\n${/^release: \d+$/m.exec(this.read())?.[0] ?? ""}\n`);
  }

  /** Each pair is a text of the schema and its replacement. */
  edit(...texts: readonly string[]): this {
    for (let at = 0; at < texts.length; at += 2) {
      const [old = "", text = ""] = texts.slice(at);
      expect(this.read()).toContain(old);
      this.write(this.read().replace(old, () => text));
    }
    return this;
  }

  /** Runs a command on the schema. Its output has no folder. */
  async run(command: string, ...args: readonly string[]): Promise<Outcome> {
    const outcome = await runHawser([command, this.schema, ...args]);
    const short = (text: string) => text.replaceAll(`${this.folder}/`, "");
    return {
      ...outcome,
      stdout: short(outcome.stdout),
      stderr: short(outcome.stderr),
      printed: short(outcome.printed),
    };
  }

  /** Returns what the command has printed. */
  async release(...args: readonly string[]): Promise<string> {
    const { exitCode, printed } = await this.run("release", "--yes", ...args);
    expect(exitCode, `${printed}\n${this.read()}`).toBe(0);
    return printed;
  }

  async generate(): Promise<string> {
    const folder = this.path(`generated-${++this.#builds}`);
    const { exitCode, printed } = await this.run("generate", "--out", folder, "--import-extension", ".ts");
    expect(exitCode, printed).toBe(0);
    return folder;
  }

  async build(): Promise<Build> {
    const folder = await this.generate();
    const names = ["codec.ts", "server.ts", "client.ts", "http.ts"].filter((name) => existsSync(join(folder, name)));
    return Object.assign({ folder }, ...(await Promise.all(names.map((name) => import(join(folder, name))))));
  }
}
