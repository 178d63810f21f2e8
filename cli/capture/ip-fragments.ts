import type { PacketRef } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";

/** A piece of the payload of an IP packet. */
export interface IpFragment {
  /** The same for all fragments of one packet. */
  readonly key: string;
  readonly packetRef: PacketRef;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
  /** Called if the packet is never completed, with its bytes up to the first hole. */
  readonly onLoss: (start: Uint8Array) => void;
}

/** Reassembles the fragments of IP packets, in any order. Where fragments overlap, the later one wins. */
export class IpFragments {
  readonly #limits: CaptureLimits;
  /** Oldest first. */
  readonly #packets = new Map<string, Unfinished>();
  /** The most recently completed packets. A capture can contain their fragments twice. */
  readonly #joined = new Set<string>();

  constructor(limits: CaptureLimits) {
    this.#limits = limits;
  }

  /** Returns the whole payload if this fragment completes it. */
  add({ key, packetRef, offset, bytes, isLast, onLoss }: IpFragment): Uint8Array | undefined {
    // Senders reuse identification numbers, so old fragments must not become a part of a new packet.
    const waitNs = BigInt(this.#limits.fragmentsWaitMs) * 1_000_000n;
    for (const [oldKey, { timeNs }] of this.#packets) {
      const isOld = (packetRef.timeNs ?? 0n) - timeNs > waitNs;
      if (!isOld && this.#packets.size <= this.#limits.fragmentedPacketsMax) break;
      this.#giveUp(oldKey);
    }
    const packet = this.#packets.get(key) ?? unfinished(packetRef, onLoss);
    this.#packets.set(key, packet);
    const end = Math.min(offset + bytes.length, payloadBytesMax);
    if (end > packet.bytes.length) {
      const larger = new Uint8Array(Math.min(2 * end, payloadBytesMax));
      larger.set(packet.bytes);
      packet.bytes = larger;
    }
    packet.bytes.set(bytes.subarray(0, end - offset), offset);
    if (isLast) packet.size = end;
    // Only the last fragment may end within a unit.
    packet.units.fill(1, offset / unitBytes, isLast ? Math.ceil(end / unitBytes) : Math.floor(end / unitBytes));
    if (packet.size === undefined || packet.units.subarray(0, Math.ceil(packet.size / unitBytes)).includes(0))
      return undefined;
    this.#packets.delete(key);
    if (this.#joined.add(key).size > this.#limits.fragmentedPacketsMax)
      this.#joined.delete(this.#joined.values().next().value ?? key);
    return packet.bytes.subarray(0, packet.size);
  }

  end(): void {
    for (const key of this.#packets.keys()) this.#giveUp(key);
  }

  #giveUp(key: string): void {
    const packet = this.#packets.get(key);
    this.#packets.delete(key);
    if (!this.#joined.delete(key)) packet?.onLoss(packet.bytes.subarray(0, packet.units.indexOf(0) * unitBytes));
  }
}

interface Unfinished {
  readonly timeNs: bigint;
  readonly onLoss: IpFragment["onLoss"];
  bytes: Uint8Array;
  /** 1 for each unit that has arrived. */
  readonly units: Uint8Array;
  /** Known from the last fragment. */
  size: number | undefined;
}

function unfinished({ timeNs = 0n }: PacketRef, onLoss: IpFragment["onLoss"]): Unfinished {
  return {
    timeNs,
    onLoss,
    bytes: new Uint8Array(0),
    units: new Uint8Array(payloadBytesMax / unitBytes),
    size: undefined,
  };
}

/** Offsets of fragments count in these units. */
export const unitBytes = 8;
const payloadBytesMax = 65_536;
