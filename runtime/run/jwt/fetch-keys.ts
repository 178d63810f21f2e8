import { ByteQueue } from "../../wire/stream/byte-queue.ts";
import { limits } from "../limits.ts";
import { parseSigningKeys, type SigningKey } from "./signing-keys.ts";

/**
 * Fetches keys through the proxy of `HTTPS_PROXY`, unless `NO_PROXY` names the host. A plain URL never uses a proxy, which could
 * replace the keys. Rejects with an error whose message is for the log.
 */
export async function fetchKeys(url: URL, stopped: AbortSignal): Promise<readonly SigningKey[]> {
  // undici makes itself the dispatcher of the program's `fetch` unless Node has already set one. This line makes Node set
  // its own.
  new Headers();
  const undici = await import("undici");
  const dispatcher = new undici.EnvHttpProxyAgent({ httpProxy: "" });
  const signal = AbortSignal.any([stopped, AbortSignal.timeout(limits.jwtKeysTimeoutMs)]);
  try {
    // A redirect could lead away from TLS.
    const { status, body } = await undici.fetch(url, { dispatcher, signal, redirect: "manual" });
    if (status !== 200 || body === null) throw new Error(`the answer has the status ${status}`);
    const bytes = new ByteQueue();
    for await (const chunk of body) {
      bytes.collect(chunk);
      if (bytes.length > limits.jwtKeysBytesMax)
        throw new Error(`the answer has more than ${limits.jwtKeysBytesMax} bytes`);
    }
    return parseSigningKeys(bytes.view(), "the answer");
  } catch (error) {
    throw new Error(
      signal.aborted ? `there was no answer within ${limits.jwtKeysTimeoutMs} ms` : reasonOf(error as Error),
    );
  } finally {
    dispatcher.destroy().catch(() => {});
  }
}

/**
 * Returns the reason for a failed `fetch`, which has the same message for every network failure and puts the reason in
 * `cause`.
 */
function reasonOf(error: NodeJS.ErrnoException): string {
  return error.cause instanceof Error ? reasonOf(error.cause) : error.message || String(error.code);
}
