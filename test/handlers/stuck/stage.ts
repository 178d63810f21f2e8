/** Servers of the probe in processes of their own, with the tools of their callers and their operator. */

import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect } from "hawser/client";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { Child } from "../../support/child-process.ts";
import { freePort } from "../../support/child-server.ts";
import { type Outcome, runHawser } from "../../support/run-hawser.ts";
import { writeSecret } from "../../support/secret-file.ts";
import { until } from "../../support/until.ts";
import type { Host } from "../hosts.ts";
import { built, type Untyped } from "../probe.ts";

export interface Fault {
  readonly path: string;
  readonly isLogged: boolean;
  readonly behaviour?:
    | "loops"
    | "backtracks"
    | "allocates"
    | "growsOneArray"
    | "fillsOneArray"
    | "crashes"
    | "lasts"
    | "breaks"
    | "sleeps"
    | "waitsInSteps"
    | "waitsNatively";
}

export interface ChildOptions {
  readonly faultFile: string;
  readonly isEmbedded?: boolean;
  readonly isDebugged?: boolean;
  /** The log gets no record of the last command's outcome, as just after its answer. */
  readonly delaysChecks?: boolean;
  readonly hasBusyThread?: boolean;
  /** As on any system but Linux. */
  readonly lacksProc?: boolean;
  readonly heapMiB?: number;
  readonly settings: Record<string, string | number>;
}

export const COMMAND: Fault = { path: "commands.Run", isLogged: true };
export const QUERY: Fault = { path: "queries.Ask", isLogged: false };
export const HANDLER_LINE: RegExp = /server\.child\.ts:\d+/;
const TOKEN = "operator".repeat(6);

export class Stage {
  readonly folder: string = mkdtempSync(join(tmpdir(), "hawser-stuck-"));
  readonly members: Member[] = [];

  constructor() {
    this.setFault(undefined);
    writeSecret(this.path("token"), TOKEN);
    onTestFailed(() =>
      console.log(this.members.map(({ child }) => child.lines.slice(-8).join("\n") + child.errors).join("\n")),
    );
    onTestFinished(async () => {
      for (const { child } of this.members) await child.kill();
      rmSync(this.folder, { recursive: true });
    });
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  setFault(fault: Fault | undefined): void {
    writeFileSync(this.path("next fault"), JSON.stringify(fault ?? {}));
    renameSync(this.path("next fault"), this.path("fault"));
  }

  async addMember(options: Partial<ChildOptions>): Promise<Member> {
    const settings = {
      address: `tcp://127.0.0.1:${await freePort()}`,
      httpAddress: `http://127.0.0.1:${await freePort()}`,
      adminAddress: `http://127.0.0.1:${await freePort()}`,
      operatorToken: TOKEN,
      handlerCpuMsMax: 300,
      ...options.settings,
    };
    const member = new Member({ ...options, faultFile: this.path("fault"), settings });
    this.members.push(member);
    return member;
  }

  async startSingle(options: Partial<ChildOptions> = {}): Promise<Member> {
    const member = await this.addMember({ ...options, settings: { data: this.path("data"), ...options.settings } });
    await member.start();
    return member;
  }

  async startCluster(etcd: string, options: Partial<ChildOptions> = {}, hasOwnSnapshots = false): Promise<void> {
    for (const member of ["a", "b", "c"]) {
      const snapshotsAddress = `http://127.0.0.1:${await freePort()}`;
      const own = { snapshots: this.path(member), snapshotsAddress, snapshotsInEtcd: "false" };
      await this.addMember({
        ...options,
        settings: { etcd, member, ...options.settings, ...(hasOwnSnapshots && own) },
      });
    }
    const members = this.members.map(({ settings }) => `${settings["member"]}=${settings["address"]}`).join();
    for (const member of this.members) {
      member.settings["members"] = members;
      await member.start();
    }
  }

  async connect(options: object = {}): Promise<Client<Untyped>> {
    const members = Object.fromEntries(
      this.members.map(({ settings }) => [settings["member"] ?? "node-1", String(settings["address"])]),
    );
    const patience = { connectTimeoutMs: 120_000, requestTimeoutMs: 120_000, sessionTimeoutMs: 120_000 };
    const client = await connect({ members, codec: built.clientCodec(), ...patience, ...options });
    onTestFinished(() => client.disconnect());
    return client;
  }

  hawser(command: string, ...flags: readonly string[]): Promise<Outcome> {
    const urls = this.members.map(({ settings }) => String(settings["adminAddress"]));
    return runHawser([command, ...urls, "--token-file", this.path("token"), ...flags]);
  }

  /** The lines of JSON that a command prints. */
  async list(command: string, ...flags: readonly string[]): Promise<Untyped[]> {
    const { stdout, stderr, exitCode } = await this.hawser(command, ...flags);
    expect(exitCode, stderr).toBe(0);
    return stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  }

  /** Prepares the service for the table of kinds. */
  async host(): Promise<Host> {
    const upgrade = async (version = 2) => (await this.hawser("upgrade", "--to", String(version))).printed;
    await upgrade(1);
    const client = await this.connect();
    await client.submit({ type: "Fill", from: 0, count: 1, text: "" });
    const Task = ({ fails }: Untyped) => (fails ? Promise.reject(new Error("as ordered")) : { type: "TaskResult" });
    await this.connect({ jobs: { Task } });
    return {
      reports: [],
      submit: (command) => client.submit(command),
      query: (query) => client.query(query),
      openAndCloseSession: async () => (await this.connect()).close(),
      fireTimer: () => client.submit({ type: "SetTimer" }),
      runJobs: (job) => client.submit({ type: "AddJobs", ...job }),
      upgrade,
    };
  }
}

export class Member {
  readonly settings: ChildOptions["settings"];
  child!: Child;
  readonly #options: ChildOptions;

