import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";

/**
 * Makes the connection of an answer end with a TCP reset if that answer breaks off.
 *
 * HTTP/1.0, which nginx speaks to a server by default, has no chunks. A body without a length ends where its connection ends,
 * so after an ordinary close the caller would take a part for the whole. Later versions need nothing, because their last chunk
 * or frame is missing then.
 *
 * This replaces the socket's `destroy`, because Node's server, `pipeline` and a program's handlers all end a connection by it,
 * and Node has no event before that.
 */
export function resetIfUnfinished(response: ServerResponse): void {
  const { httpVersion, socket } = response.req;
  if (httpVersion !== "1.0") return;
  const becomeCurrent = (): void => {
    if (!currentAnswers.has(socket)) guard(socket);
    currentAnswers.set(socket, response);
  };
  // The answer to a pipelined request gets the socket when the earlier ones have left.
  if (response.socket === null) response.once("socket", becomeCurrent);
  else becomeCurrent();
}

function guard(socket: Socket): void {
  const destroy = socket.destroy;
  const resetIfBroken = (): void => {
    const answer = currentAnswers.get(socket);
    const isBroken = answer?.headersSent === true && !answer.writableFinished;
    // libuv refuses to reset a socket that is closing, and Node would then leave it open.
    if (!isBroken || socket.destroyed || socket.writableEnded) return;
    // The reset calls `destroy` too.
    currentAnswers.delete(socket);
    tcpSocketOf(socket).resetAndDestroy();
  };
  socket.destroy = (error) => {
    resetIfBroken();
    return destroy.call(socket, error);
  };
  // Node's server closes its side as soon as the caller has closed the other, also in the middle of an answer.
  socket.prependOnceListener("end", () => currentAnswers.get(socket)?.writableEnded || resetIfBroken());
}

/** A socket with TLS cannot be reset, and most clients ignore a missing `close_notify`. Node has no public name for the one below. */
function tcpSocketOf(socket: Socket & { readonly _parent?: Socket | null }): Socket {
  return socket._parent ?? socket;
}

const currentAnswers = new WeakMap<Socket, ServerResponse>();
