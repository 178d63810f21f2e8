import { decodeServerMessage, encodeServerMessage } from "../../../../../generated/protocol/codec.ts";
import type { Member } from "../../../../protocol/index.ts";
import { visibleText } from "../../../../protocol/shared/visible-text.ts";
import { EngineError } from "../../consensus.ts";
import type { KeyValue } from "../client/etcd-api.ts";

/**
 * Detects services that use the same prefix by mistake. The key `hosts` holds the addresses at which clients reach the
 * service's members, as its last leader knew them. When a process first sees the key, before it has applied anything,
 * it compares the key with its own list. It exits if the key belongs to another service. Later the lists may differ,
 * because members can move while others run.
 *
 * A server without a list of members neither writes nor compares the key. Versions older than the key do not use it
 * either.
 */
export class ServiceHosts {
  readonly #prefix: string;
  readonly #own: () => readonly Member[];
  #revision = 0;
  #stored: Uint8Array = NOTHING;
  /** This member's list in its stored form, encoded again when the list changes. */
  #record: { readonly hosts: readonly Member[]; readonly bytes: Uint8Array } = { hosts: [], bytes: NOTHING };
  #isOwnService = false;

  constructor(prefix: string, own: () => readonly Member[]) {
    this.#prefix = prefix;
    this.#own = own;
  }

  /** The list that a leader has to write; `undefined` if the key already holds it. */
  get unwritten(): Uint8Array | undefined {
    const hosts = this.#own();
    if (hosts.length === 0) return undefined;
    if (hosts !== this.#record.hosts) this.#record = { hosts, bytes: encode(hosts) };
    return Buffer.compare(this.#record.bytes, this.#stored) === 0 ? undefined : this.#record.bytes;
  }

  /** Notes that this member has written the key. */
  wrote(bytes: Uint8Array, revision: number): void {
    this.#stored = bytes;
    this.#revision = revision;
    this.#isOwnService = true;
  }

  /**
   * Handles the contents of the key. Throws if the first contents belong to another service. `isLeaderScheduled`: whether that
   * service has a leader.
   */
  seen({ value, modRevision }: KeyValue, isLeaderScheduled: boolean): void {
    if (modRevision <= this.#revision) return;
    this.#revision = modRevision;
    this.#stored = value;
    const own = this.#own();
    if (this.#isOwnService || own.length === 0) return;
    const found = decode(value);
    if (found.length > 0 && !isSameService(own, found, isLeaderScheduled)) throw this.#refusal(found);
    this.#isOwnService = true;
  }

  /**
   * Whether the prefix may belong to another service: its last leader is missing in this member's list, and there is no key
   * `hosts` to settle the question. Members that know this leader should then take over first.
   */
  isDoubtful(lastLeader: string | undefined): boolean {
    const own = this.#own();
    if (this.#isOwnService || own.length === 0 || lastLeader === undefined) return false;
    return !own.some(({ memberId }) => memberId === lastLeader);
  }

  #refusal(found: readonly Member[]): EngineError {
    const named = found.slice(0, NAMED_MAX).map(({ memberId, address }) => visibleText(`${memberId} at ${address}`));
    const more = found.length > NAMED_MAX ? ` and ${found.length - NAMED_MAX} more` : "";
    const problem = `the prefix ${this.#prefix} in etcd belongs to another service, with the members ${named.join(", ")}${more}`;
    const moved = `If it is the same service, and all its members have moved, delete the key ${this.#prefix}hosts and start again`;
    return new EngineError("ERR_STORE_UNSUITABLE", `${problem}. Give this service a prefix of its own. ${moved}`);
  }
}

/**
 * Different services often use the same names for their members, but cannot have the same addresses. So one member with
 * the same name and address shows that the service is the same. After a stop a service may start again with new
 * addresses for all members.
 */
function isSameService(own: readonly Member[], found: readonly Member[], isLeaderScheduled: boolean): boolean {
  return own.some(({ memberId, address }) =>
    found.some((other) => other.memberId === memberId && (other.address === address || !isLeaderScheduled)),
  );
}

function encode(hosts: readonly Member[]): Uint8Array {
  return encodeServerMessage({ type: "ClusterChanged", members: hosts }, FORMAT);
}

/**
 * Returns an empty list if the bytes cannot be read. A newer hawser may use another format, which must not keep a
 * member from its own service.
 */
function decode(bytes: Uint8Array): readonly Member[] {
  try {
    const { message } = decodeServerMessage(bytes);
    return message.type === "ClusterChanged" ? message.members : [];
  } catch {
    return [];
  }
}

/** The protocol version of the frame in the key. */
const FORMAT = 2;
const NOTHING: Uint8Array = new Uint8Array();
/** Number of members that an error message names. */
const NAMED_MAX = 5;
