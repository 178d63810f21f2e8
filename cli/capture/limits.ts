import { type SearchLimits, searchLimits } from "../../runtime/wire/stream/limits.ts";

/** The bounds that keep the memory for reading a capture independent of its size. */
export interface CaptureLimits extends SearchLimits {
  /** Bytes of one packet in a file. Linux joins segments up to 512 KiB, so a larger number shows damage. */
  readonly packetBytesMax: number;
  /** Interfaces in one section of a pcapng file. Hosts with many containers have some hundreds. */
  readonly interfacesMax: number;
  /** Headers before TCP or UDP in one packet. A tunnel within a tunnel has fewer than ten. */
  readonly layersMax: number;
  /** Packets that are read ahead, to find a segment that the capture has out of order. */
  readonly packetsAhead: number;
  /** Bytes of one direction that wait for a missing segment. It is above the largest usual window of TCP. */
  readonly waitingBytesMax: number;
  /** Segments of one direction that wait for a missing one. Each costs memory, however short it is. */
  readonly waitingSegmentsMax: number;
  /**
   * Open connections. Beyond this limit the least active are forgotten. If they continue, they count as opened before
   * the capture.
   */
  readonly connectionsMax: number;
  /** Closed connections that are remembered, so that their repeated segments do not count as new ones. */
  readonly closedConnectionsMax: number;
  /** Bytes of unfinished frames and waiting segments, in all connections but the one that is being read. */
  readonly heldBytesMax: number;
  /** Packets of IP that wait for fragments. Each has at most 64 KiB. */
  readonly fragmentedPacketsMax: number;
  /** How long fragments wait for the others, in the time of the capture. Linux waits as long. */
  readonly fragmentsWaitMs: number;
  /** Segments that are remembered among the bytes that are not yet frames, for their packets and their starts. */
  readonly boundariesMax: number;
  /**
   * How many bytes are searched at every offset in a direction that has shown no frame. The search is slow, and the data
   * may be another protocol.
   */
  readonly foreignBytesMax: number;
  /** How often the bytes of a pipe are decided without waiting for more. A message waits at most twice as long. */
  readonly idleMs: number;
}

export const captureLimits: CaptureLimits = {
  ...searchLimits,
  packetBytesMax: 16 * 2 ** 20,
  interfacesMax: 65_536,
  layersMax: 32,
  packetsAhead: 256,
  waitingBytesMax: 32 * 2 ** 20,
  waitingSegmentsMax: 65_536,
  connectionsMax: 32_768,
  closedConnectionsMax: 4096,
  heldBytesMax: 256 * 2 ** 20,
  fragmentedPacketsMax: 1024,
  fragmentsWaitMs: 30_000,
  boundariesMax: 4096,
  foreignBytesMax: 2 ** 20,
  idleMs: 200,
};
