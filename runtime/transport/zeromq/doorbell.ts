import { closeSync, existsSync, openSync, readlinkSync, readSync, writeSync } from "node:fs";

/**
 * The event descriptor by which libzmq tells the `zeromq` package that a draft socket has news.
 *
 * libzmq rings this bell and expects the waiting code to silence it. The package watches the descriptor but never reads
 * it, so after the first ring a waiting socket would keep the event loop busy for ever. A waiting socket must therefore
 * first silence the bell, then check for a frame, and ring again if there is one. In this order no news can be missed.
 */
export class Doorbell {
  readonly #descriptor: number;
  readonly #one: Uint8Array = new Uint8Array(new BigUint64Array([1n]).buffer);
  readonly #count: Uint8Array = new Uint8Array(8);

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Wakes the event loop until the bell is silenced. */
  ring(): void {
    writeSync(this.#descriptor, this.#one);
  }

  /**
   * Silences the bell. It rings first, because reading a silent bell throws, and an exception costs ten times as much
   * as a write.
   */
  silence(): void {
    this.ring();
    try {
      readSync(this.#descriptor, this.#count);
    } catch (error) {
      // Another reader of the descriptor has silenced the bell since the ring.
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    }
  }
}

/**
 * Opens one socket with `make` and finds its doorbell, which is the only descriptor that a socket opens. The doorbell
 * is `undefined` on systems other than Linux, which do not show the type of a descriptor. Do not use the bell after the
 * socket is closed, because its number is used again.
 *
 * The system always assigns the lowest free number. Suppose that 20 and 23 are the lowest free numbers. If only `make`
 * opens a descriptor, 20 is then the bell and 23 is the lowest free number. If another thread opens or closes a
 * descriptor at the same moment, this check fails. The new socket is then passed to `discard`, and another one
 * is opened.
 *
 * libzmq's reaper thread opens an event descriptor for each closed CLIENT or SERVER, which could pass this check in the
 * bell's place. So the reaper must have taken all such sockets before this call, and `discard` must not close at once.
 */
export function withDoorbell<T>(
  make: () => T,
  discard: (unused: T) => void,
): { readonly made: T; readonly doorbell: Doorbell | undefined } {
  if (!existsSync(directory)) return { made: make(), doorbell: undefined };
  for (let attempt = 1; ; attempt += 1) {
    const [lowest = -1, next] = freeDescriptors(2);
    const made = make();
    const isBell = freeDescriptors(1)[0] === next && isEventDescriptor(lowest);
    if (isBell || attempt === attemptsMax) return { made, doorbell: isBell ? new Doorbell(lowest) : undefined };
    discard(made);
  }
}

/** Number of attempts. In a process that accepts thousands of connections a second, about every third attempt fails. */
const attemptsMax = 20;

/** The directory in which Linux shows the open descriptors of this process. */
const directory = "/proc/self/fd";

/** The lowest free descriptors, in order. */
function freeDescriptors(count: number): readonly number[] {
  const descriptors = Array.from({ length: count }, () => openSync(directory, "r"));
  for (const descriptor of descriptors) closeSync(descriptor);
  return descriptors;
}

function isEventDescriptor(descriptor: number): boolean {
  try {
    return readlinkSync(`${directory}/${descriptor}`) === "anon_inode:[eventfd]";
  } catch {
    // No descriptor with this number is open.
    return false;
  }
}
