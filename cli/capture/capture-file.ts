import * as big from "../../generated/capture-file-big/codec.ts";
import * as little from "../../generated/capture-file-little/codec.ts";
import type { BlockMessage, Interface, PcapHeader } from "../../generated/capture-file-little/messages.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { ByteQueue } from "../../runtime/wire/stream/byte-queue.ts";
import { CaptureError, type PacketRef } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";

/** A packet as it is stored in a capture file. */
export interface CapturedPacket {
  readonly packetRef: PacketRef;
  /** Says which header the data begins with. */
  readonly linkType: number;
  readonly data: Uint8Array;
  /** The size of the packet before the capture cut it. */
  readonly originalLength: number;
}

/** Takes the packets out of a pcap or pcapng file that arrives in pieces. Its methods throw CaptureError. */
export class CaptureFile {
  readonly #limits: CaptureLimits;
  readonly #receive: (packet: CapturedPacket) => void;
  readonly #queue = new ByteQueue();
  /** The offset in the file of the queue's first byte. */
  #offset = 0;
  #packets = 0;
  #codec: typeof little = little;
  /** Set in a pcap file. */
  #header: PcapHeader | undefined;
  #interfaces: Link[] = [];
  /** The remaining bytes of a block that is being skipped. */
  #unwanted = 0;

  constructor(receive: (packet: CapturedPacket) => void, limits: CaptureLimits) {
    this.#receive = receive;
    this.#limits = limits;
  }

  push(chunk: Uint8Array): void {
    this.#queue.append(chunk);
    try {
      for (let used = this.#read(); used > 0; used = this.#read()) {
        this.#queue.drop(used);
        this.#offset += used;
      }
    } catch (error) {
      throw error instanceof WireError ? this.#damage(error.message) : error;
    }
  }

