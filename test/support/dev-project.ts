import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { freePort } from "./child-server.ts";
import { sourceFlags } from "./node-flags.ts";
import { root } from "./run-program.ts";

/** The project of `hawser init`, with this checkout as its hawser. The compiler needs the types in `dist`. */
export class DevProject {
  readonly folder: string = mkdtempSync(join(tmpdir(), "hawser dev ü-"));
  readonly settings: Record<"ADDRESS" | "HTTP_ADDRESS" | "ADMIN_ADDRESS", string>;
  readonly #runs: DevRun[] = [];
  #hawser = root;

  /** The project and its processes end with the test. The files in `overlay` replace those of the template. */
  static async create(overlay?: string): Promise<DevProject> {
    const project = new DevProject([await freePort(), await freePort(), await freePort()]);
    if (overlay === undefined) return project;
    rmSync(project.path("src"), { recursive: true });
    cpSync(overlay, project.folder, { recursive: true });
    return project;
  }

  private constructor([tcp, http, admin]: readonly number[]) {
    const [HTTP_ADDRESS, ADMIN_ADDRESS] = [`http://127.0.0.1:${http}`, `http://127.0.0.1:${admin}`];
    this.settings = { ADDRESS: `tcp://127.0.0.1:${tcp}`, HTTP_ADDRESS, ADMIN_ADDRESS };
    cpSync(join(root, "templates/typescript"), this.folder, { recursive: true });
    renameSync(this.path("package.json.template"), this.path("package.json"));
    mkdirSync(this.path("node_modules"));
    symlinkSync(root, this.path("node_modules/hawser"));
    for (const name of ["typescript", "@types"])
      symlinkSync(join(root, "node_modules", name), this.path(`node_modules/${name}`));
    onTestFailed(() => console.log(this.#runs.map(({ printed }) => printed).join("\n")));
    onTestFinished(async () => {
      for (const run of this.#runs) await run.end();
      rmSync(this.folder, { recursive: true, maxRetries: 20 });
    });
  }

  /** Replaces the project's hawser by the sources in this folder. */
  install(hawser: string): void {
    this.#hawser = hawser;
    rmSync(this.path("node_modules/hawser"));
    symlinkSync(hawser, this.path("node_modules/hawser"));
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), "utf8");
  }

  /** Saves as many editors do: into a new file, which then takes the place of the old one. */
  save(name: string, text: string): void {
    mkdirSync(join(this.path(name), ".."), { recursive: true });
    writeFileSync(this.path(`${name}~`), text);
    renameSync(this.path(`${name}~`), this.path(name));
  }

  edit(name: string, old: string, text: string): void {
    expect(this.read(name)).toContain(old);
    this.save(
      name,
      this.read(name).replace(old, () => text),
    );
  }

  dev(args: readonly string[] = [], env: NodeJS.ProcessEnv = {}): DevRun {
    const command = [...sourceFlags, join(this.#hawser, "cli/main.ts"), "dev", ...args];
    const options = {
      cwd: this.folder,
      env: { ...process.env, ...this.settings, URLS: this.settings.HTTP_ADDRESS, ...env },
      detached: true,
    };
    const run = new DevRun(spawn(process.execPath, command, options));
    this.#runs.push(run);
    return run;
  }

  /** Calls the HTTP API. */
  async call(path: string, body: object, headers: Record<string, string> = {}): Promise<unknown> {
    const request = {
      method: "POST",
      body: JSON.stringify(body),
      headers: { "Content-Type": "application/json", Connection: "close", ...headers },
    };
    return (await fetch(`${this.settings.HTTP_ADDRESS}/${path}`, request)).json();
  }
}

/** One `hawser dev`, in a group of processes of its own, as a terminal starts it. */
export class DevRun {
  readonly child: ChildProcess;
  /** Resolves with the exit code when the command and all its servers have closed their output. */
  readonly closed: Promise<unknown>;
  printed = "";
  #readUpTo = 0;
  #isClosed = false;

  constructor(child: ChildProcess) {
    this.child = child;
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (text) => (this.printed += text));
    this.closed = once(child, "close").then(([code]) => {
      this.#isClosed = true;
      return code;
    });
  }

  /** Waits for a text, and returns all that was printed since the last call. */
  async prints(text: string): Promise<string> {
    await expect.poll(() => this.#isClosed || this.printed.includes(text, this.#readUpTo)).toBe(true);
    const printed = this.printed.slice(this.#readUpTo);
    expect(printed).toContain(text);
    this.#readUpTo = this.printed.length;
    return printed;
  }

  pressCtrlC(): Promise<unknown> {
    process.kill(-(this.child.pid as number), "SIGINT");
    return this.closed;
  }

  async end(): Promise<void> {
    if (!this.#isClosed) process.kill(-(this.child.pid as number), "SIGKILL");
    await this.closed;
  }
}
