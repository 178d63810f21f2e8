import { type Client, type ClientStatus, type ConnectOptions, connect, createClient } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { onTestFinished } from "vitest";
import { Notebook } from "../../support/notebook.ts";
import { ProtocolRelay } from "../../support/protocol-relay.ts";

/** Starts a server on loopback with a notebook, and stops it after the test. */
export async function serve(options: Partial<ServerOptions> = {}): Promise<Server> {
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    ...options,
  });
  cleanUp(() => server.stop());
  return server;
}

/** Starts a relay to a server that can be cut, and closes it after the test. */
export async function relayTo(server: Server): Promise<ProtocolRelay> {
  const relay = await ProtocolRelay.start(server.address);
  cleanUp(() => relay.close());
  return relay;
}

/** A client, closed after the test. */
export async function open(address: string, options: Partial<ConnectOptions> = {}): Promise<Client> {
  const client = await connect({ members: { a: address }, ...options });
  cleanUp(() => client.close());
  return client;
}

/** A client that has not connected, closed after the test. */
export function create(address: string, options: Partial<ConnectOptions> = {}): Client {
  const client = createClient({ members: { a: address }, ...options });
  cleanUp(() => client.close());
  return client;
}

/** Submits a text, and returns the result as text. */
export async function submit(client: Client, command: string): Promise<string> {
  return Buffer.from(await client.submit(Buffer.from(command))).toString();
}

/** Records the statuses of a client. */
export class StatusLog {
  readonly statuses: ClientStatus[] = [];
  readonly #ended: Promise<void>;
  #changed = () => {};

  constructor(client: Client) {
    this.#ended = this.#read(client);
  }

  /** Resolves with the next status of this type, and forgets the ones before it. */
  async next<Type extends ClientStatus["type"]>(type: Type): Promise<ClientStatus & { readonly type: Type }> {
    for (;;) {
      for (let status = this.statuses.shift(); status !== undefined; status = this.statuses.shift()) {
        if (status.type === type) return status as ClientStatus & { readonly type: Type };
      }
      const changed = new Promise<"changed">((resolve) => {
        this.#changed = () => resolve("changed");
      });
      const ended = this.#ended.then(() => "ended" as const);
      if ((await Promise.race([changed, ended])) === "ended" && this.statuses.length === 0) {
        throw new Error(`the client ended without ${type}`);
      }
    }
  }

  async #read(client: Client): Promise<void> {
    for await (const status of client.status()) {
      this.statuses.push(status);
      this.#changed();
    }
  }
}

/** A hook at the top of this module would serve only the first file of tests in a shared process. */
function cleanUp(cleanup: () => unknown): void {
  onTestFinished(async () => void (await cleanup()));
}
