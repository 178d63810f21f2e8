import { NAMED_AFTER_CPU_MS } from "../../protocol/member/stuck-calls.ts";

/** The positions in the shared memory that describe the running query. */
export const QUERY_SLOT = {
  /** Another number for each run; 0 between runs. The thread negates it before it notes the query. */
  run: 0,
  author: 1,
  byteLength: 2,
} as const;

export const WRITE_TIMEOUT_MS = 1_000;
/** The note must be stored before the other members elect a new leader. */
const SLOW_AFTER_MS = 200;

/** The part of the watching thread's program that notes a query that lasts, and writes all notes about queries. */
export const NOTING_SOURCE: string = `
const { querySlots, heapLimitBytes } = workerData;
const authors = new Map();
let queryBytes;
let query = { run: 0 };

const noting = {
  queryBytes({ bytes }) {
    queryBytes = bytes;
  },
  templates({ author, templates }) {
    if (templates !== undefined) return authors.set(author, Object.assign(authors.get(author) ?? {}, templates));
    authors.get(author)?.connection?.destroy();
    authors.delete(author);
  },
  async stuck({ author, isOver }) {
    noteQuery("stuck");
    await authors.get(author)?.written;
    Atomics.store(isOver, 0, 1);
  },
  async write({ author, write, isOver }) {
    if (authors.has(author)) await enqueue(authors.get(author), write);
    Atomics.store(isOver, 0, 1);
    Atomics.notify(isOver, 0);
  },
};

function watchQuery() {
  const run = Math.abs(Atomics.load(querySlots, ${QUERY_SLOT.run}));
  if (run !== query.run) query = { run, awakeMs: 0, silentMs: 0 };
  if (run === 0) return;
  query.awakeMs += TICK_MS;
  query.silentMs += TICK_MS;
  const bytes = residentBytes();
  query.firstBytes ??= bytes;
  // Native code does not let the inspector in, so the main thread cannot name the call.
  const fillsHeap = query.silentMs > 2 * TICK_MS && bytes - query.firstBytes > heapLimitBytes / 4;
  if (fillsHeap || query.silentMs >= ${NAMED_AFTER_CPU_MS}) noteQuery("stuck");
  else if (query.awakeMs >= ${SLOW_AFTER_MS}) noteQuery("slow");
}

function residentBytes() {
  try {
    return process.memoryUsage.rss();
  } catch {
    // The process may be out of file descriptors.
    return undefined;
  }
}

function noteQuery(kind) {
  const { run } = query;
  const author = authors.get(querySlots[${QUERY_SLOT.author}]);
  if (run === 0 || author === undefined || query.kind === kind || query.kind === "stuck") return;
  const payload = queryBytes.slice(0, querySlots[${QUERY_SLOT.byteLength}]);
  // Either the query has ended, or the main thread will see that it must withdraw the note.
  if (Math.abs(Atomics.compareExchange(querySlots, ${QUERY_SLOT.run}, run, -run)) !== run) return;
  query.kind = kind;
  const digest = require("node:crypto").createHash("sha256").update(payload).digest();
  const bytes = Buffer.from(author[kind].bytes);
  digest.copy(bytes, bytes.indexOf(author.placeholder), 0, author.placeholder.length);
  void enqueue(author, { ...author[kind], bytes });
}

// Each note replaces the last one, so only the newest is written. The main thread notices a failed write when it reads.
function enqueue(author, write) {
  author.newest = write;
  const writeNewest = () => {
    const { newest } = author;
    author.newest = undefined;
    return newest && (newest.type === "file" ? writeFile(newest) : sendRequest(author, newest));
  };
  author.written = Promise.resolve(author.written).then(writeNewest).catch(() => {});
  return author.written;
}

function writeFile({ path, draft, bytes }) {
  const { renameSync, rmSync, writeFileSync } = require("node:fs");
  try {
    if (bytes !== undefined) writeFileSync(draft, bytes);
  } finally {
    // A full disk must not keep a note that was withdrawn.
    rmSync(path, { force: true });
  }
  if (bytes !== undefined) renameSync(draft, path);
}

function sendRequest(author, { endpoint, tls, headers, bytes }) {
  if (author.endpoint !== endpoint || author.connection.closed || author.connection.destroyed) {
    author.connection?.destroy();
    const opened = require("node:http2").connect(endpoint, tls).on("error", () => {});
    // An idle connection may die unnoticed, and then lose the one note that matters.
    opened.setTimeout(${WRITE_TIMEOUT_MS}, () => opened.destroy());
    Object.assign(author, { endpoint, connection: opened });
  }
  return new Promise((resolve, reject) => {
    author.connection.request(headers).on("error", reject).on("close", resolve).resume().end(bytes);
  });
}
`;
