import { randomBytes } from "node:crypto";
import { encodeAppLinkMessage } from "../../../generated/app-link/codec.ts";
import type { Member } from "../../protocol/index.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import type { ClientConnection, MemberLink } from "../../transport/transport.ts";
import type { CheckedServerOptions } from "../options.ts";

/**
 * Finds out whether the address that a member announces leads to another server, as in a copy of a cluster that has kept the
 * original's `members`. Such a member tells its clients no addresses, because they would take their commands to the original.
 */
export class AddressCheck {
  /** The connection of the check that is on its way. The server gives its frames to `takes` only while there is one. */
  pending: ClientConnection | undefined;
  readonly #options: CheckedServerOptions;
  readonly #changed: () => void;
  readonly #frame = Buffer.from(encodeAppLinkMessage({ type: "AddressCheck", nonce: randomBytes(16) }, 2));
  /** The address at which another server has answered. */
  #taken: string | undefined;
  #isOver = false;
  #timer: NodeJS.Timeout | undefined;

  /** `changed` is called when the result of `announced` may have changed. */
  constructor(options: CheckedServerOptions, changed: () => void) {
    this.#options = options;
    this.#changed = changed;
  }

  /** The members that clients may be told. */
  announced(members: readonly Member[]): readonly Member[] {
    return members.some(({ address }) => address === this.#taken) ? [] : members;
  }

  /** Resolves after the first attempt. Attempts go on until one arrives here, because the other server may be down for now. */
  async start(listensAt: string): Promise<void> {
    const { members, memberId, transport } = this.#options;
    const address = members.find((member) => member.memberId === memberId)?.address;
    // Every member needs the link, which makes it admit the members' key. A copy could not ask it otherwise.
    const link = address === undefined ? undefined : transport.linkMembers?.();
    if (link === undefined || address === undefined || address === listensAt) return;
    await withTimeout(this.#attempt(link, address), FIRST_ATTEMPT_MS);
  }

  /** Whether a frame is this member's own check, which proves the address. */
  takes(frame: Uint8Array): boolean {
    if (!this.#frame.equals(frame)) return false;
    this.#isOver = true;
    if (this.#taken !== undefined) this.#setTaken(undefined);
    return true;
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    clearTimeout(this.#timer);
    await this.pending?.close();
  }

  async #attempt(link: MemberLink, address: string): Promise<void> {
    if (this.#isOver) return;
    const lost = Promise.withResolvers<string>();
    const connection = link.connect(address, { received() {}, lost: lost.resolve });
    this.pending = connection;
    connection.send(this.#frame);
    await lost.promise;
    this.pending = undefined;
    if (this.#isOver) return;
    if (connection.wasOpen === true && this.#taken === undefined) {
      this.#options.onReport({ type: "addressTaken", address });
      this.#setTaken(address);
    }
    this.#timer = setTimeout(() => void this.#attempt(link, address), RETRY_MS).unref();
  }

  #setTaken(address: string | undefined): void {
    this.#taken = address;
    this.#changed();
  }
}

/** An address that drops packets must not hold up the start. */
const FIRST_ATTEMPT_MS = 1_000;
const RETRY_MS = 3_000;
