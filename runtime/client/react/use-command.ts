import { useMemo, useSyncExternalStore } from "react";
import type { Client } from "../client.ts";
import type { AnswerOf, ClientCodec, CommandOf, ResultOf } from "../codec.ts";
import type { SubmitOptions } from "../options.ts";
import type { Connection } from "./connection.ts";
import { withFirstClient } from "./first-client.ts";
import type { Hooks } from "./hooks.ts";
import { partsOf } from "./use-shared.ts";

/** The outcome of a command. A `refusal` is an answer that the schema lists under `refuses`. */
export type CommandOutcome<Result, Refusal> =
  | { readonly result: Result; readonly refusal: undefined; readonly error: undefined }
  | ([Refusal] extends [never]
      ? never
      : { readonly result: undefined; readonly refusal: Refusal; readonly error: undefined })
  | { readonly result: undefined; readonly refusal: undefined; readonly error: Error };

/** What `useCommand` returns. The outcome is that of the command that was sent last, once that has ended. */
export interface CommandState<Args, Result, Refusal> {
  readonly result: Result | undefined;
  readonly refusal: Refusal | undefined;
  /** Its `outcome` says whether the command may have been applied. */
  readonly error: Error | undefined;
  /** Sends the command, and resolves when the watches show it. It never rejects, and stays the same function. */
  readonly send: (args: Args, options?: SubmitOptions) => Promise<CommandOutcome<Result, Refusal>>;
  /** Whether any sent command is still pending. */
  readonly isPending: boolean;
  /**
   * The commands that the watches do not show yet, oldest first. Each is removed in the render that shows its effect.
   */
  readonly optimistic: readonly Args[];
}

/** The names of each command's refusals. */
export type Refusals = Readonly<Record<string, readonly string[]>>;

/** Sends the command of this name, and renders again when one begins or ends. Throws `InvalidArgumentError` outside `ClientProvider`. */
export type UseCommand<Codec extends ClientCodec, Names extends Refusals> = <
  Type extends (CommandOf<Codec> & { readonly type: string })["type"],
>(
  type: Type,
) => CommandState<
  Omit<Extract<CommandOf<Codec>, { readonly type: Type }>, "type">,
  Exclude<AnswerOf<Codec["result"], Type, ResultOf<Codec>>, RefusalOf<Names, Type>>,
  Extract<AnswerOf<Codec["result"], Type, ResultOf<Codec>>, RefusalOf<Names, Type>>
>;

export type RefusalOf<Names extends Refusals, Type> = Type extends keyof Names
  ? { readonly type: Names[Type][number] }
  : never;

/**
 * Makes the hook for commands. The generated `react.ts` exports it as `useCommand`.
 *
 * @example
 * ```ts
 * import { commandHook, createHooks } from "hawser/react";
 * import { clientCodec } from "./generated/codec.ts";
 *
 * export const useCommand = commandHook(createHooks({ codec: clientCodec() }), { Reserve: ["TooFew"] });
 * ```
 */
export function commandHook<Codec extends ClientCodec, const Names extends Refusals>(
  hooks: Hooks<Codec>,
  refusals: Names,
): UseCommand<Codec, Names> {
  const { useProvided } = partsOf(hooks);
  return function useCommand(type) {
    const connection = useProvided("useCommand");
    // A change of user creates a new store, so the new user sees no result of the previous one.
    const store = useMemo(() => new CommandStore(connection, type, refusals[type] ?? []), [connection, type]);
    const state = () => store.state as never;
    return useSyncExternalStore(store.subscribe, state, state);
  };
}

type Outcome = Pick<CommandState<object, unknown, unknown>, "result" | "refusal" | "error">;

class CommandStore {
  state: CommandState<object, unknown, unknown>;
  readonly #connection: Connection;
  readonly #type: string;
  readonly #refusals: readonly string[];
  readonly #listeners = new Set<() => void>();
  /** Each call has an object of its own, because the same arguments can be sent twice. */
  readonly #unshown = new Set<{ readonly args: object }>();
  #last: object | undefined;
  #pendingCount = 0;

  constructor(connection: Connection, type: string, refusals: readonly string[]) {
    this.#connection = connection;
    this.#type = type;
    this.#refusals = refusals;
    this.state = {
      ...NO_OUTCOME,
      send: (args, options) => this.#send(args, options) as never,
      isPending: false,
      optimistic: [],
    };
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  async #send(args: object, options: SubmitOptions | undefined): Promise<Outcome> {
    const call = { args: { ...args } };
    this.#last = call;
    this.#pendingCount += 1;
    this.#unshown.add(call);
    this.#show(NO_OUTCOME);
    const onShown = () => this.#unshown.delete(call) && this.#show();
    let outcome: Outcome;
    try {
      const answer = await this.#submit(args, { ...options, onShown });
      outcome = { ...NO_OUTCOME, [this.#refusals.includes(Object(answer).type) ? "refusal" : "result"]: answer };
    } catch (error) {
      outcome = { ...NO_OUTCOME, error: error as Error };
    }
    this.#pendingCount -= 1;
    this.#unshown.delete(call);
    this.#show(this.#last === call ? outcome : undefined);
    return outcome;
  }

  async #submit(args: object, options: SubmitOptions): Promise<unknown> {
    const connection = this.#connection;
    // Strict mode aborts the first run of an effect at once. That command must not be sent, or it would be applied twice.
    const isDeferred = options.signal !== undefined || connection.deferredSends > 0;
    const mustWait = isDeferred || connection.state.client === undefined;
    const command = { ...(mustWait ? copyOf(args) : args), type: this.#type };
    if (isDeferred) {
      connection.deferredSends += 1;
      await Promise.resolve();
      connection.deferredSends -= 1;
    }
    const submit = (client: Client, timeoutMs = options.timeoutMs) =>
      client.submit(command as never, { ...options, timeoutMs });
    const { client } = connection.state;
    return client ? submit(client) : withFirstClient(connection, options, submit);
  }

  #show(outcome?: Outcome): void {
    const optimistic = [...this.#unshown].map(({ args }) => args);
    this.state = { ...this.state, ...outcome, isPending: this.#pendingCount > 0, optimistic };
    for (const listener of this.#listeners) listener();
  }
}

/** The caller may change its arguments while the command waits. */
function copyOf(args: object): object {
  try {
    return structuredClone(args);
  } catch {
    // The proxies of state libraries cannot be cloned, but they can be encoded.
    return args;
  }
}

const NO_OUTCOME: Outcome = { result: undefined, refusal: undefined, error: undefined };
