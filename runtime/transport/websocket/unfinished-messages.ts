import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { joinSmallChunks, joinWaitingChunks } from "../../wire/stream/small-chunks.ts";
import { UnfinishedFrame } from "../unfinished-frames.ts";
import { serverCloseCodes } from "./subprotocol.ts";

/**
 * What the package `ws` holds of a message. It has no public name for this, and its own limits count only the objects of one
 * connection. Values low enough for the heap would refuse a long message that a slow link delivers in small packets.
 */
interface Receiver {
  /** The chunks of the current fragment, and their bytes. */
  readonly _buffers: Uint8Array[];
  readonly _bufferedBytes: number;
  /** The earlier fragments, and their bytes. */
  readonly _fragments: Uint8Array[];
  readonly _messageLength: number;
}

/**
 * Makes an unfinished message cost about its bytes, and counts them against the limit for all connections. A refused client needs
 * this too, because it is read until it answers the close.
 */
export function boundUnfinishedMessages(webSocket: WebSocket, tcp: Socket): void {
  const receiver = (webSocket as WebSocket & { readonly _receiver: Receiver })._receiver;
  const unfinished = new UnfinishedFrame((reason) => {
    // The package reports its own refusals of a message in the same way.
    webSocket.emit("error", new RangeError(reason));
    webSocket.close(serverCloseCodes.tryLater, reason);
    // Waiting for the client's answer would keep the bytes.
    webSocket.terminate();
  });
  const release = (): void => unfinished.release();
  webSocket.on("message", release).on("close", release);
  joinWaitingChunks(tcp);
  // The package has read the chunk before this listener runs.
  tcp.on("data", () => {
    joinSmallChunks(receiver._buffers, receiver._bufferedBytes);
    joinSmallChunks(receiver._fragments, receiver._messageLength);
    if (!tcp.destroyed) unfinished.hold(receiver._bufferedBytes + receiver._messageLength);
  });
}
