import { decodeGreetingMessage } from "../../generated/zmtp-greeting/codec.ts";
import { printable } from "../../runtime/transport/zmtp/zmtp-error.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { type Finding, type Outcome, problem } from "./finding.ts";

/** The progress of a handshake. */
export interface HandshakeProgress {
  /** The first bytes from the other end, up to the length of a greeting. */
  received: Buffer;
  /**
   * `greeting`: no matching greeting has arrived. `begun`: the greetings match, and this side has sent its first
   * command. `proving`: the server has proven its key, and has received this side's proof. `done`: the server has
   * admitted this side.
   */
  stage: "greeting" | "begun" | "proving" | "done";
  /** The mechanism of this side. */
  mechanism: string;
  /** The socket type of the other end, once it is known. */
  socketType: string;
}

/** Explains why a handshake failed. `reason`: why the connection ended. */
export function handshakeProblem(progress: HandshakeProgress, reason: string, hasTimedOut = false): Outcome<never> {
  switch (progress.stage) {
    case "greeting":
      return progress.received.byteLength < greetingBytes || progress.received[0] !== zmtpByte
        ? unknownPeerProblem(progress.received, reason, hasTimedOut)
        : greetingProblem(progress, reason);
    case "begun":
      return progress.mechanism === "CURVE" ? serverKeyProblem(reason) : brokenProblem(reason);
    case "proving":
      return clientKeyProblem(reason);
    case "done":
      return socketTypeProblem(progress.socketType);
  }
}

/** Explains a missing greeting: the other end does not speak ZMTP, has not answered yet, or speaks an old version. */
function unknownPeerProblem(received: Buffer, reason: string, hasTimedOut: boolean): Outcome<never> {
  if (received.byteLength === 0) {
    return hasTimedOut ? silentProblem(reason) : closedProblem(reason);
  }
  if (received[0] === zmtpByte) {
    const revision = received[revisionAt] ?? currentRevision;
    return revision < currentRevision ? oldProblem(revision) : brokenProblem(reason);
  }
  return otherServiceProblem(unknownPeerName(received));
}

/** `name`: the name of the service, with an article. */
export function otherServiceProblem(name: string): { readonly problem: Finding } {
  return problem(
    "not-zmtp",
    `The service at this address is ${name}, and does not speak ZMTP.`,
    "Check the port. It belongs to another service, or to a proxy in front of the server. hawser's servers use plain TCP, without HTTP or TLS around it.",
  );
}

function unknownPeerName(received: Buffer): string {
  const text = received.toString("latin1");
  if (text.startsWith("HTTP/")) return `an HTTP server ("${printable(text.split("\r\n", 1)[0] ?? "")}")`;
  if ((received[0] === tlsAlertByte || received[0] === tlsHandshakeByte) && received[1] === tlsMajor) {
    return tlsServer;
  }
  if (text.startsWith("SSH-")) return `an SSH server ("${printable(text.split("\r\n", 1)[0] ?? "")}")`;
  return `something that begins with "${printable(text)}"`;
}

function silentProblem(reason: string): Outcome<never> {
  return problem(
    "silent",
    `The port is open, but the service there sends nothing: ${reason}.`,
    "Check the port. Possible causes are another service that waits for its client to speak first, a server that hangs, or a proxy whose server is down.",
  );
}

function closedProblem(reason: string): Outcome<never> {
  return problem(
    "closed-at-once",
    `The port is open, but the connection was closed before any data arrived: ${reason}.`,
    "Check the port, and the proxies and load balancers in between, which close connections when no server is available. A server with too many connections does so too.",
  );
}

function oldProblem(revision: number): Outcome<never> {
  return problem(
    "old-zmtp",
    `The service at this address speaks revision ${revision} of ZMTP, like ZeroMQ before 4.0. hawser needs revision ${currentRevision}.`,
    "Check the port, which does not belong to a hawser server. If it belongs to a server of your own, update its ZeroMQ.",
  );
}

/** Explains a complete greeting that does not match, because the two ends have different mechanisms. */
function greetingProblem({ received, mechanism }: HandshakeProgress, reason: string): Outcome<never> {
  return mechanismProblem(mechanismIn(received), mechanism) ?? brokenProblem(reason);
}

/** Explains a difference between the mechanisms of the two ends. Returns `undefined` if there is none. */
export function mechanismProblem(theirs: string | undefined, ours: string): Outcome<never> | undefined {
  if (theirs === undefined || theirs === ours) return undefined;
  if (theirs === "CURVE") {
    return problem(
      "server-wants-keys",
      "The server requires keys (mechanism CURVE), but none were given.",
      "Give --key with this client's key file (or HAWSER_SECRET_KEY) and --server-key with the server's public key. A program needs the option curve.",
    );
  }
  if (theirs === "NULL") {
    return problem(
      "server-has-no-keys",
      "Keys were given, but the server has none (mechanism NULL), so the connection would not be encrypted.",
      "Start the server with the option curve. If it should have no keys, leave out --key and --server-key. If it does have keys, another program is answering in its place.",
    );
  }
  return problem(
    "other-mechanism",
    `The service at this address requires the security mechanism "${printable(theirs)}". hawser supports NULL and CURVE.`,
    "Check the port, which belongs to another ZeroMQ service.",
  );
}

/** The mechanism in a greeting; `undefined` if the greeting is incomplete or invalid. */
export function mechanismIn(greeting: Buffer): string | undefined {
  try {
    return Buffer.from(decodeGreetingMessage(greeting).mechanism).toString("latin1").replace(/\0+$/, "");
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** Explains an unanswered HELLO: only the holder of the expected key can read it. */
function serverKeyProblem(reason: string): Outcome<never> {
  return problem(
    "server-key-wrong",
    `The server does not have the expected key: ${reason}.`,
    "Give --server-key the .pub file that hawser keygen wrote together with the server's key file. If the key is certainly right, another program is answering in the server's place.",
  );
}

/** Explains an INITIATE that READY did not answer. */
function clientKeyProblem(reason: string): Outcome<never> {
  return problem(
    "client-key-refused",
    `The server has proven its key, but refused this client: ${reason}.`,
    "Add this client's .pub file to the server's clientKeys, or give --key the file of a client that is on the list. The refusal may also come from a ZeroMQ socket that is not of type SERVER.",
  );
}

function socketTypeProblem(socketType: string): Outcome<never> {
  const type = printable(socketType) || "none";
  return problem(
    "wrong-socket-type",
    `The service at this address is a ZeroMQ socket of type ${type}; hawser's servers are of type SERVER.`,
    "Check the port, which belongs to another ZeroMQ service.",
  );
}

function brokenProblem(reason: string): Outcome<never> {
  return problem(
    "handshake-failed",
    `The ZMTP handshake began but failed: ${reason}.`,
    "Try again. If the problem persists, check the port, and whether a device in the network changes or closes connections. The server's log shows its side.",
  );
}

/** The name of a TLS server in messages. */
export const tlsServer = "a TLS server";
/** Length of ZMTP's greeting in bytes. */
export const greetingBytes = 64;
/** The first byte of every greeting. */
const zmtpByte = 0xff;
/** Offset of the revision in a greeting. */
export const revisionAt = 10;
const currentRevision = 3;
const tlsAlertByte = 0x15;
const tlsHandshakeByte = 0x16;
/** The major version is 3 in all versions of TLS. */
const tlsMajor = 3;
