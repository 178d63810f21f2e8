import { readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { EtcdProcess } from "../../examples/cluster/etcd-process.ts";
import { type Finished, type Ledger, runNode, SURCHARGE } from "./ledger.ts";
import type { Machine } from "./machine.ts";
import { AnswerRecord, type Check, type Payment, Violation } from "./record.ts";

/** What is deployed: a program, and the file that it reads. */
export interface Code {
  readonly release: number;
  readonly fee: number;
}

export interface Setup {
  readonly ledger: Ledger;
  readonly folder: string;
  /** Without a name, the deployment has no setting for its safety. */
  readonly owner: string | undefined;
  /** Begins the names of its payments. */
  readonly name: string;
  readonly machines: readonly [Machine, ...Machine[]];
  readonly etcd: EtcdProcess | undefined;
  readonly archive: string | undefined;
  readonly isOnDisk: boolean;
}

/** The ledger on one machine or three, with the settings of a new project, and its callers. */
export class Deployment {
  readonly setup: Setup;
  readonly record: AnswerRecord = new AnswerRecord();
  code: Code = { release: 1, fee: 1 };
  /** Settings that the operator has added. They stay. */
  readonly added: NodeJS.ProcessEnv = {};
  #prefix = 1;
  #paymentCount = 0;

  constructor(setup: Setup) {
    this.setup = setup;
  }

  /** Starts the servers that are down. If any refuses, or waits for its archive, this stops all, and resolves with their messages. */
  async start(): Promise<string | undefined> {
    const { machines } = this.setup;
    for (const machine of machines) if (!machine.isUp) this.#launch(machine);
    const areReady = await Promise.all(machines.map((machine) => this.#supervise(machine)));
    if (!areReady.includes(false)) return undefined;
    await this.end("SIGTERM");
    return machines.map(({ lastWords, archiveWait }) => archiveWait ?? lastWords).join("\n");
  }

  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await Promise.all(this.setup.machines.map((machine) => machine.end(signal)));
  }

  /** Stops all servers, the leader last, and returns its machine. */
  async stop(): Promise<Machine> {
    const leader = await this.leader();
    await Promise.all(this.setup.machines.map((machine) => machine !== leader && machine.end("SIGTERM")));
    await leader.end("SIGTERM");
    return leader;
  }

  async exited(): Promise<void> {
    await waitFor("right rows", "the outdated servers exit", () => this.setup.machines.every(({ isUp }) => !isUp));
  }

  leader(): Promise<Machine> {
    const { machines } = this.setup;
    return waitFor("recovers", "a server leads", async () => {
      const statuses = await Promise.all(machines.map((machine) => machine.status()));
      return machines[statuses.findIndex((status) => status?.member.role === "leader")];
    });
  }

  /** Gives the deployment empty volumes, and a cluster a new prefix. */
  emptyStore(): void {
    for (const { volume } of this.setup.machines) rmSync(volume, { recursive: true, force: true });
    this.losePrefix();
  }

  losePrefix(): void {
    this.#prefix += 1;
    this.added["ETCD_PREFIX"] = this.setup.etcd && `${this.#prefix}/`;
  }

  /** Runs `hawser restore` into an empty store. */
  async restore(source: string, ...flags: readonly string[]): Promise<void> {
    const { etcd, isOnDisk, ledger, machines } = this.setup;
    const [{ name, volume, addresses }] = machines;
    this.emptyStore();
    const member = ["--snapshots", volume, "--member", name, "--snapshots-address", addresses.snapshots];
    const place = etcd ? ["--etcd", etcd.clientUrl, "--prefix", `${this.#prefix}/`, ...member] : ["--data", volume];
    const storage = isOnDisk && !ledger.isOld ? ["--on-disk"] : [];
    mustSucceed(await this.hawser("restore", source, ...place, ...storage, ...flags));
  }

  hawser(...args: readonly string[]): Promise<Finished> {
    return this.setup.ledger.hawser(args, this.#environment());
  }

  paste(command: string): Promise<Finished> {
    return this.setup.ledger.shell(command, this.#environment());
  }

  /** Runs a program with a server's settings and one flag. */
  async runOnce(code: Code, flag: string, machine: Machine = this.setup.machines[0]): Promise<void> {
    mustSucceed(await runNode([this.#install(code), flag], this.#settingsOf(machine)));
  }

  /** Makes two payments, and waits for the job of one. The other's job may still be stored when the store is copied. */
  async pay(): Promise<void> {
    const [machine] = this.setup.machines;
    for (const delayMs of [500, 0]) {
      const name = `${this.setup.name}-${++this.#paymentCount}`;
      const call = () => machine.post<{ payment: Payment }>("/commands/Pay", { name, delayMs }, name);
      const { payment } = await waitFor("recovers", `${name} is answered`, call);
      this.record.answered(this.#withoutSurcharge(payment));
      if (delayMs === 0) await waitFor("recovers", `the job of ${name} runs`, () => this.record.isTransferred(name));
    }
    this.record.checkIds();
  }

  async checkRows(): Promise<void> {
    const call = () => this.setup.machines[0].post<{ payments: Payment[] }>("/queries/List");
    const { payments } = await waitFor("recovers", "a query is answered", call);
    this.record.checkRows(payments.map((payment) => this.#withoutSurcharge(payment)));
  }

  /** Waits until the metrics say that a restore would lack nothing. */
  async archived(): Promise<void> {
    if (this.setup.archive === undefined) return;
    await waitFor("archived", "the backup is up to date", async () => {
      const metrics = await fetch(`${(await this.leader()).addresses.admin}/metrics`);
      return /^hawser_server_backup_age.*"continuous".* 0$/m.test(await metrics.text());
    });
  }

  /** Waits until the newest chain has all entries. While its snapshot is missing, only the names of its files show that. */
  async entriesArchived(archive: string): Promise<void> {
    const leader = await this.leader();
    const { member } = await waitFor("recovers", "the leader has a status", () => leader.status());
    await waitFor("archived", `the archive has entry ${member.appliedIndex}`, () => {
      const chains = readdirSync(archive).filter((name) => /^\d/.test(name));
      const files = readdirSync(join(archive, chains.sort().at(-1) ?? ""));
      return files.some((name) => Number(/^log-\d+-(\d+)[-\d]+$/.exec(name)?.[1]) >= member.appliedIndex);
    });
  }

  #withoutSurcharge(payment: Payment): Payment {
    return { ...payment, cents: payment.cents - (this.code.release - 1) * SURCHARGE };
  }

  /** Resolves with whether the server gets ready. A member of 0.4.0 may exit while it waits for another one, so it gets more starts. */
  async #supervise(machine: Machine): Promise<boolean> {
    const { etcd, ledger, machines } = this.setup;
    // The others may be waiting for a member that has refused to start.
    const needed = ledger.isOld ? [machine] : machines;
    const isSettled = async () =>
      needed.some(({ isUp }) => !isUp) ||
      machine.archiveWait !== undefined ||
      (await machine.status())?.readiness.ready;
    for (let restarts = etcd !== undefined && ledger.isOld ? 2 : 0; ; restarts--) {
      await waitFor("recovers", `${machine.name} is ready, or exits`, isSettled);
      if (machine.isUp || restarts === 0) break;
      this.#launch(machine);
    }
    return machine.isUp && machine.archiveWait === undefined;
  }

  #launch(machine: Machine): void {
    machine.start(this.#install(this.code), this.#settingsOf(machine), (line) => {
      const [word, name = "", workKey = ""] = line.split(" ");
      if (word === "transfer") this.record.transferred(name, workKey);
    });
  }

  /** Returns the program. The file is replaced at once, because another member may be reading it. */
  #install({ release, fee }: Code): string {
    const file = join(this.setup.folder, "fee");
    writeFileSync(`${file}.new`, String(fee));
    renameSync(`${file}.new`, file);
    return this.setup.ledger.programOf(release);
  }

  /** Nothing else of this process's environment may reach a server, which would take it for a setting. */
  #environment(): NodeJS.ProcessEnv {
    return { PATH: process.env["PATH"], HAWSER_OPERATOR_TOKEN: OPERATOR_TOKEN };
  }

  #settingsOf({ name, volume, addresses }: Machine): NodeJS.ProcessEnv {
    const { folder, owner, machines, etcd, archive, isOnDisk } = this.setup;
    const cluster = etcd && {
      ETCD: etcd.clientUrl,
      ETCD_PREFIX: `${this.#prefix}/`,
      MEMBER: name,
      MEMBERS: machines.map((machine) => `${machine.name}=${machine.addresses.tcp}`).join(),
      SNAPSHOTS: volume,
      SNAPSHOTS_ADDRESS: addresses.snapshots,
      SNAPSHOTS_IN_ETCD: "false",
    };
    return {
      ...this.#environment(),
      LEDGER_FILES: folder,
      ADDRESS: addresses.tcp,
      HTTP_ADDRESS: addresses.http,
      ADMIN_ADDRESS: addresses.admin,
      STATE_STORAGE: isOnDisk ? "disk" : "memory",
      ...(cluster ?? { DATA: volume }),
      ...(archive && { BACKUP_TO: archive, BACKUP_SAME_DISK: "1" }),
      ...(archive && owner && { BACKUP_OWNER: owner, AUTO_RESTORE: "1" }),
      ...this.added,
    };
  }
}

export function mustSucceed({ isOk, printed }: Finished): void {
  if (!isOk) throw new Violation("recovers", `the command has failed: ${printed}`);
}

async function waitFor<Value>(
  check: Check,
  what: string,
  poll: () => Promise<Value | false | undefined> | Value | false,
): Promise<Value> {
  for (const endsAt = performance.now() + PATIENCE_MS; performance.now() < endsAt; await delay(POLL_MS)) {
    const value = await poll();
    if (value !== undefined && value !== false) return value;
  }
  throw new Violation(check, `waited ${PATIENCE_MS / 1_000} s in vain until ${what}`);
}

const OPERATOR_TOKEN = "the-token-of-the-recovery-search";
const PATIENCE_MS = 60_000;
const POLL_MS = 50;
