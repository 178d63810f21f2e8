import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { type FamilyCodec, typeOf } from "../../../cli/frames/family-codecs.ts";
import { FrameCutter, type FrameEnd } from "../../../runtime/wire/index.ts";

/** How one connection is read. A protocol whose messages decide on the next family keeps its state in here. */
export interface Conversation {
  /** How the client's or the server's next frame ends. */
  end(isClient: boolean): FrameEnd;
  family(isClient: boolean, frame: Uint8Array): FamilyCodec;
  passed?(message: unknown): void;
}

/** A proxy on loopback that passes on nothing but what it has decoded and encoded again. It stops with its test. */
export class DecodingProxy {
  readonly types: Set<string> = new Set();
  readonly messages: unknown[] = [];
  /** The types of messages that were written as other bytes. */
  readonly changed: string[] = [];
  readonly errors: unknown[] = [];
  readonly #serverPort: number;
  readonly #begin: () => Conversation;

  constructor(serverPort: number, begin: () => Conversation) {
    this.#serverPort = serverPort;
    this.#begin = begin;
  }

  /** Returns its port. */
  async listenTcp(): Promise<number> {
    const listener = createServer({ allowHalfOpen: true }, (client) => {
      const server = connect({ host: "127.0.0.1", port: this.#serverPort, allowHalfOpen: true });
      const conversation = this.#begin();
      this.#relay(client, server, conversation, true);
      this.#relay(server, client, conversation, false);
    });
    await once(listener.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void listener.close());
    return (listener.address() as AddressInfo).port;
  }

  /** Serves one client at a time. */
  async listenUdp(): Promise<number> {
    const socket = createSocket("udp4");
    const conversation = this.#begin();
    let clientPort = 0;
    socket.on("message", (frame, { port }) => {
      const isClient = port !== this.#serverPort;
      if (isClient) clientPort = port;
      try {
        socket.send(
          this.#rewritten(frame, conversation, isClient),
          isClient ? this.#serverPort : clientPort,
          "127.0.0.1",
        );
      } catch (error) {
        this.errors.push(error);
      }
    });
    await once(socket.bind(0, "127.0.0.1"), "listening");
    onTestFinished(() => void socket.close());
    return socket.address().port;
  }

  #relay(from: Socket, to: Socket, conversation: Conversation, isClient: boolean): void {
    let end = conversation.end(isClient);
    let cutter = new FrameCutter(end);
    from.on("data", (chunk: Buffer) => {
      try {
        cutter.push(chunk);
        for (let frame = cutter.read(); frame !== undefined; frame = cutter.read()) {
          to.write(prefixed(this.#rewritten(frame, conversation, isClient), end));
          if (conversation.end(isClient) === end) continue;
          const rest = cutter.rest();
          end = conversation.end(isClient);
          cutter = new FrameCutter(end);
          cutter.push(rest);
        }
      } catch (error) {
        this.errors.push(error);
        from.destroy();
      }
    });
    from.on("error", () => {});
    from.on("end", () => to.end());
    from.on("close", () => to.destroySoon());
  }

  #rewritten(frame: Uint8Array, conversation: Conversation, isClient: boolean): Uint8Array {
    const family = conversation.family(isClient, frame);
    const { message, version } = family.decode(frame);
    const written = family.encode(message, version);
    this.types.add(typeOf(message));
    this.messages.push(message);
    if (Buffer.compare(written, frame) !== 0) this.changed.push(typeOf(message));
    conversation.passed?.(message);
    return written;
  }
}

export function endOf({ end, name }: FamilyCodec): FrameEnd {
  if ("reason" in end) throw new Error(`the frames of ${name} have no end: ${end.reason}`);
  return end;
}

function prefixed(frame: Uint8Array, { prefixSize = 0 }: FrameEnd): Uint8Array {
  if (prefixSize === 0) return frame;
  const prefix = Buffer.alloc(prefixSize);
  prefix.writeUIntBE(frame.length, 0, prefixSize);
  return Buffer.concat([prefix, frame]);
}
