/** The values that all toolkits carry, and the checks of their answers. */
import type { Client } from "./stack.ts";

export interface Account {
  readonly number: number;
  readonly name: string;
  readonly balance: number;
  readonly isOpen: boolean;
}

export interface Range {
  readonly first: number;
  readonly count: number;
}

/** The calls as a user of a toolkit would make them. */
export interface AccountCalls {
  echo(accounts: Account[]): Promise<{ readonly accounts: readonly Account[] }>;
  /** Passes each answer to `take`, and resolves after the last one. */
  list?(range: Range, take: (account: Account) => void): Promise<void>;
}

export function checked({ echo, list }: AccountCalls): Client {
  return {
    echoes(count) {
      // Only the first account changes, so that making the request costs next to nothing.
      const accounts = [...accountsIn({ first: 1, count })];
      return async (number) => {
        accounts[0] = accountOf(number);
        const answer = await echo(accounts);
        checkCount(answer.accounts.length, count);
        for (let index = 0; index < count; index++) checkAccount(answer.accounts[index]!, accounts[index]!);
      };
    },
    list:
      list &&
      (async (first, count) => {
        let taken = 0;
        await list({ first, count }, (account) => checkAccount(account, accountOf(first + taken++)));
        checkCount(taken, count);
      }),
  };
}

export function* accountsIn({ first, count }: Range): Generator<Account> {
  for (let index = 0; index < count; index++) yield accountOf(first + index);
}

function accountOf(number: number): Account {
  return { number, name: "The holder of an account", balance: 1_000_000 - number, isOpen: true };
}

function checkAccount(got: Account, expected: Account): void {
  const isSame =
    got.number === expected.number &&
    got.name === expected.name &&
    got.balance === expected.balance &&
    got.isOpen === expected.isOpen;
  if (!isSame) throw new Error(`an answer has ${JSON.stringify(got)} instead of ${JSON.stringify(expected)}`);
}

function checkCount(got: number, expected: number): void {
  if (got !== expected) throw new Error(`a call got ${got} accounts instead of ${expected}`);
}
