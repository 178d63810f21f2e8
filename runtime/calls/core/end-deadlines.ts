import { PeerError } from "./peer-error.ts";

/** What a deadline does to a server's connection. `ServerCore` has a method for each. */
export type EndAction = "close" | "cut" | "reset";

/** The times at which a server stops waiting for a connection. Each is infinite until something sets it. */
export class EndDeadlines {
  /** When the program's time for a stop is over. */
  stop: number = Number.POSITIVE_INFINITY;
  /** When the calls' time is over. */
  calls: number = Number.POSITIVE_INFINITY;
  /** When an ending connection has been without progress for too long. */
  progress: number = Number.POSITIVE_INFINITY;
  /** When the peer has not read for too long. */
  reading: number = Number.POSITIVE_INFINITY;
  /** When a peer that was turned away has had the time for its last answers. */
  linger: number = Number.POSITIVE_INFINITY;

  get next(): number {
    return Math.min(this.stop, this.calls, this.progress, this.reading, this.linger);
  }

  due(now: number): EndAction | undefined {
    if (now >= this.stop) return "close";
    if (now >= Math.min(this.calls, this.progress, this.reading)) return "cut";
    return now >= this.linger ? "reset" : undefined;
  }

  /** What to report if the deadline meets unfinished work. */
  problem(now: number, stallTimeoutMs: number): PeerError {
    const problem =
      now >= this.reading
        ? `the peer has not read its answers for ${stallTimeoutMs} ms (stallTimeoutMs)`
        : "the connection was ending, and its last requests were not finished in time";
    return new PeerError("ERR_PEER_STALLED", problem);
  }

  /** Nothing is sent any more. The handlers may still run. */
  linkReleased(): void {
    this.progress = Number.POSITIVE_INFINITY;
    this.reading = Number.POSITIVE_INFINITY;
    this.linger = Number.POSITIVE_INFINITY;
  }
}
