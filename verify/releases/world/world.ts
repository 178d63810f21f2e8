import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Random } from "../../shared/random.ts";
import type { Fields } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import type { Project } from "../service/project.ts";
import { STAFF } from "../service/shop.ts";
import { Callers, type Client, type WatchState } from "./callers.ts";
import { Deployment } from "./deployment.ts";
import { Receipts } from "./receipts.ts";
import { type Answer, Reference } from "./reference.ts";
import type { ServerProcess } from "./server-process.ts";
import { type Check, Violation } from "./violation.ts";

/** A `Tip` that was applied with an idempotency key. `version` is that in which it was answered. */
export interface KeyedCall {
  readonly key: string;
  readonly args: Fields;
  readonly answer: Answer;
  readonly release: number;
  readonly version: number;
  /** The version of its stored answer. A rollback lowers it, and no upgrade raises it again. */
  storedIn: number;
}

/** A client that watches order 1, and stays open over deploys. */
export interface OpenPage {
  readonly release: number;
  readonly client: Client;
  readonly subscription: { readonly state: WatchState };
  readonly received: Fields[];
  /** The reference's answers since the page was opened. */
  readonly answers: Answer[];
}

/** A real service beside its reference, and the state that events share. */
export class World {
  readonly project: Project;
  readonly history: History;
  readonly deployment: Deployment;
  readonly callers: Callers;
  readonly trace: string[] = [];
  /** A word for each thing that was checked, for the summary of a run. */
  readonly checked: string[] = [];
  readonly receipts: Receipts = new Receipts();
  readonly keyedCalls: KeyedCall[] = [];
  /** Earlier exports of the orders. */
  readonly exports: Fields[][] = [];
  reference: Reference = new Reference();
  page: OpenPage | undefined;
  /** The version in which a ban was last changed. A rollback lowers it. */
  bansChangedIn = 1;
  /** Each step gets its own generator, so the timing of one step does not change the choices of the next. */
  random: Random = new Random(0);
  #tickets = 0;

  constructor(project: Project, server: ServerProcess, ports: readonly number[]) {
    this.project = project;
    this.history = project.history;
    this.deployment = new Deployment(project, server, ports, this.trace);
    this.callers = new Callers(project.folder, this.deployment.url);
  }

  log(text: string): void {
    const { code, active, rewritingFrom } = this.deployment;
    this.trace.push(`[code ${code.release}, active ${active}${rewritingFrom ? ", rewriting" : ""}] ${text}`);
  }

  newTicket(kind: string): string {
    return `${kind}-${++this.#tickets}`;
  }

  /** The release of a caller: often the active one, so that every history gets work done. */
  anyRelease(): number {
    return this.random.oneIn(3) ? this.deployment.active : this.random.wholeBetween(1, this.history.newest);
  }

  rolledBackTo(release: number): void {
    for (const call of this.keyedCalls) call.storedIn = Math.min(call.storedIn, release);
    this.bansChangedIn = Math.min(this.bansChangedIn, release);
  }

  async closePage(): Promise<void> {
    await this.page?.client.$client.close();
    this.page = undefined;
  }

  /** Adopts a copy of the reference, because the real service has made the same change. */
  commit(changed: Reference): void {
    if (!isDeepStrictEqual(changed.rows("bans"), this.reference.rows("bans")))
      this.bansChangedIn = this.deployment.active;
    this.reference = changed;
    for (const ticket of changed.reminders) this.receipts.expect(ticket, [], changed);
    this.receipts.noteState(changed);
    this.page?.answers.push(changed.call("Get", { id: 1 }, STAFF));
  }
}

/** Waits until `problem` returns nothing, and fails the check with the last problem if that never happens. */
export async function eventually(
  check: Check,
  problem: () => Promise<string | undefined> | string | undefined,
): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS;
  for (let pauseMs = 2; ; pauseMs = Math.min(2 * pauseMs, 100)) {
    const text = await problem();
    if (text === undefined) return;
    if (performance.now() > deadline) throw new Violation(check, text);
    await delay(pauseMs);
  }
}

/** The wait for something that must happen. */
export const PATIENCE_MS = 20_000;
/** The wait for something that the service has a reason to withhold. No verdict depends on it. */
export const GLANCE_MS = 60;
