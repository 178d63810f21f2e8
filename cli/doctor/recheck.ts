import { once } from "node:events";
import { connect as connectTcp, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { encodeGreeting } from "../../runtime/transport/zmtp/greeting.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import type { FindingCode, Outcome } from "./finding.ts";
import {
  greetingBytes,
  mechanismIn,
  mechanismProblem,
  otherServiceProblem,
  revisionAt,
  tlsServer,
} from "./handshake-problem.ts";
import { StepTime } from "./step-time.ts";

/** The server that is examined a second time. */
export interface Recheck {
  readonly host: string;
  readonly port: number;
  /** The mechanism of this side. */
  readonly mechanism: string;
  readonly interruption: AbortSignal;
}

/** Tries to explain a failed handshake by the server's answer to another question. */
export async function recheck(code: FindingCode, look: Recheck): Promise<Outcome<never> | undefined> {
  const time = new StepTime(recheckMs, look.interruption);
  try {
    if (wordless.includes(code) && (await speaksTls(look, time))) return otherServiceProblem(tlsServer);
    if (broken.includes(code)) return mechanismProblem(mechanismIn(await slowGreeting(look, time)), look.mechanism);
    return undefined;
  } finally {
    time.end();
  }
}

/**
 * Whether the server speaks TLS. A TLS server silently closes a connection that begins with something else. The
 * certificate is not checked and not trusted.
 */
async function speaksTls({ host, port }: Recheck, time: StepTime): Promise<boolean> {
  const socket = connectTls({ host, port, rejectUnauthorized: false });
  try {
    await whatComes(socket, "secureConnect", time);
    return true;
  } catch (error) {
    time.throwIfInterrupted();
    // A TLS alert shows that the server speaks TLS.
    return error instanceof Error && "code" in error && /SSL.*ALERT/.test(String(error.code));
  } finally {
    socket.destroy();
  }
}

/**
 * Gets the server's greeting without sending a complete one. libzmq closes the connection when it reads the name of a
 * mechanism that it does not support, before it has sent its own mechanism.
 */
async function slowGreeting({ host, port }: Recheck, time: StepTime): Promise<Buffer> {
  const socket = connectTcp({ host, port });
  let received = Buffer.alloc(0);
  try {
    // All greetings of this client are equal up to the revision.
    socket.write(encodeGreeting(nullMechanism(new Map())).subarray(0, revisionAt + 1));
    while (received.byteLength < greetingBytes) {
      const [bytes]: Buffer[] = await whatComes(socket, "data", time);
      received = Buffer.concat([received, bytes ?? Buffer.alloc(0)]);
    }
  } catch {
    // The bytes received so far must be sufficient.
    time.throwIfInterrupted();
  } finally {
    socket.destroy();
  }
  return received.subarray(0, greetingBytes);
}

/** Waits for an event. Rejects when the connection fails or ends, or when the time is over. */
async function whatComes(socket: Socket, event: "data" | "secureConnect", time: StepTime): Promise<Buffer[]> {
  const controller = new AbortController();
  // Errors after this question are ignored.
  socket.on("error", () => {});
  try {
    const ended = once(socket, "close", { signal: controller.signal }).then(() =>
      Promise.reject(new Error("it ended")),
    );
    const came = once(socket, event, { signal: controller.signal });
    return await time.limit(Promise.race([came, ended]));
  } finally {
    controller.abort();
  }
}

/** Problems that were found without any data from the other end. */
const wordless: readonly FindingCode[] = ["closed-at-once", "silent"];
/** Problems in which the other end may not have sent everything. */
const broken: readonly FindingCode[] = ["closed-at-once", "handshake-failed"];
/** Every server except a very distant one answers within this time. */
const recheckMs = 1_000;
