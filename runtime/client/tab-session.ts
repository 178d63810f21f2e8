import { InvalidArgumentError, isSessionError, RequestError } from "../protocol/shared/errors.ts";
import { inNextTurn } from "../shared/shell/next-turn.ts";
import type { CheckedConnectOptions, ConnectOptions } from "./options.ts";
import { type OpenClient, sessionKeepers } from "./session-keeper.ts";
import { decodeSessionToken } from "./session-token.ts";
import { onAbort } from "./signals.ts";

/** The options with which a client continues the session that its tab had before. */
export type TabSession = Required<Pick<ConnectOptions, "session" | "saveSession">>;

/**
 * Lets a web page keep its session when it connects again or is loaded again.
 * You may call it once, or before each `connect`. Each tab has
 * a session of its own, and so has a copy of a tab. After `close()`, and for another user, a new session begins.
 *
 * The session belongs to the client that connected last; an earlier client ends. A page that needs several clients at a
 * time gives each a `name`.
 *
 * Rejects with `InvalidArgumentError` outside a page with Web Locks, and with the browser's error if the page may not store
 * data.
 *
 * @example
 * ```ts
 * const client = await connect({ ...(await tabSession()), members, codec: clientCodec(), renewSession: true });
 * ```
 */
export async function tabSession(name = "hawser"): Promise<TabSession> {
  if (page.sessionStorage === undefined) {
    throw new InvalidArgumentError("tabSession needs a web page: elsewhere, use session and saveSession of connect");
  }
  if (page.navigator?.locks === undefined) {
    throw new InvalidArgumentError("tabSession needs Web Locks: load the page over https, or from localhost");
  }
  const opening = tabs.get(name) ?? Tab.open(name);
  tabs.set(name, opening);
  const tab = await opening.catch((error) => {
    tabs.delete(name);
    throw error;
  });
  await tab.load();
  const session = tab.token?.slice();
  const saveSession = (token: Uint8Array): Promise<void> => tab.save(token);
  // A caller that has removed the token from these options wants a new session.
  sessionKeepers.set(saveSession, (options, open) =>
    tab.connect(options, open, session !== undefined && options.resumed === undefined),
  );
  return { session, saveSession };
}

const tabs = new Map<string, Promise<Tab>>();

/**
 * The session of this page under one name.
 *
 * Browsers copy the `sessionStorage` of a tab, and restore old states of it. So `sessionStorage` holds only an id. The token
 * is in a database that all tabs share, so that it is always the newest one. A lock that ends with the page tells whether
 * another tab has the session.
 */
class Tab {
  readonly #name: string;
  readonly #id: string;
  #isLoaded = false;
  #token: Uint8Array | undefined;
  /** The newest call of `connect`. */
  #newest: { readonly ended: Promise<unknown>; readonly abort: AbortController } | undefined;

  static async open(name: string): Promise<Tab> {
    const before = page.sessionStorage.getItem(name);
    if (before !== null && (await hold(`${name} ${before}`))) return new Tab(name, before);
    const id = page.crypto.randomUUID();
    await hold(`${name} ${id}`);
    page.sessionStorage.setItem(name, id);
    return new Tab(name, id);
  }

  constructor(name: string, id: string) {
    this.#name = name;
    this.#id = id;
  }

  get #key(): string {
    return `${this.#name} ${this.#id}`;
  }

  /** The newest token. There is none once the id has left `sessionStorage`, which many pages clear at a logout. */
  get token(): Uint8Array | undefined {
    return page.sessionStorage.getItem(this.#name) === null ? undefined : this.#token;
  }

  /** Reads the token of the page before this one. Only this page changes it afterwards. */
  async load(): Promise<void> {
    if (this.#isLoaded) return;
    const saved = await inDatabase("readonly", (sessions) => sessions.get(this.#key));
    if (!this.#isLoaded) this.#token = saved?.token;
    this.#isLoaded = true;
  }

  async save(token: Uint8Array): Promise<void> {
    this.#token = token;
    await inDatabase("readwrite", (sessions) => {
      dropOld(sessions);
      return sessions.put({ token, savedAt: Date.now() }, this.#key);
    });
    if (this.#token === token) page.sessionStorage.setItem(this.#name, this.#id);
  }

  /**
   * Connects after the call before this one, so that both get one session and the newer client keeps it. React's strict
   * mode makes two such calls at once. A call that takes long is aborted instead.
   */
  async connect<Client>(options: CheckedConnectOptions, open: OpenClient<Client>, isNew: boolean): Promise<Client> {
    const { signal } = options;
    signal?.throwIfAborted();
    const abort = new AbortController();
    const release = signal && onAbort(signal, () => abort.abort(signal.reason));
    const former = this.#newest;
    const reason = new RequestError("ERR_CLOSED", "not-applied", "a later connect has taken the tab's session");
    const timer = setTimeout(() => former?.abort.abort(reason), TURN_TIMEOUT_MS);
    const connecting = (async () => {
      // In this turn the former caller can close the client that it no longer wants.
      await former?.ended.then(() => new Promise<void>((resolve) => inNextTurn(resolve)));
      clearTimeout(timer);
      return this.#continue({ ...options, signal: abort.signal }, open, isNew);
    })();
    this.#newest = { ended: Promise.allSettled([connecting]).then(() => release?.()), abort };
    return connecting;
  }

  async #continue<Client>(options: CheckedConnectOptions, open: OpenClient<Client>, isNew: boolean): Promise<Client> {
    const token = isNew ? undefined : this.token;
    try {
      return await this.#open(options, open, token);
    } catch (error) {
      if (token === undefined || !isSessionError(error)) throw error;
      // Only a caller that has offered a token expects to hear that its session has expired.
      const isUnasked = options.resumed === undefined || this.token === undefined;
      const isOfAnotherUser = error.code === "ERR_UNAUTHORIZED";
      if (!isOfAnotherUser && !(error.code === "ERR_SESSION_EXPIRED" && isUnasked)) throw error;
      return await this.#open(options, open, undefined);
    }
  }

  #open<Client>(
    options: CheckedConnectOptions,
    open: OpenClient<Client>,
    token: Uint8Array | undefined,
  ): Promise<Client> {
    let own = token;
    return open({
      ...options,
      resumed: token && decodeSessionToken(token, options.protocolVersionMax),
      saveSession: (next) => {
        own = next;
        return this.save(next);
      },
      closing: () => {
        if (this.#token !== own) return;
        this.#token = undefined;
        // Unlike a write to the database, this completes before the page can reload.
        page.sessionStorage.removeItem(this.#name);
      },
    });
  }
}

/** Holds a lock until the page ends. Waits a moment for it: the page that is loaded again may still be ending. */
function hold(lock: string): Promise<boolean> {
  return new Promise((resolve) => {
    const untilThePageEnds = () => new Promise<never>(() => resolve(true));
    const signal = AbortSignal.timeout(LOCK_TIMEOUT_MS);
    page.navigator?.locks?.request(lock, { signal }, untilThePageEnds).catch(() => resolve(false));
  });
}

/**
 * Resolves when the data would survive a crash of the browser. With an old token, new commands would get the results of
 * earlier ones.
 */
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
/** How long a call of `connect` waits for the one before it. */
const TURN_TIMEOUT_MS = 3_000;

/** What this file uses of a page. The types of browsers would hide bugs in code that also runs in Node. */
interface Page {
  readonly navigator?: { readonly locks?: Locks };
  readonly sessionStorage: {
    getItem(name: string): string | null;
    setItem(name: string, value: string): void;
    removeItem(name: string): void;
  };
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