  end(): void {
    if (this.#queue.length === 0 && this.#unwanted === 0) return;
    const part = this.#offset === 0 ? "its header" : `what follows packet ${this.#packets}`;
    throw new CaptureError(`the file is cut off at byte ${this.#offset + this.#queue.length}, within ${part}`);
  }

  /** Reads the next part of the file, and returns its size; 0 if it is not complete yet. */
  #read(): number {
    if (this.#unwanted > 0) {
      const count = Math.min(this.#unwanted, this.#queue.length);
      this.#unwanted -= count;
      return count;
    }
    if (this.#queue.length < blockBytesMin) return 0;
    // `cat` of several files gives a header where a packet could begin.
    const format = signatures.get(signatureOf(this.#queue.view(0, 4)));
    if (format === "pcapng") {
      this.#header = undefined;
      this.#codec = signatureOf(this.#queue.view(8, 12)) === bigByteOrderMark ? big : little;
    } else if (format !== undefined) return this.#readHeader(format);
    return this.#header === undefined ? this.#readBlock() : this.#readRecord(this.#header);
  }

  #readHeader(codec: typeof little): number {
    if (this.#queue.length < pcapHeaderBytes) return 0;
    this.#codec = codec;
    this.#header = codec.decodePcapHeaderMessage(this.#queue.view(0, pcapHeaderBytes));
    return pcapHeaderBytes;
  }

  #readRecord({ precision, linkType }: PcapHeader): number {
    if (this.#queue.length < pcapRecordBytes) return 0;
    const record = this.#codec.decodePcapRecordMessage(this.#queue.view(0, pcapRecordBytes));
    const size = this.#bounded(pcapRecordBytes + record.capturedLength);
    if (this.#queue.length < size) return 0;
    const fractionNs = precision === "Nanoseconds" ? record.fraction : record.fraction * 1000;
    const timeNs = BigInt(record.seconds) * nsPerSecond + BigInt(fractionNs);
    this.#found(timeNs, linkType & 0xffff, this.#queue.view(pcapRecordBytes, size), record.originalLength);
    return size;
  }

  #readBlock(): number {
    const { blockType, totalLength } = this.#codec.decodeBlockHeadMessage(this.#queue.view(0, blockHeadBytes));
    if (totalLength % 4 !== 0) throw this.#damage(`a block has ${totalLength} bytes, which is not a multiple of 4`);
    if (!neededBlocks.includes(blockType)) {
      if (numberedBlocks.includes(blockType)) this.#packets++;
      this.#unwanted = totalLength - blockHeadBytes;
      return blockHeadBytes;
    }
    if (this.#queue.length < this.#bounded(totalLength)) return 0;
    const end = totalLength - blockEndBytes;
    const repeated = this.#codec.decodeBlockEndMessage(this.#queue.view(end, totalLength)).totalLength;
    if (repeated !== totalLength) throw this.#damage(`a block has the two lengths ${totalLength} and ${repeated}`);
    this.#take(this.#codec.decodeBlockMessage(this.#queue.view(0, end)));
    return totalLength;
  }

  #take(block: BlockMessage): void {
    if (block.type === "Section") this.#interfaces = [];
    else if (block.type === "Interface") {
      if (this.#interfaces.push(linkOf(block)) > this.#limits.interfacesMax)
        throw this.#damage(`it describes more than ${this.#limits.interfacesMax} interfaces`);
    } else if (block.type === "SimplePacket") {
      const { linkType, snapLength } = this.#interface(0);
      const data = block.rest.subarray(0, Math.min(block.originalLength, snapLength || Number.POSITIVE_INFINITY));
      this.#found(undefined, linkType, data, block.originalLength);
    } else {
      const { linkType, ticksPerSecond, offsetNs } = this.#interface(block.interfaceId);
      const ticks = (BigInt(block.timeHigh) << 32n) | BigInt(block.timeLow);
      this.#found(offsetNs + (ticks * nsPerSecond) / ticksPerSecond, linkType, block.data, block.originalLength);
    }
  }

  #interface(id: number): Link {
    const link = this.#interfaces[id];
    if (link === undefined) throw this.#damage(`a packet is from interface ${id}, which the file does not describe`);
    return link;
  }

  #found(timeNs: bigint | undefined, linkType: number, data: Uint8Array, originalLength: number): void {
    this.#receive({ packetRef: { packet: ++this.#packets, timeNs }, linkType, data, originalLength });
  }

  #bounded(size: number): number {
    const { packetBytesMax } = this.#limits;
    if (size > packetBytesMax) throw this.#damage(`a packet has ${size} bytes, at most ${packetBytesMax} are possible`);
    return size;
  }

  #damage(problem: string): CaptureError {
    return new CaptureError(`the file is damaged at byte ${this.#offset}, after packet ${this.#packets}: ${problem}`);
  }
}

/** What a pcapng interface block says about its packets. */
interface Link {
  readonly linkType: number;
  readonly snapLength: number;
  readonly ticksPerSecond: bigint;
  readonly offsetNs: bigint;
}

function linkOf({ linkType, snapLength, options }: Interface): Link {
  let ticksPerSecond = 1_000_000n;
  let offsetNs = 0n;
  // The resolution is the only option that is read as a number, and the offset the only one that is read as a bigint.
  for (const { value } of options) {
    if (typeof value === "number") ticksPerSecond = (value < 0x80 ? 10n : 2n) ** BigInt(value & 0x7f);
    if (typeof value === "bigint") offsetNs = value * nsPerSecond;
  }
  return { linkType, snapLength, ticksPerSecond, offsetNs };
}

function signatureOf(bytes: Uint8Array): number {
  return bytes.length < 4 ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
}

/** The first four bytes of a file: that of pcapng, and those of pcap with the codec of their byte order. */
const signatures: ReadonlyMap<number, "pcapng" | typeof little> = new Map<number, "pcapng" | typeof little>([
  [0x0a0d0d0a, "pcapng"],
  [0xa1b2c3d4, big],
  [0xa1b23c4d, big],
  [0xd4c3b2a1, little],
  [0x4d3cb2a1, little],
]);
/** The file signatures in hexadecimal. */
export const captureSignatures: readonly string[] = [...signatures.keys()].map((signature) =>
  signature.toString(16).padStart(8, "0"),
);
const bigByteOrderMark = 0x1a2b3c4d;
/** The tags of the family `block`. */
const neededBlocks: readonly number[] = [0x0a0d0d0a, 1, 2, 3, 6];
/** Wireshark gives these blocks numbers like packets: entries of a journal, custom blocks, and events of Sysdig. */
const numberedBlocks: readonly number[] = [9, 0xbad, 0x4000_0bad, 0x204, 0x216, 0x221];

const pcapHeaderBytes = 24;
const pcapRecordBytes = 16;
const blockHeadBytes = 8;
const blockEndBytes = 4;
const blockBytesMin = 12;
const nsPerSecond = 1_000_000_000n;
