import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { ConnectOptions } from "./options.ts";

/** The options with which a client continues the session that its tab had before. */
export type TabSession = Required<Pick<ConnectOptions, "session" | "saveSession">>;

/**
 * Lets a web page keep its session when it is loaded again: `connect({ ...(await tabSession()), members, transport })`.
 * Each tab has a session of its own, and so has a copy of a tab. A page with several clients gives each a `name`.
 *
 * Browsers copy the `sessionStorage` of a tab, and restore old states of it. So it holds only the name of the session. The
 * token is in a database that all tabs share, so that it is always the newest one. A lock that ends with the page tells
 * whether another tab has the session.
 *
 * Rejects with `InvalidArgumentError` if the page has no Web Locks, and with the browser's error if it may not store data.
 */
export async function tabSession(name = "hawser"): Promise<TabSession> {
  const { navigator, sessionStorage, crypto } = page;
  if (navigator?.locks === undefined) {
    throw new InvalidArgumentError("tabSession needs Web Locks: load the page over https, or from localhost");
  }
  const before = sessionStorage.getItem(name);
  const isFree = before !== null && (await hold(`${name} ${before}`));
  const key = `${name} ${isFree ? before : crypto.randomUUID()}`;
  if (!isFree) {
    await hold(key);
    sessionStorage.setItem(name, key.slice(name.length + 1));
  }
  const saved = isFree ? await inDatabase("readonly", (sessions) => sessions.get(key)) : undefined;
  return {
    session: saved?.token,
    saveSession: async (token) => {
      await inDatabase("readwrite", (sessions) => {
        dropOld(sessions);
        return sessions.put({ token, savedAt: Date.now() }, key);
      });
    },
  };
}

/** Holds a lock until the page ends. Waits a moment for it: the page that is loaded again may still be ending. */
function hold(lock: string): Promise<boolean> {
  return new Promise((resolve) => {
    const untilThePageEnds = () => new Promise<never>(() => resolve(true));
    const signal = AbortSignal.timeout(LOCK_TIMEOUT_MS);
    page.navigator?.locks?.request(lock, { signal }, untilThePageEnds).catch(() => resolve(false));
  });
}

/** Resolves when the data would survive a crash of the browser. An old token would lead to results of earlier commands. */
function inDatabase<Result>(
  mode: "readonly" | "readwrite",
  use: (sessions: Store) => Request<Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const opening = page.indexedDB.open("hawser", 1);
    opening.onupgradeneeded = () => void opening.result.createObjectStore("sessions");
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const database = opening.result;
      const transaction = database.transaction("sessions", mode, { durability: "strict" });
      const request = use(transaction.objectStore("sessions"));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
      database.close(); // This takes effect after the transaction.
    };
  });
}

function dropOld(sessions: Store): void {
  const request = sessions.openCursor();
  request.onsuccess = () => {
    const cursor = request.result;
    if (cursor === null) return;
    if (cursor.value.savedAt < Date.now() - KEPT_MS) cursor.delete();
    cursor.continue();
  };
}

/** Longer than a page waits for its session after a long time without commands. */
const KEPT_MS = 30 * 24 * 60 * 60 * 1_000;
const LOCK_TIMEOUT_MS = 1_000;

/** What this file uses of a page. The types of browsers would hide mistakes in code that also runs in Node. */
interface Page {
  readonly navigator?: { readonly locks?: Locks };
  readonly sessionStorage: { getItem(name: string): string | null; setItem(name: string, value: string): void };
  readonly crypto: { randomUUID(): string };
  readonly indexedDB: { open(name: string, version: number): Request<Database> & { onupgradeneeded: () => void } };
}

interface Locks {
  request(name: string, options: { readonly signal: AbortSignal }, held: () => Promise<never>): Promise<never>;
}

interface Request<Result> {
  readonly result: Result;
  readonly error: unknown;
  onsuccess: () => void;
  onerror: () => void;
}

interface Database {
  createObjectStore(name: string): unknown;
  transaction(name: string, mode: string, options: { readonly durability: "strict" }): Transaction;
  close(): void;
}

interface Transaction {
  readonly error: unknown;
  oncomplete: () => void;
  onabort: () => void;
  objectStore(name: string): Store;
}

interface Store {
  get(key: string): Request<Saved | undefined>;
  put(saved: Saved, key: string): Request<unknown>;
  openCursor(): Request<Cursor | null>;
}

interface Cursor {
  readonly value: Saved;
  delete(): unknown;
  continue(): void;
}

interface Saved {
  readonly token: Uint8Array;
  readonly savedAt: number;
}

const page = globalThis as unknown as Page;
