import type { Socket } from "node:net";
import { limits as transportLimits } from "../../runtime/transport/limits.ts";
import type { ConnectionHandlers } from "../../runtime/transport/transport.ts";
import type { Mechanism, MechanismMaker } from "../../runtime/transport/zmtp/mechanism.ts";
import { ZmtpSocket } from "../../runtime/transport/zmtp/socket.ts";
import type { Outcome } from "./finding.ts";
import { greetingBytes, type HandshakeProgress, handshakeProblem } from "./handshake-problem.ts";
import type { StepTime } from "./step-time.ts";

/** Performs the handshake over a connection. The connection belongs to the result afterwards, or is closed. */
export async function shakeHands(
  socket: Socket,
  mechanism: MechanismMaker,
  time: StepTime,
): Promise<Outcome<ServerLink>> {
  const progress: HandshakeProgress = { received: Buffer.alloc(0), stage: "greeting", mechanism: "", socketType: "" };
  // This listener is added before the link's own listener, because the first bytes identify a service that does not speak
  // ZMTP.
  socket.on("data", (bytes: Buffer) => keepFirst(progress, bytes));
  const link = new ServerLink(socket, observed(mechanism, progress), time.limitMs);
  try {
    const lostReason = await time.limit(link.settled);
    if (lostReason !== undefined) return handshakeProblem(progress, lostReason);
    const isProven = progress.mechanism === "CURVE";
    return {
      value: link,
      detail: `ZMTP, ${isProven ? "CURVE: both have proven their keys" : "NULL: no keys and no encryption"}`,
    };
  } catch (error) {
    link.destroy();
    if (time.hasRunOut) return handshakeProblem(progress, `no handshake within ${time.limitMs} ms`, true);
    throw error;
  }
}

/** A connection to a server that speaks ZMTP. */
export class ServerLink {
  /** Resolves when the handshake is complete, or with the reason for its failure. */
  readonly settled: Promise<string | undefined>;
  readonly #socket: ZmtpSocket;
  #handlers: ConnectionHandlers | undefined;
  #lostReason: string | undefined;

  constructor(socket: Socket, mechanism: MechanismMaker, timeoutMs: number) {
    let settle: (lostReason: string | undefined) => void;
    this.settled = new Promise((resolve) => {
      settle = resolve;
    });
    const settings = {
      socketType: "CLIENT",
      mechanism,
      frameBytesMax: transportLimits.frameBytesMax,
      queueBytesMax: transportLimits.connectionQueueBytesMax,
      // The step has a shorter time limit of its own.
      handshakeTimeoutMs: 2 * timeoutMs,
      heartbeatIntervalMs: transportLimits.heartbeatIntervalMs,
    } as const;
    this.#socket = new ZmtpSocket(socket, settings, {
      ready: () => settle(undefined),
      received: (frame) => this.#handlers?.received(frame),
      lost: (reason) => {
        this.#lostReason = reason;
        settle(reason);
        this.#handlers?.lost(reason);
      },
    });
  }

  /**
   * Sets the callbacks for everything that happens from now on. If the connection is already lost, `lost` is called at
   * once.
   */
  take(handlers: ConnectionHandlers): void {
    this.#handlers = handlers;
    if (this.#lostReason !== undefined) handlers.lost(this.#lostReason);
  }

  send(frame: Uint8Array): void {
    this.#socket.send(frame);
  }

  /** Closes the connection once the waiting frames have been sent. */
  finish(): Promise<void> {
    return this.#socket.finish();
  }

  /** Closes the connection at once. */
  destroy(): void {
    this.#socket.destroy();
  }
}

function keepFirst(progress: HandshakeProgress, bytes: Buffer): void {
  const missing = greetingBytes - progress.received.byteLength;
  if (missing > 0) progress.received = Buffer.concat([progress.received, bytes.subarray(0, missing)]);
}

/** Wraps the mechanism to note its progress, which shows which of the two keys is wrong. */
function observed(make: MechanismMaker, progress: HandshakeProgress): MechanismMaker {
  return (properties) => {
    const mechanism: Mechanism = make(properties);
    progress.mechanism = mechanism.name;
    return {
      name: mechanism.name,
      asServer: mechanism.asServer,
      start() {
        progress.stage = "begun";
        return mechanism.start();
      },
      receive(command) {
        const step = mechanism.receive(command);
        if (step.type === "continue") progress.stage = "proving";
        if (step.type === "done") {
          progress.stage = "done";
          progress.socketType = Buffer.from(step.properties.get("socket-type") ?? []).toString("latin1");
        }
        return step;
      },
      wipe: () => mechanism.wipe(),
    };
  };
}