  constructor(options: ChildOptions) {
    this.#options = options;
    this.settings = options.settings;
  }

  /** Kills the last process, and starts another one. `extra`: settings for this process only. */
  async launch(extra: ChildOptions["settings"] = {}): Promise<void> {
    await this.child?.kill();
    const options = { ...this.#options, settings: { ...this.settings, ...extra } };
    const shell = `ulimit -c 0; unset ETCD; NODE_OPTIONS=--max-old-space-size=${options.heapMiB ?? 512} exec "$@"`;
    this.child = new Child("handlers/stuck/server.child.ts", [JSON.stringify(options)], shell);
  }

  async start(extra?: ChildOptions["settings"]): Promise<void> {
    await this.launch(extra);
    await this.child.said("serving");
  }

  /** Keeps the calls so far out of later replays, where a fault would hit them too. */
  async snapshot(): Promise<void> {
    const request = { method: "POST", headers: { authorization: `Bearer ${TOKEN}` } };
    expect(await fetch(`${this.settings["adminAddress"]}/api/snapshot`, request)).toMatchObject({ status: 200 });
  }

  async stop(): Promise<void> {
    this.child.process.kill("SIGTERM");
    expect(await this.child.ended()).toMatchObject({ code: 0 });
  }

  get hasEnded(): boolean {
    return this.child.process.exitCode !== null || this.child.process.signalCode !== null;
  }

  events(name: string): Untyped[] {
    return this.child.lines.filter((line) => line.includes(`"event":"${name}"`)).map((line) => JSON.parse(line));
  }

  async logged(name: string): Promise<Untyped> {
    await until(() => this.events(name).length > 0);
    return this.events(name)[0];
  }

  /** Sends the command `Run` over HTTP. Returns `undefined` if the process ends first. */
  async run(key: string): Promise<{ readonly status: number; readonly body: Untyped } | undefined> {
    const headers = { "content-type": "application/json", "idempotency-key": longKey(key), connection: "close" };
    const url = `${this.settings["httpAddress"]}/commands/Run`;
    const response = await fetch(url, { method: "POST", body: "{}", headers }).catch(() => undefined);
    return response && { status: response.status, body: await response.json() };
  }
}

/** The probe has rules, so the server refuses a short idempotency key of an anonymous caller. */
export function longKey(name: string): string {
  return name.padEnd(22, "-");
}

/** What an HTTP caller gets for a command that was skipped in this entry. */
export function refusalIn(index: number): object {
  return { status: 500, body: { detail: expect.stringContaining(`commands.Run did not end in entry ${index} `) } };
}
