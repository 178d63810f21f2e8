/** The running query, in memory that the main thread shares with the watching one. A query has several calls. */
export class SharedQuery {
  readonly memory: SharedArrayBuffer;
  /** Holds a copy of the query. That is cheaper than a digest, which only a query that lasts needs. */
  bytes: Uint8Array = new Uint8Array(0);
  readonly #cells: Int32Array;
  readonly #onNewBytes: (bytes: Uint8Array) => void;
  #number = 0;

  /** `onNewBytes` must pass the memory for a longer query to the watching thread. */
  constructor(
    onNewBytes: (bytes: Uint8Array) => void,
    memory: SharedArrayBuffer = new SharedArrayBuffer(4 * CELL_COUNT),
  ) {
    this.#onNewBytes = onNewBytes;
    this.memory = memory;
    this.#cells = new Int32Array(memory);
  }

  // ---------------------------------------------------------------- for the main thread

  begin(member: number, query: Uint8Array): void {
    if (query.length > this.bytes.length) {
      this.bytes = new Uint8Array(new SharedArrayBuffer(2 * query.length));
      this.#onNewBytes(this.bytes);
    }
    this.bytes.set(query);
    this.#cells[BYTE_LENGTH] = query.length;
    this.#cells[MEMBER] = member;
    this.#number = (this.#number % NUMBER_MAX) + 1;
    Atomics.store(this.#cells, QUERY, this.#number);
  }

  /** Returns whether the watching thread has taken the query. */
  end(): boolean {
    return Atomics.exchange(this.#cells, QUERY, 0) < 0;
  }

  // ---------------------------------------------------------------- for the watching thread

  /** The number of the running query, or 0. */
  get running(): number {
    return Math.abs(Atomics.load(this.#cells, QUERY));
  }

  /** Returns `undefined` if the query has ended. Otherwise the main thread will see that it must withdraw a note. */
  take(number: number): { readonly member: number; readonly query: Uint8Array } | undefined {
    const member = this.#cells[MEMBER] as number;
    const query = this.bytes.slice(0, this.#cells[BYTE_LENGTH]);
    // The bytes were copied first. They belong to this query only if it still runs afterwards.
    const isRunning = Math.abs(Atomics.compareExchange(this.#cells, QUERY, number, -number)) === number;
    return isRunning ? { member, query } : undefined;
  }
}

/** This cell has 0 between queries, then the query's number, and its negative once the query was taken. */
const QUERY = 0;
const MEMBER = 1;
const BYTE_LENGTH = 2;
const CELL_COUNT = 3;

const NUMBER_MAX = 2 ** 30;
