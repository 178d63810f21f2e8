import type { ZeromqEvent, ZeromqEvents } from "./package.ts";

/**
 * Watches the events of a socket's connections. Resolves when libzmq has released the socket, which happens some time
 * after `close`. If the events are not available, because there are no sockets left, the socket counts as released.
 */
export async function watchEvents(
  socket: { readonly events: ZeromqEvents },
  happened?: (event: ZeromqEvent) => void,
): Promise<void> {
  const events = eventsOf(socket);
  if (events === undefined) return;
  for (;;) {
    const event = await events.receive();
    if (event.type === "end") return;
    happened?.(event);
  }
}

/** Callbacks for the one connection of a CLIENT. */
export interface ConnectionHandlers {
  /** The connection was refused and will not be established. `reason` is a text for people. */
  refused(reason: string): void;
  /** The established connection has ended. Some of its frames may still wait to be received. */
  ended(): void;
}

/** The events of a CLIENT, which connects to one server. */
export class ConnectionEvents {
  /** Resolves when the connection is established, or when that can no longer be found out. */
  readonly handshake: Promise<void>;
  /** Resolves when libzmq has released the socket. */
  readonly gone: Promise<void>;

  constructor(socket: { readonly events: ZeromqEvents }, handlers: ConnectionHandlers) {
    let stands = false;
    let settle: () => void = () => {};
    this.handshake = new Promise((resolve) => {
      settle = resolve;
    });
    this.gone = watchEvents(socket, (event) => {
      if (event.type === "handshake") {
        stands = true;
        settle();
      } else if (stands) {
        if (endings.has(event.type)) handlers.ended();
      } else {
        const refusal = refusalIn(event);
        if (refusal !== undefined) handlers.refused(refusal);
      }
    }).finally(() => settle());
  }
}

/** The reason why a connection will never be established; `undefined` if `event` does not show that. */
function refusalIn({ type, error }: ZeromqEvent): string | undefined {
  switch (type) {
    case "handshake:error:auth":
      return error?.status === 500
        ? "the server could not find out whether this client may connect, and did not let it in"
        : "the server refused this client: its public key is not among those that the server lets in";
    case "handshake:error:protocol":
      return error?.code?.endsWith("MECHANISM_MISMATCH") === true
        ? "the server wants another security mechanism: one side has keys (CURVE), and the other has none (NULL)"
        : `the handshake failed (${error?.code ?? "libzmq gives no reason"})`;
    case "handshake:error:other":
    case "disconnect":
      return "the server ended the handshake: it refuses this client, has another key than expected, or is not such a server";
    default:
      return undefined;
  }
}

function eventsOf(socket: { readonly events: ZeromqEvents }): ZeromqEvents | undefined {
  try {
    return socket.events;
  } catch {
    return undefined;
  }
}

/**
 * Events that end an established connection. The second one can also come after the handshake, when the server has sent
 * a frame with invalid encryption. libzmq 4.3.5 intends to close the connection then, but while its events are watched
 * it only stops reading.
 */
const endings: ReadonlySet<string> = new Set(["disconnect", "handshake:error:protocol"]);
