/** Runs the probe on a real server and in the test kit, and makes each kind of handler run. */
import { connect } from "hawser/client";
import { type Server, type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { testService } from "hawser/testing";
import { onTestFinished } from "vitest";
import { built, type Probe, type Untyped } from "./probe.ts";

export interface Host {
  readonly reports: readonly ServerReport[];
  readonly server?: Server;
  submit(command: Untyped): Promise<Untyped>;
  query(query: Untyped): Promise<Untyped>;
  openAndCloseSession(): Promise<unknown>;
  fireTimer(): Promise<unknown>;
  runJobs(job: { fails: boolean; count: number }): Promise<unknown>;
  upgrade(version?: number): Promise<unknown>;
}

export interface Kind {
  readonly path: string;
  /** What the handler can do with tables. */
  readonly access: "none" | "read" | "write";
  /** Whether the call belongs to an entry of the log. */
  readonly isLogged: boolean;
  /** The handler whose budget applies, if it is another one. */
  readonly payer?: string;
  cause(host: Host): Promise<unknown>;
}

const run = (host: Host) => host.submit({ type: "Run" });
const ask = (host: Host) => host.query({ type: "Ask" });
const jobs = (fails: boolean, count: number) => (host: Host) => host.runJobs({ fails, count });
const writer = { access: "write", isLogged: true } as const;

export const kinds: readonly Kind[] = [
  { path: "commands.Run", ...writer, cause: run },
  { path: "queries.Ask", access: "read", isLogged: false, cause: ask },
  { path: "allow.Run", access: "read", isLogged: true, cause: run },
  { path: "allow.Ask", access: "read", isLogged: false, cause: ask },
  { path: "allow.Task", access: "none", isLogged: true, cause: jobs(false, 1) },
  { path: "caller", access: "read", isLogged: true, cause: run },
  { path: "timers.ring", ...writer, cause: (host) => host.fireTimer() },
  { path: "jobs.Task.done", ...writer, cause: jobs(false, 1) },
  { path: "jobs.Task.failed", ...writer, cause: jobs(true, 1) },
  { path: "jobs.Task.combine", access: "none", isLogged: true, cause: jobs(false, 3) },
  {
    path: "jobs.Task.priority",
    access: "none",
    isLogged: false,
    cause: (host) => host.submit({ type: "AddRivalJobs" }),
  },
  { path: "changed.marks", ...writer, payer: "commands.Mark", cause: (host) => host.submit({ type: "Mark" }) },
  { path: "sessionCreated", ...writer, cause: (host) => host.openAndCloseSession() },
  { path: "sessionEnded", ...writer, cause: (host) => host.openAndCloseSession() },
  { path: "versionChanged", ...writer, cause: (host) => host.upgrade() },
  { path: "migrations.2.up.sources", ...writer, cause: (host) => host.upgrade() },
];

export const ITEMS = 10;
const fill = { type: "Fill", from: 0, count: ITEMS, text: "ten bytes." };
const codec = built.clientCodec();

/** A server in version 1, with some items. */
export async function onServer(probe: Probe): Promise<Host> {
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: probe.service(),
    onReport: (report) => reports.push(report),
  });
  onTestFinished(() => server.stop());
  const open = async (options: object = {}) => {
    const client = await connect({ members: { a: server.address }, codec, ...options });
    onTestFinished(() => client.disconnect());
    return client;
  };
  await server.upgrade({ version: 1 });
  const client = await open();
  await client.submit(fill);
  const Task = ({ fails }: Untyped) => {
    if (fails) throw new Error("as ordered");
    return { type: "TaskResult" };
  };
  await open({ jobs: { Task } });
  return {
    reports,
    server,
    submit: (command) => client.submit(command),
    query: (query) => client.query(query),
    openAndCloseSession: async () => (await open()).close(),
    fireTimer: () => client.submit({ type: "SetTimer" }),
    runJobs: (job) => client.submit({ type: "AddJobs", ...job }),
    upgrade: (version = 2) => server.upgrade({ version }),
  };
}

/** The same in the test kit. Its twin is a second member, so each test also shows that members agree. */
export async function inKit(probe: Probe, options: { twin?: boolean } = {}): Promise<Host> {
  const machine = await testService(() => probe.service(), { codec, version: 1, ...options });
  const session = await machine.session();
  await session.submit(fill);
  return {
    reports: [],
    submit: (command) => session.submit(command),
    query: (query) => session.query(query),
    openAndCloseSession: async () => (await machine.session()).close(),
    async fireTimer() {
      await session.submit({ type: "SetTimer" });
      await machine.advance(1);
    },
    async runJobs(job) {
      await session.submit({ type: "AddJobs", ...job });
      const attempt = await session.takeWork("Task");
      await (job.fails ? attempt?.fail("as ordered") : attempt?.done({ type: "TaskResult" }));
    },
    upgrade: (version = 2) => machine.upgrade(version),
  };
}
