import { messageOf } from "../../protocol/shared/errors.ts";
import { encodeZ85 } from "../../security/keys/z85.ts";
import type { ClientIdentity } from "../transport.ts";
import type { ZeromqRouter } from "./package.ts";
import { loadZeromq } from "./package.ts";
import { watchEvents } from "./socket-events.ts";

/** Decides which clients a listener admits. */
export interface Admission {
  /**
   * The admitted clients: those that prove one of these keys, or any key (`any`), with CURVE. Without keys every client
   * is admitted, with NULL. The set is read again for each client.
   */
  readonly clientKeys: ReadonlySet<string> | "any" | undefined;
  /** Called when a client was not admitted. `reason` is a text for people. */
  refused(client: ClientIdentity, reason: string): void;
  /** Called when no client can be admitted any more. */
  failed(error: Error): void;
}

/** An admission that is open under a name which libzmq uses in its requests. */
export interface OpenAdmission {
  readonly domain: string;
  /** Admits no more clients. Resolves when nothing remains that would keep the process alive. */
  close(): Promise<void>;
}

/**
 * Opens an admission, which answers libzmq's requests over ZAP (RFC 27) before libzmq delivers anything from a new
 * peer. Requests also come for listeners that admit every client. libzmq then refuses peers that do not begin like ZMTP
 * 3, instead of reading their bytes as messages of ZMTP 1. Call this before a listener binds.
 */
export function openAdmission(admission: Admission): Promise<OpenAdmission> {
  return authenticator.open(admission);
}

/**
 * libzmq has one address for ZAP in each context. So all listeners share one socket there, which is open while there
 * are listeners.
 */
class Authenticator {
  readonly #admissions = new Map<string, Admission>();
  #lastDomain = 0;
  #router: ZeromqRouter | undefined;
  /** Resolves when the address of the last socket is free again. */
  #gone: Promise<void> = Promise.resolve();
  /** The last step of opening or closing. Each step waits for the one before. */
  #turn: Promise<void> = Promise.resolve();

  async open(admission: Admission): Promise<OpenAdmission> {
    this.#lastDomain += 1;
    const domain = `hawser-${this.#lastDomain}`;
    const close = (): Promise<void> => {
      this.#admissions.delete(domain);
      return this.#inTurn(() => this.#closeRouter());
    };
    this.#admissions.set(domain, admission);
    try {
      await this.#inTurn(() => this.#openRouter());
    } catch (error) {
      await close();
      throw error;
    }
    return { domain, close };
  }

  #inTurn(step: () => Promise<void>): Promise<void> {
    const done = this.#turn.then(step);
    this.#turn = done.catch(() => {});
    return done;
  }

  async #openRouter(): Promise<void> {
    if (this.#router !== undefined) return;
    await this.#gone;
    const router = loadZeromq().openRouter();
    this.#gone = watchEvents(router);
    try {
      router.bindSync(zapAddress);
    } catch (error) {
      router.close();
      throw error;
    }
    this.#router = router;
    void this.#answer(router);
  }

  async #closeRouter(): Promise<void> {
    if (this.#admissions.size > 0) return;
    const router = this.#router;
    this.#router = undefined;
    router?.close();
    await this.#gone;
  }

  async #answer(router: ZeromqRouter): Promise<void> {
    try {
      for (;;) {
        router.receiveTimeout = router.readable ? 0 : -1;
        const [peer = nothing, delimiter = nothing, , requestId = nothing, ...question] = await router.receive();
        const status = this.#judge(question);
        await router.send([peer, delimiter, zapVersion, requestId, status, "", "", nothing]);
      }
    } catch (error) {
      // The socket was closed.
      if (this.#router !== router) return;
      this.#router = undefined;
      router.close();
      const failure = error instanceof Error ? error : new Error(String(error));
      for (const admission of [...this.#admissions.values()]) admission.failed(failure);
    }
  }

  /**
   * Answers a request. It contains the domain, the address, the identity, the mechanism, and for CURVE the proven key.
   */
  #judge([domain = nothing, address = nothing, , mechanism = nothing, proven]: readonly Buffer[]): ZapStatus {
    const admission = this.#admissions.get(domain.toString());
    // The listener was closed.
    if (admission === undefined) return refused;
    const isKeyed = mechanism.equals(curveMechanism) && proven?.byteLength === publicKeyBytes;
    const publicKey = isKeyed ? encodeZ85(proven) : undefined;
    const [status, reason] = statusFor(admission.clientKeys, mechanism, publicKey);
    if (status !== letIn) admission.refused({ address: address.toString(), publicKey }, reason);
    return status;
  }
}

function statusFor(
  clientKeys: Admission["clientKeys"],
  mechanism: Buffer,
  publicKey: string | undefined,
): readonly [status: ZapStatus, reason: string] {
  if (clientKeys === undefined) return mechanism.equals(nullMechanism) ? [letIn, ""] : [refused, otherMechanism];
  if (publicKey === undefined) return [refused, otherMechanism];
  try {
    const isListed = clientKeys === "any" || clientKeys.has(publicKey);
    return isListed ? [letIn, ""] : [refused, "the key of the client is not on the list of this server"];
  } catch (error) {
    // The application may have provided its own implementation of the set, which can throw.
    return [failed, `clientKeys failed: ${messageOf(error)}`];
  }
}

/** Status codes of ZAP. `failed` means that no decision was possible. */
type ZapStatus = "200" | "400" | "500";
const letIn = "200";
const refused = "400";
const failed = "500";

const authenticator = new Authenticator();

const zapAddress = "inproc://zeromq.zap.01";
const zapVersion = "1.0";
const publicKeyBytes = 32;
const nothing: Buffer = Buffer.alloc(0);
const nullMechanism: Buffer = Buffer.from("NULL");
const curveMechanism: Buffer = Buffer.from("CURVE");
const otherMechanism = "the client uses another security mechanism";
