import type { ClientCodec } from "../../client/codec.ts";
import { type CallOptions, checkSubmitOptions, type SubmitOptions, type WatchOptions } from "../../client/options.ts";
import { methodsOf, type ServiceCalls } from "../../client/service-client.ts";
import { onAbort } from "../../client/signals.ts";
import { RequestError } from "../../protocol/shared/errors.ts";
import type { Session } from "./test-session.ts";

/** Gives a session of a test the methods of a generated client. */
export function testClient(session: Session, calls: ServiceCalls<ClientCodec>): object {
  const verbs = {
    async submit(command: unknown, options: SubmitOptions = {}) {
      checkSubmitOptions(options);
      const { idempotencyKey, signal, onCommitted } = options;
      if (onCommitted !== undefined) needsServer("onCommitted")();
      checkSignal(signal);
      return session.submit(command, { idempotencyKey });
    },
    async query(query: unknown, { signal }: CallOptions = {}) {
      checkSignal(signal);
      return session.query(query);
    },
    watch: (query: unknown, { signal }: WatchOptions = {}) => ({
      [Symbol.asyncIterator]: () => answers(session, query, signal),
    }),
    subscribe: needsServer("subscribe"),
  };
  const methods = methodsOf(verbs, { ...calls, subscribePages: needsServer("pages") });
  return Object.defineProperty({ ...methods, $close: needsServer("$close") }, "$client", {
    get: needsServer("$client"),
  });
}

async function* answers(session: Session, query: unknown, signal: AbortSignal | undefined): AsyncGenerator<unknown> {
  const watch = await session.watch(query);
  let release: (() => void) | undefined;
  const aborted = new Promise<void>((resolve) => {
    release = signal && onAbort(signal, resolve);
  });
  try {
    let seenCount = 0;
    for (;;) {
      checkSignal(signal);
      if (watch.answers.length === seenCount) {
        await Promise.race([session.nextEntry(), aborted]);
      } else {
        seenCount = watch.answers.length;
        yield watch.latest;
      }
    }
  } finally {
    release?.();
    watch.close();
  }
}

function checkSignal(signal: AbortSignal | undefined): void {
  if (signal?.aborted)
    throw new RequestError("ERR_ABORTED", "not-applied", "the call was aborted", { cause: signal.reason });
}

function needsServer(name: string): () => never {
  return () => {
    throw new RequestError("ERR_UNSUPPORTED", "not-applied", `${name} needs a connection: test it with startService`);
  };
}
