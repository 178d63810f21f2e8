import { ByteQueue } from "../../wire/stream/byte-queue.ts";
import { limits } from "../limits.ts";
import { parseSigningKeys, type SigningKey } from "./signing-keys.ts";

/** The keys at a URL. */
export interface FetchedKeys {
  readonly keys: readonly SigningKey[];
  /** Why the keys were fetched directly although `HTTPS_PROXY` is set. */
  readonly proxyProblem?: string;
}

/**
 * Fetches keys through the proxy of `HTTPS_PROXY`, unless `NO_PROXY` names the host. Many machines have that variable for other
 * programs, with a proxy that does not lead to the provider. So if the proxy fails or is slow, the provider is asked directly too.
 * A plain URL never uses a proxy, which could replace the keys. Rejects with an error whose message is for the log.
 */
export async function fetchKeys(url: URL, stopped: AbortSignal): Promise<FetchedKeys> {
  const proxy = url.protocol === "https:" ? process.env["https_proxy"] || process.env["HTTPS_PROXY"] : undefined;
  if (!proxy) return { keys: await download((init) => fetch(url, init), stopped) };
  stopped.throwIfAborted();
  const settled = new AbortController();
  const settle = () => settled.abort();
  stopped.addEventListener("abort", settle);
  let proxyProblem = `there was no answer within ${limits.jwtProxyHeadStartMs} ms`;
  let timer: NodeJS.Timeout | undefined;
  try {
    let askDirectly = () => {};
    const directly = new Promise<void>((resolve) => {
      askDirectly = resolve;
    }).then(() => download((init) => fetch(url, init), settled.signal));
    const proxied = throughProxy(url, proxy, settled.signal, () => {
      timer = setTimeout(askDirectly, limits.jwtProxyHeadStartMs);
    });
    proxied.catch((error: Error) => {
      proxyProblem = error.message;
      askDirectly();
    });
    return await Promise.any([proxied.then((keys) => ({ keys })), directly.then((keys) => ({ keys, proxyProblem }))]);
  } catch (error) {
    const [first, second] = (error as AggregateError).errors.map(({ message }: Error) => message);
    throw new Error(`with HTTPS_PROXY: ${first}; directly: ${second}`);
  } finally {
    clearTimeout(timer);
    stopped.removeEventListener("abort", settle);
    settle();
  }
}

/** Calls `begins` when the library is loaded, which takes a while on a busy machine. */
async function throughProxy(
  url: URL,
  proxy: string,
  stopped: AbortSignal,
  begins: () => void,
): Promise<readonly SigningKey[]> {
  // undici makes itself the dispatcher of the program's `fetch` unless Node has already set one. This line makes Node set
  // its own.
  new Headers();
  const undici = await import("undici");
  const httpsProxy = proxy.includes("://") ? proxy : `http://${proxy}`;
  const dispatcher = new undici.EnvHttpProxyAgent({ httpProxy: "", httpsProxy });
  begins();
  try {
    return await download((init) => undici.fetch(url, { ...init, dispatcher }), stopped);
  } finally {
    dispatcher.destroy().catch(() => {});
  }
}

type Ask = (init: {
  readonly signal: AbortSignal;
  readonly redirect: "manual";
}) => Promise<{ readonly status: number; readonly body: AsyncIterable<Uint8Array> | null }>;

async function download(ask: Ask, stopped: AbortSignal): Promise<readonly SigningKey[]> {
  stopped.throwIfAborted();
  const ended = new AbortController();
  const end = () => ended.abort(new Error(`there was no answer within ${limits.jwtKeysTimeoutMs} ms`));
  const timer = setTimeout(end, limits.jwtKeysTimeoutMs);
  stopped.addEventListener("abort", end);
  try {
    // A redirect could lead away from TLS.
    const { status, body } = await ask({ signal: ended.signal, redirect: "manual" });
    if (status !== 200 || body === null) throw new Error(`the answer has the status ${status}`);
    const bytes = new ByteQueue();
    for await (const chunk of body) {
      bytes.collect(chunk);
      if (bytes.length > limits.jwtKeysBytesMax)
        throw new Error(`the answer has more than ${limits.jwtKeysBytesMax} bytes`);
    }
    return parseSigningKeys(bytes.view(), "the answer");
  } catch (error) {
    throw new Error(reasonOf(error as Error));
  } finally {
    clearTimeout(timer);
    stopped.removeEventListener("abort", end);
    // Frees the connection if the body was not read.
    end();
  }
}

/**
 * Returns the reason for a failed `fetch`, which has the same message for every network failure and puts the reason in
 * `cause`.
 */
function reasonOf(error: NodeJS.ErrnoException): string {
  return error.cause instanceof Error ? reasonOf(error.cause) : error.message || String(error.code);
}
