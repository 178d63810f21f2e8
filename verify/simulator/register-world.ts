import { Random } from "../shared/random.ts";
import { Registers } from "./application.ts";
import { Checks } from "./checks.ts";
import { ClientProcess } from "./client-process.ts";
import { DeployedProcess } from "./deployed-process.ts";
import { Oracle } from "./oracle.ts";
import { drawProfile } from "./profile.ts";
import { World } from "./world.ts";

/** A world about sessions: clients of all versions swap, read and watch registers. */
export class RegisterWorld extends World {
  readonly clients: ClientProcess[] = [];
  readonly checks: Checks = new Checks(this);
  readonly oracle: Oracle = new Oracle(
    (sessionId) => this.acknowledged(sessionId),
    (number) => this.twinCalls.get(number) ?? 0,
  );
  readonly twinCalls: Map<number, number> = new Map();
  readonly hasTwins: boolean;
  readonly #deployed: DeployedProcess[] = [];
  readonly #acknowledged = new Map<string, number>();

  constructor(seed: number, trace?: (line: string) => void) {
    const random = new Random(seed);
    super(
      random,
      drawProfile(random, new Random(seed ^ ACCESS), new Random(seed ^ DEPLOYED), new Random(~seed)),
      trace,
    );
    this.hasTwins = new Random(seed ^ TWINS).happens(0.35);
  }

  newApplication(): Registers {
    return new Registers();
  }

  /** The newest server request of a session that the application has acknowledged. */
  acknowledged(sessionId: string): number {
    return this.#acknowledged.get(sessionId) ?? 0;
  }

  acknowledge(sessionId: string, requestId: number): void {
    this.#acknowledged.set(sessionId, Math.max(this.acknowledged(sessionId), requestId));
  }

  protected startClients(): void {
    const { profile } = this;
    for (const [at, version] of profile.clientVersions.entries()) {
      const address = `10.0.0.${1 + (at % 3)}`;
      const publicKey = profile.access?.hasKeys === true ? `key-${1 + (at % 4)}` : undefined;
      this.clients.push(new ClientProcess(this, `c${at + 1}`, version, { address, publicKey }, this.newClock()));
    }
    for (const [at, kind] of profile.deployedClients.entries()) {
      this.#deployed.push(new DeployedProcess(this, `old${at + 1}`, kind, this.newClock()));
    }
  }

  protected get settling(): readonly (ClientProcess | DeployedProcess)[] {
    return [...this.clients, ...this.#deployed];
  }

  protected async comeToRest(): Promise<void> {
    const { profile } = this;
    for (const client of this.#deployed) client.leave();
    // Sessions of clients that never return end with their leases.
    const leaseMs = Math.max(profile.serverSessionTimeoutMs, profile.askedSessionTimeoutMs ?? 0);
    const restAtMs = this.nowMs + leaseMs * 1.3 + 3_000;
    await this.runUntil(() => this.nowMs >= restAtMs, Number.POSITIVE_INFINITY);
    const isAtRest = () =>
      this.members.every(({ isSettled }) => isSettled) &&
      this.clients.every((client) => client.isSettled && client.hasTakenAll);
    await this.runUntil(isAtRest);
    this.checks.atRest();
    this.count("command twice in the log", this.oracle.repeats);
  }
}

/** Separates the random numbers for permissions from all others. */
const ACCESS = 0x5afe;
/** Separates the random numbers for deployed clients from all others. */
const DEPLOYED = 0x01d;
/** Separates the choice of worlds with twins from all other random numbers. */
const TWINS = 0x1fdd;
