/** Nine queries to one transfer, with a model of the right answers. Each connection has its own user and tenant. */
import { expect, WrongResultError } from "../expect.ts";
import { Ledger } from "../ledger.ts";
import { type Load, nextKey } from "../loads.ts";
import { randomNumbers } from "../random.ts";
import { OPENING_BALANCE, REFUSED, range } from "../task.ts";
import { type Account, type Calls, type Code, type Connect, newAccount, type User } from "./task.ts";
import { tokenOf } from "./tokens.ts";

export async function mixedCalls(connect: Connect): Promise<Load> {
  const model = new Model();
  async function once<Result>(token: string, use: (calls: Calls) => Promise<Result>): Promise<Result> {
    const calls = await connect(token);
    return use(calls).finally(calls.close);
  }
  const tokens = await Promise.all(range(TENANTS).map((tenant) => tokenOf(tellerOf(tenant))));
  const [teller = "", viewer] = [tokens[0], await tokenOf({ ...tellerOf(0), name: "viewer", role: "Viewer" })];
  for (const [tenant, token] of tokens.entries()) await once(token, ({ open }) => open(tenant * EACH, EACH));
  let connected = 0;
  return {
    async connect({ connections }) {
      const tenant = connected++ % Math.min(connections, TENANTS);
      const calls = await connect(tokens[tenant]!);
      return { operate: () => model.operate(calls, tenant * EACH), close: calls.close };
    },
    async check() {
      await once(teller, (calls) => model.checkRules(calls));
      const byViewer = once(viewer, ({ transfer }) => transfer(nextKey(), 1, 2, 7));
      await expectError("a viewer's transfer", byViewer, "ERR_FORBIDDEN");
      const forged = `${viewer.slice(0, viewer.lastIndexOf("."))}${teller.slice(teller.lastIndexOf("."))}`;
      await expectError(
        "a token with another signature",
        once(forged, ({ get }) => get(1)),
        "ERR_UNAUTHORIZED",
      );
      for (const [tenant, token] of tokens.entries()) {
        await once(token, (calls) => model.checkBalances(calls, tenant * EACH));
      }
    },
    sabotage: () => once(teller, ({ transfer }) => transfer(nextKey(), 1, 2, 7)),
  };
}

/** In each method, `first` is the first account of the caller's tenant. */
class Model {
  readonly #accounts = range(TENANTS * EACH).map((id) => newAccount(id, tellerOf(Math.floor(id / EACH)).tenant));
  readonly #ledger = new Ledger(this.#accounts.map(() => OPENING_BALANCE));
  readonly #random = randomNumbers(1);
  #operations = 0;

  /** Makes the next call. Real services mostly read, so each transfer comes with eight reads of a row and one of a range. */
  operate(calls: Calls, first: number): Promise<unknown> {
    const random = this.#random;
    const step = this.#operations++ % 10;
    if (step === 5) return this.#list(calls, first + random(EACH - RANGE_ROWS), RANGE_ROWS);
    const id = first + random(EACH);
    if (step > 0) return this.#ledger.change(id, 0, async () => this.#compare(await calls.get(id), id));
    const to = (id + 1 + random(TENANTS * EACH - 1)) % (TENANTS * EACH);
    return this.#ledger.transfer(calls.transfer, nextKey(), id, to, 1 + random(100));
  }

  /** The caller is a teller of the first tenant. */
  async checkRules({ transfer, get }: Calls): Promise<void> {
    const key = nextKey();
    const answer = await this.#ledger.transfer(transfer, key, 1, 2, 7);
    expect("the answer to a repeated transfer", await transfer(key, 1, 2, 7), answer);
    await expectError("another transfer with the same key", transfer(key, 1, 2, 8), "ERR_IDEMPOTENCY_KEY_REUSED");
    expect("the answer to an overdraft", await transfer(nextKey(), 4, 3, this.#ledger.balance(4) + 2), REFUSED);
    expect("the answer to a transfer to nobody", await transfer(nextKey(), 4, TENANTS * EACH, 7), REFUSED);
    await expectError("a transfer from another tenant", transfer(nextKey(), EACH, 2, 7), "ERR_FORBIDDEN");
    await expectError("a read of another tenant", get(EACH), "ERR_FORBIDDEN");
  }

  async checkBalances(calls: Calls, first: number): Promise<void> {
    for (const { id, balance } of await this.#list(calls, first, EACH)) {
      expect(`the balance of account ${id}`, balance, this.#ledger.balance(id));
    }
  }

  async #list(calls: Calls, from: number, limit: number): Promise<readonly Account[]> {
    const found = await calls.list(from, limit);
    expect("the number of rows in a range", found.length, limit);
    for (let at = 0; at < limit; at++) this.#compare(found[at], from + at);
    return found;
  }

  /** Returns the balance. It builds no message for a correct row, because this runs within the measured time. */
  #compare(found: Account | undefined, id: number): number {
    const { tenant, name, currency } = this.#accounts[id]!;
    if (found?.id === id && found.tenant === tenant && found.name === name && found.currency === currency)
      return found.balance;
    throw new WrongResultError(`account ${id} is ${JSON.stringify(found)}`);
  }
}

async function expectError(what: string, call: Promise<unknown>, code: Code): Promise<void> {
  const outcome = await call.then(
    () => "an answer",
    (error) => error.code ?? error,
  );
  expect(`the outcome of ${what}`, outcome, code);
}

/** A tenant's name is as long as a UUID. */
function tellerOf(tenant: number): User {
  return { name: `teller-${tenant}`, role: "Teller", tenant: `3f2c9a7e-5b1d-4c08-9e6a-${100_000_000_000 + tenant}` };
}

const TENANTS = 64;
/** The accounts of each tenant. */
const EACH = 1_000;
const RANGE_ROWS = 20;
