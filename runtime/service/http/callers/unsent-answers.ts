import { SweptMap } from "../../../protocol/collections/swept-map.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { Incoming, Outlet, Sending } from "../exchange.ts";
import { limits } from "../limits.ts";
import { callerLeft, overloaded, type Problem } from "../problem.ts";

/**
 * Counts each answer against its caller's quota, from the start of the request until the connection has taken the last byte.
 *
 * The length of an answer is not known in advance. So a request reserves the length of its route's recent answers, and waits
 * while that does not fit. A caller that reads is thereby slowed down to the speed of its link, and nothing is refused. If the
 * caller reads nothing, its waiting requests are refused, and its connections are closed after `httpSendTimeoutMs`.
 *
 * Some answers cannot wait: events, refusals, and those that are longer than expected. They may exceed the quota several times
 * over. Beyond that their connections are closed at once.
 */
export class UnsentAnswers {
  readonly report: (limit: string, account: string) => void;
  readonly #accounts = new SweptMap<string, Account>(({ heldBytes }) => heldBytes === 0);
  readonly #expectedBytes = new Map<string, number>();
  /** Reserved and unsent bytes. */
  #heldBytes = 0;
  #unsentBytes = 0;

  constructor({ report }: Pick<GatewayRoute, "report">) {
    this.report = (limit, account) => report({ type: "overloaded", limit, account });
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  expectedOf(route: string): number {
    return this.#expectedBytes.get(route) ?? limits.httpUnknownAnswerBytes;
  }

  /** The expected length follows a longer answer at once, and shorter ones slowly. */
  noteLength(route: string, byteLength: number): void {
    const decayed = Math.floor((this.#expectedBytes.get(route) ?? 0) * DECAY);
    this.#expectedBytes.set(route, Math.max(byteLength, decayed));
  }

  /** Reserves bytes in the order of the calls. Returns a promise if the request must wait, which may reject with a `Problem`. */
  reserve(name: string, byteLength: number, incoming: Pick<Incoming, "whenGone">): Promise<void> | undefined {
    const account = this.#accounts.get(name);
    if (account === undefined || (account.waiting.size === 0 && this.#fits(account, byteLength))) {
      this.add(name, byteLength, 0);
      return undefined;
    }
    return new Promise((start, refuse) => {
      const waiter = { byteLength, start, refuse };
      account.waiting.add(waiter);
      account.timer ??= setTimeout(() => this.#stalled(name, account), limits.httpCallTimeoutMs).unref();
      incoming.whenGone(() => {
        if (!account.waiting.delete(waiter)) return;
        refuse(callerLeft());
        this.#startWaiting(account);
      });
    });
  }

  /** Whether a caller may have one more answer that cannot wait. */
  mayExceed(name: string): boolean {
    const factor = limits.httpAnswersExcessFactor;
    const unsent = this.#accounts.get(name)?.unsentBytes ?? 0;
    const free = factor * limits.httpAnswersBytesMax - this.#unsentBytes;
    return unsent === 0 || unsent < Math.min(factor * limits.httpCallerAnswersBytesMax, free);
  }

  /** A negative amount releases bytes. */
  add(name: string, reservedBytes: number, unsentBytes: number): void {
    if (reservedBytes === 0 && unsentBytes === 0) return;
    let account = this.#accounts.get(name);
    if (account === undefined) {
      account = { heldBytes: 0, unsentBytes: 0, waiting: new Set(), timer: undefined };
      this.#accounts.set(name, account);
    }
    this.#hold(account, reservedBytes + unsentBytes);
    account.unsentBytes += unsentBytes;
    this.#unsentBytes += unsentBytes;
    if (reservedBytes + unsentBytes < 0) this.#startWaiting(account);
  }

  /** Notes that a caller reads. */
  progressed(name: string): void {
    this.#accounts.get(name)?.timer?.refresh();
  }

  /** A caller holds at most its quota, and at most as much as is still free. Its first answer always fits. */
  #fits({ heldBytes }: Account, byteLength: number): boolean {
    const free = limits.httpAnswersBytesMax - this.#heldBytes;
    return heldBytes === 0 || heldBytes + byteLength <= Math.min(limits.httpCallerAnswersBytesMax, free);
  }

  #hold(account: Account, byteLength: number): void {
    account.heldBytes += byteLength;
    this.#heldBytes += byteLength;
  }

  #startWaiting(account: Account): void {
    for (const waiter of account.waiting) {
      if (!this.#fits(account, waiter.byteLength)) return;
      account.waiting.delete(waiter);
      account.timer?.refresh();
      this.#hold(account, waiter.byteLength);
      waiter.start();
    }
    clearTimeout(account.timer);
    account.timer = undefined;
  }

  #stalled(name: string, account: Account): void {
    // Running requests end by their own time limits, and their slowness is not the caller's fault.
    if (account.unsentBytes === 0) {
      account.timer?.refresh();
      return;
    }
    const problem = overloaded(
      `this caller, or others who share its quota, have not read ${account.unsentBytes} bytes of earlier answers`,
    );
    for (const { refuse } of account.waiting) {
      this.report("httpAnswersBytesMax", name);
      refuse(problem);
    }
    account.waiting.clear();
    this.#startWaiting(account);
  }
}

/** What one request holds of its caller's quota: first a reservation, and then the answer or the current event. */
export class HeldAnswer implements Sending {
  /** The caller's account. It must not change after `reserve` or `begin`. */
  account = "";
  readonly #all: UnsentAnswers;
  #route: string | undefined;
  #reservedBytes = 0;
  #unsentBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(all: UnsentAnswers) {
    this.#all = all;
  }

  /** Like `UnsentAnswers.reserve`, for the expected answer of a route, but at least `bytesMin`. Without a route it only waits. */
  reserve(route: string | undefined, bytesMin: number, incoming: Incoming): Promise<void> | undefined {
    const byteLength = route === undefined ? 0 : Math.max(bytesMin, this.#all.expectedOf(route));
    const reserved = (): undefined => {
      this.#route = route;
      this.#reservedBytes = byteLength;
    };
    return this.#all.reserve(this.account, byteLength, incoming)?.then(reserved) ?? reserved();
  }

  begin(byteLength: number, outlet: Outlet): boolean {
    const all = this.#all;
    const counted = byteLength + limits.httpAnswerOverheadBytes;
    const fits = all.mayExceed(this.account);
    this.#replace(byteLength, fits ? counted : 0);
    const cutOff = (limit: string): void => {
      this.end();
      all.report(limit, this.account);
      outlet.cutOff();
    };
    const timedOut = () => (outlet.isBehindOthers?.() ? this.#timer?.refresh() : cutOff("httpSendTimeoutMs"));
    if (fits) this.#timer = setTimeout(timedOut, limits.httpSendTimeoutMs).unref();
    else cutOff("httpAnswersBytesMax");
    return fits;
  }

  progressed(): void {
    this.#timer?.refresh();
    this.#all.progressed(this.account);
  }

  end(byteLength?: number): void {
    this.#replace(byteLength, 0);
  }

  /** `answerBytes`: the length of the answer, if it is known. */
  #replace(answerBytes: number | undefined, unsentBytes: number): void {
    if (this.#route !== undefined && answerBytes !== undefined) this.#all.noteLength(this.#route, answerBytes);
    const [reserved, unsent] = [this.#reservedBytes, this.#unsentBytes];
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#route = undefined;
    this.#reservedBytes = 0;
    this.#unsentBytes = unsentBytes;
    this.#all.add(this.account, -reserved, unsentBytes - unsent);
  }
}

interface Account {
  heldBytes: number;
  unsentBytes: number;
  /** Oldest first. An account has waiting requests only while it holds bytes, so its own answers start them. */
  readonly waiting: Set<{ readonly byteLength: number; start(): void; refuse(problem: Problem): void }>;
  /** Runs while requests wait. */
  timer: NodeJS.Timeout | undefined;
}

const DECAY = 15 / 16;
