/** The sockets over which hawser plays its side of a conversation. They use no code of typed calls. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { type FrameEnd, StreamDecoder } from "../../../runtime/wire/index.ts";
import { settleMs } from "../limits.ts";
import type { LinkName } from "./adapter.ts";
import { zeromqPackage } from "./zeromq-package.ts";

/** What a socket has received. A stream ends in order, or is reset. */
export type Arrival = Uint8Array | "end" | "reset" | Error;

export interface FrameSocket {
  /** On a stream the frames share one write. Resolves with false if the peer leaves them unread for a while. */
  write(frames: readonly Uint8Array[]): Promise<boolean>;
  /** Only a stream has these. */
  readonly stream?: Socket;
}

export interface Sockets {
  /** Resolves with the address. `accept` gets each new peer, and returns the function for its arrivals. */
  listen(accept: (socket: FrameSocket) => (arrival: Arrival) => void): Promise<string>;
  dial(address: string, receive: (arrival: Arrival) => void): Promise<FrameSocket>;
}

/** `end` says how the frames that arrive end in a stream. All sockets close with `cleanup`. */
export function socketsOf(
  link: LinkName,
  end: FrameEnd | { readonly reason: string },
  cleanup: DisposableStack,
): Sockets {
  return link === "tcp" ? tcpSockets(end as FrameEnd, cleanup) : zeromqSockets(cleanup);
}

function tcpSockets(end: FrameEnd, cleanup: DisposableStack): Sockets {
  const open = (stream: Socket, receive: (arrival: Arrival) => void) => {
    const decoder = new StreamDecoder(end, (bytes, start, stop) => Uint8Array.from(bytes.subarray(start, stop)), {});
    cleanup.defer(() => stream.destroy());
    stream.on("data", (chunk: Buffer) => {
      try {
        for (const frame of decoder.push(chunk)) receive(frame);
      } catch (error) {
        receive(error as Error);
      }
    });
    stream.on("end", () => receive(decoder.heldBytes === 0 ? "end" : "reset"));
    stream.on("error", () => receive("reset"));
  };
  const socketOf = (stream: Socket): FrameSocket => ({
    stream,
    write(frames) {
      const written = new Promise<boolean>((resolve) => stream.write(Buffer.concat(frames), () => resolve(true)));
      return Promise.race([written, delay(settleMs, false)]);
    },
  });
  const options = { allowHalfOpen: true, noDelay: true };
  return {
    async listen(accept) {
      const server = createServer(options, (stream) => open(stream, accept(socketOf(stream))));
      cleanup.defer(() => server.close());
      await once(server.listen(0, HOST), "listening");
      return `tcp://${HOST}:${(server.address() as AddressInfo).port}`;
    },
    async dial(address, receive) {
      const stream = connect({ ...options, host: HOST, port: portOf(address) });
      open(stream, receive);
      await once(stream, "connect");
      return socketOf(stream);
    },
  };
}

function zeromqSockets(cleanup: DisposableStack): Sockets {
  type Raw = { send(parts: Uint8Array[]): Promise<void>; close(): void } & AsyncIterable<Uint8Array[]>;
  const socketOf = (raw: Raw, envelope: readonly Uint8Array[]): FrameSocket => ({
    async write(frames) {
      // The package allows one send at a time.
      for (const frame of frames) lastSend = lastSend.then(() => raw.send([...envelope, frame]));
      // A client may ask for the versions while the conversation ends.
      await lastSend.catch((error) => cleanup.disposed || Promise.reject(error));
      return true;
    },
  });
  const read = async (raw: Raw, receive: (parts: Uint8Array[]) => void) => {
    cleanup.defer(() => raw.close());
    for await (const parts of raw) receive(parts);
  };
  let lastSend = Promise.resolve();
  const options = { linger: 0, sendHighWaterMark: 0 };
  return {
    async listen(accept) {
      const router = new (zeromqPackage().Router)(options);
      await router.bind(`tcp://${HOST}:0`);
      let receive: ((arrival: Arrival) => void) | undefined;
      void read(router, (parts) => {
        receive ??= accept(socketOf(router, parts.slice(0, -1)));
        receive(parts.at(-1) as Uint8Array);
      });
      return router.lastEndpoint as string;
    },
    async dial(address, receive) {
      const dealer = new (zeromqPackage().Dealer)(options);
      dealer.connect(`tcp://${HOST}:${portOf(address)}`);
      void read(dealer, (parts) => receive(parts.at(-1) as Uint8Array));
      return socketOf(dealer, []);
    },
  };
}

/** Conversations stay on this machine, whatever host an adapter names. */
function portOf(address: string): number {
  return Number(new URL(address).port);
}

const HOST = "127.0.0.1";
