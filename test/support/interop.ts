import type { CurveOptions } from "../../runtime/security/keys/curve-options.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import type { Transport } from "../../runtime/transport/transport.ts";
import { createZeromqTransport } from "../../runtime/transport/zeromq/index.ts";
import { createZmtpTransport } from "../../runtime/transport/zmtp/index.ts";
import { Child } from "./child-process.ts";
import { ClientEnd, ServerEnd } from "./ends.ts";

/** The transports that speak ZMTP over TCP, and are compatible with each other. */
export type SpeakerName = "zmtp" | "zeromq";

/** Every combination of a client's and a server's transport. */
export const pairs: readonly (readonly [client: SpeakerName, server: SpeakerName])[] = [
  ["zmtp", "zmtp"],
  ["zmtp", "zeromq"],
  ["zeromq", "zmtp"],
  ["zeromq", "zeromq"],
];

/** Options that a test can change. `zeromq` has no timeouts of its own, so it ignores them. */
export interface SpeakerOptions {
  readonly frameBytesMax?: number;
  readonly queueBytesMax?: number;
  readonly handshakeTimeoutMs?: number;
  readonly heartbeatIntervalMs?: number;
  readonly curve?: CurveOptions;
}

/** Options of both ends of a connection. */
export interface PairOptions {
  readonly client: SpeakerOptions;
  readonly server: SpeakerOptions;
}

/** Both security mechanisms, with the options that each end needs for them. */
export const mechanisms: readonly (readonly [name: "NULL" | "CURVE", options: PairOptions])[] = (() => {
  const client = generateKeyPair();
  const server = generateKeyPair();
  return [
    ["NULL", { client: {}, server: {} }],
    [
      "CURVE",
      {
        client: { curve: { keys: client, serverKey: server.publicKey } },
        server: { curve: { keys: server, clientKeys: [client.publicKey] } },
      },
    ],
  ];
})();

/** The transport of that name. */
export function createTransport(name: string, options: SpeakerOptions = {}): Transport {
  if (name === "zmtp") return createZmtpTransport(options);
  if (name === "zeromq") return createZeromqTransport(options);
  throw new Error(`there is no transport ${name}`);
}

/** Everything that a test has started, to be closed after it. */
export class Stage {
  readonly #cleanups: (() => Promise<unknown>)[] = [];

  /** A server on a free port, or at `options.address`. */
  async listen(transport: Transport, options: { echoes?: boolean; address?: string } = {}): Promise<ServerEnd> {
    const end = await ServerEnd.listen(transport, options.address ?? "tcp://127.0.0.1:0", options);
    this.defer(() => end.listener.close());
    return end;
  }

  connect(transport: Transport, address: string): ClientEnd {
    const end = new ClientEnd(transport, address);
    this.defer(() => end.connection.close());
    return end;
  }

  /** Starts a program, named by its path in `test/`. */
  start(program: string, ...args: readonly string[]): Child {
    const child = new Child(program, args);
    this.defer(() => child.kill());
    return child;
  }

  defer(cleanup: () => Promise<unknown>): void {
    this.#cleanups.push(cleanup);
  }

  async clear(): Promise<void> {
    await Promise.all(this.#cleanups.splice(0).map((cleanup) => cleanup()));
  }
}

/** The port in `tcp://HOST:PORT`. */
export function portIn(address: string): number {
  return Number(address.split(":").at(-1));
}
