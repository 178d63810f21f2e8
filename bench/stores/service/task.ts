/** What every stack must do for the workload `service`. accounts.yaml and hawser.child.ts say the same for hawser. */
import { OPENING_BALANCE, type Transfer } from "../task.ts";

export interface User {
  readonly name: string;
  readonly role: "Teller" | "Viewer";
  readonly tenant: string;
}

export interface Account {
  readonly id: number;
  readonly tenant: string;
  readonly name: string;
  readonly balance: number;
  readonly currency: string;
}

/** The calls of one user. A call that is not allowed rejects with an error that has a `Code`. */
export interface Calls {
  /** Adds accounts to the user's tenant. Only for a teller. */
  open(first: number, count: number): Promise<unknown>;
  /** Only for a teller of the payer's tenant. Each user has its own keys, and a key that returns with another transfer is refused. */
  readonly transfer: Transfer;
  /** Only for a user of the account's tenant. */
  get(id: number): Promise<Account | undefined>;
  /** The first accounts of the user's tenant from this id on. */
  list(from: number, limit: number): Promise<readonly Account[]>;
}

/** Opens one connection for the user of a token. */
export type Connect = (token: string) => Promise<Calls & { close(): Promise<unknown> }>;

/** A rival's connection or pool, with the logic that a developer would write for that store. */
export interface Store {
  callsOf(user: User): Calls;
  close(): Promise<unknown>;
}

export type Code = "ERR_UNAUTHORIZED" | "ERR_FORBIDDEN" | "ERR_IDEMPOTENCY_KEY_REUSED";

export class CallError extends Error {
  override readonly name = "CallError";
  readonly code: Code;

  constructor(code: Code) {
    super(code);
    this.code = code;
  }
}

export function newAccount(id: number, tenant: string): Account {
  return { id, tenant, name: `The account number ${id}`, balance: OPENING_BALANCE, currency: "EUR" };
}

export function requireTeller({ role }: User): void {
  if (role !== "Teller") throw new CallError("ERR_FORBIDDEN");
}

/** Turns the special answers of a rival's transfer into errors. */
export function balanceFrom(answer: number): number {
  if (answer === FORBIDDEN) throw new CallError("ERR_FORBIDDEN");
  if (answer === KEY_REUSED) throw new CallError("ERR_IDEMPOTENCY_KEY_REUSED");
  return answer;
}

export const FORBIDDEN = -2;
export const KEY_REUSED = -3;
