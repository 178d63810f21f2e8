/** A toolkit, with its server and its client. All use one connection to 127.0.0.1 without encryption. */
export interface Stack {
  /** Starts the server on a free port, and resolves with the port. */
  serve(): Promise<number>;
  connect(port: number): Promise<Client>;
}

/** Each call checks its answers, and rejects if one is wrong. `number` differs for each call. */
export interface Client {
  /** Returns the calls of one caller, who sends this many accounts in each, and gets them back. */
  echoes(accounts: number): (number: number) => Promise<void>;
  /** Asks for `count` accounts, one in each answer. Sessions have no such call. */
  readonly list?: ((number: number, count: number) => Promise<void>) | undefined;
}

export const HOST = "127.0.0.1";
