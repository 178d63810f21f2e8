import { hasStrictMaps } from "../../protocol/replicated/format-features.ts";
import { isHook, versionsOf } from "../../protocol/replicated/machine-versions.ts";
import type {
  ApplyContext,
  CommandContext,
  QueryContext,
  SessionEndReason,
  SessionInfo,
  SnapshotContext,
  StateMachine,
  Work,
  WorkContext,
  WorkDoneContext,
  WorkId,
  WorkOptions,
} from "../../protocol/replicated/state-machine.ts";
import type {
  Decoded,
  Encoded,
  PayloadCodec,
  PayloadDecoder,
  PayloadEncoder,
} from "../../protocol/shared/payload-codec.ts";
import { UnusableResult } from "../../protocol/shared/refusal.ts";
import { checkKeys } from "../../shared/shell/check-options.ts";
import { withFormerRules } from "../../wire/stored-rules.ts";
import { checkStateMachine } from "./check-state-machine.ts";

/**
 * Encoders and decoders for an application's payloads. Each is optional: without one, that kind of payload is a
 * `Uint8Array`. If the families of a schema have these names, `hawser generate` writes such an object, `serverCodec`.
 * It also writes a codec for each family.
 */
export interface StateMachineCodec {
  readonly command?: PayloadDecoder<unknown> | undefined;
  /**
   * Encodes the results of commands. If it throws, the command is still applied, but no client can receive its result.
   */
  readonly result?: PayloadEncoder<never> | undefined;
  readonly query?: PayloadDecoder<unknown> | undefined;
  readonly queryResult?: PayloadEncoder<never> | undefined;
  /** Encodes the payloads of `send`, and those of `work.add`. */
  readonly serverRequest?: PayloadEncoder<never> | undefined;
  /** Encodes jobs, and decodes them for `workDone` and `workFailed`. */
  readonly work?: (PayloadEncoder<never> & PayloadDecoder<unknown>) | undefined;
  /** Decodes the results that workers report. */
  readonly workResult?: PayloadDecoder<unknown> | undefined;
  /** Encodes and decodes the chunks of a snapshot. */
  readonly snapshot?: (PayloadEncoder<never> & PayloadDecoder<unknown>) | undefined;
}

/** A `StateMachine` that uses the application's own types: `class Store implements TypedStateMachine<typeof codec>`. */
export interface TypedStateMachine<Codec extends StateMachineCodec>
  extends Pick<StateMachine, "version" | "oldestVersion"> {
  /** Like `StateMachine.apply`. A command that cannot be decoded is refused before this call. */
  apply(command: Decoded<Codec["command"]>, context: TypedCommandContext<Codec>): Encoded<Codec["result"]>;
  /** Like `StateMachine.query`. */
  query(query: Decoded<Codec["query"]>, context: QueryContext): Encoded<Codec["queryResult"]>;
  /** A test may leave the context out if the state machine does not use it. */
  query(query: Decoded<Codec["query"]>, ...noContext: never[]): Encoded<Codec["queryResult"]>;
  /** Like `StateMachine.snapshot`. */
  snapshot(context?: SnapshotContext): Iterable<Encoded<Codec["snapshot"]>> | AsyncIterable<Encoded<Codec["snapshot"]>>;
  /** Like `StateMachine.snapshotView`. */
  snapshotView?(
    context?: SnapshotContext,
  ): Iterable<Encoded<Codec["snapshot"]>> | AsyncIterable<Encoded<Codec["snapshot"]>>;
  /** Like `StateMachine.restore`. */
  restore(chunks: AsyncIterable<Decoded<Codec["snapshot"]>>, context?: SnapshotContext): Promise<void>;
  /** Called when a session has begun. */
  sessionCreated?(session: SessionInfo, context: TypedApplyContext<Codec>): void;
  /** Called when a session has ended. Nothing can be sent to it any more. */
  sessionEnded?(session: SessionInfo, reason: SessionEndReason, context: TypedApplyContext<Codec>): void;
  /** Like `StateMachine.versionChanged`. */
  versionChanged?(from: number, context: TypedApplyContext<Codec>): void;
  /** Like `StateMachine.timerFired`. */
  timerFired?(name: string, context: TypedApplyContext<Codec>): void;
  /** Like `StateMachine.workDone`. A result that cannot be decoded fails the attempt before this call. */
  workDone?(
    job: Decoded<Codec["work"]>,
    result: Decoded<Codec["workResult"]>,
    context: TypedApplyContext<Codec> & Omit<WorkDoneContext, "send" | "work">,
  ): void;
  /** Like `StateMachine.workFailed`. */
  workFailed?(
    job: Decoded<Codec["work"]>,
    problem: string,
    context: TypedApplyContext<Codec> & Omit<WorkContext, "send" | "work">,
  ): void;
}

/** `ApplyContext` with the application's own types. */
export interface TypedApplyContext<Codec extends StateMachineCodec> extends Omit<ApplyContext, "send" | "work"> {
  /** Like `ApplyContext.send`. Throws every error of the encoder. */
  send(sessionId: string, request: Encoded<Codec["serverRequest"]>): boolean;
  /** Like `ApplyContext.work`. */
  readonly work: TypedWork<Codec>;
}

/** `CommandContext` with the application's own types. */
export interface TypedCommandContext<Codec extends StateMachineCodec>
  extends TypedApplyContext<Codec>,
    Omit<CommandContext, "send" | "work"> {}

/** `Work` with the application's own types. */
export interface TypedWork<Codec extends StateMachineCodec> extends Omit<Work, "add"> {
  /** Like `Work.add`. Throws every error of the encoder. */
  add(capability: string, requestOf: (workId: WorkId) => Encoded<Codec["serverRequest"]>): WorkId | undefined;
  /** What `jobsOf(context).add` calls, and takes its types from. */
  add(capability: string, jobOf: (workId: WorkId) => Encoded<Codec["work"]>, options: WorkOptions): WorkId | undefined;
}

/**
 * Converts a state machine with the application's own types into one for `startServer`. Throws `InvalidArgumentError`
 * if an argument is not a codec or not a state machine.
 *
 * When a release writes results, server requests or snapshots in a new version of the schema, give a function that
 * returns the codec for each version of the state machine: `(version) => serverCodec(version < 3 ? 1 : 2)`. The bytes then
 * change at the same entry on every member, and a replay writes what was answered.
 *
 * @example
 * ```ts
 * const stateMachine = typed(serverCodec(1), {
 *   apply: () => ({ type: "Ordered" }) as const,
 *   query: () => ({ type: "Stock", count: 0 }) as const,
 *   snapshot: () => [],
 *   restore: async () => {},
 * });
 * ```
 */
export function typed<const Codec extends StateMachineCodec, Snapshot = SnapshotOf<Codec>>(
  // If `snapshot` is missing, the function type drops out of the union, so that the compiler reports that error first.
  codec:
    | (Codec & WithSnapshot<Codec, Snapshot>)
    | (unknown extends WithSnapshot<Codec, Snapshot> ? (version: number) => Codec : never),
  machine: TypedStateMachine<Codec> & { snapshot(context?: SnapshotContext): Snapshot },
): StateMachine {
  return withCodecs(codec, machine);
}

type Codecs = StateMachineCodec | ((version: number) => StateMachineCodec);

function codecOf(codecs: Codecs, version: number): StateMachineCodec {
  const isChosen = typeof codecs === "function";
  const codec = isChosen ? codecs(version) : codecs;
  checkKeys(codec, PARTS, isChosen ? `the codec of version ${version}` : "the codec of a state machine");
  return codec;
}

function withCodecs<Codec extends StateMachineCodec>(codecs: Codecs, machine: TypedStateMachine<Codec>): StateMachine {
  checkStateMachine("the state machine", machine);
  const { snapshotView } = machine;
  // The context of a query has no version, so it takes the codec of the last call that had one.
  let activeVersion = versionsOf(machine).version;
  let codec = codecOf(codecs, activeVersion);
  const codecIn = (context: SnapshotContext | undefined) => {
    if (context?.version === undefined || context.version === activeVersion) return codec;
    codec = codecOf(codecs, context.version);
    activeVersion = context.version;
    return codec;
  };
  const typedContext = <Context extends ApplyContext>(context: Context) => {
    const { serverRequest, work } = codecIn(context);
    return {
      ...context,
      send: (sessionId: string, request: unknown) => context.send(sessionId, encoded(serverRequest, request)),
      work: {
        ...context.work,
        add: (capability: string, requestOf: (workId: WorkId) => unknown, options?: WorkOptions) => {
          const encoder = options === undefined ? serverRequest : work;
          return context.work.add(capability, (workId) => encoded(encoder, requestOf(workId)), options);
        },
      },
    };
  };
  return {
    version: machine.version,
    oldestVersion: machine.oldestVersion,
    apply(payload, context) {
      const { command, result } = codecIn(context);
      const answer = machine.apply(decoded(command, payload), typedContext(context));
      try {
        return encoded(result, answer);
      } catch (error) {
        throw new UnusableResult(error);
      }
    },
    query: (payload: Uint8Array, context: QueryContext) =>
      encoded(codec.queryResult, machine.query(decoded(codec.query, payload), context)),
    snapshot: (context) => encodedChunks(codecIn(context).snapshot, machine.snapshot(context)),
    // The view is taken before this call returns, and its chunks are encoded when they are read.
    ...(snapshotView && {
      snapshotView: (context) => encodedChunks(codecIn(context).snapshot, snapshotView.call(machine, context)),
    }),
    restore: (chunks, context) =>
      machine.restore(decodedChunks(codecIn(context).snapshot, chunks, context?.logFormat), context),
    sessionCreated(session, context) {
      const own = typedContext(context);
      return machine.sessionCreated?.(session, own);
    },
    // Clients learn whether this method exists.
    ...(isHook(machine.sessionEnded) && {
      sessionEnded: (session, reason, context) => machine.sessionEnded?.(session, reason, typedContext(context)),
    }),
    versionChanged(from, context) {
      const own = typedContext(context);
      return machine.versionChanged?.(from, own);
    },
    // The core refuses timers and jobs that no method would receive, so these exist only if the machine has them.
    ...(isHook(machine.timerFired) && {
      timerFired: (name, context) => machine.timerFired?.(name, typedContext(context)),
    }),
    ...(isHook(machine.workDone) && {
      workDone(payload, result, context) {
        const { work, workResult } = codecIn(context);
        return machine.workDone?.(decoded(work, payload), decoded(workResult, result), typedContext(context));
      },
    }),
    ...(isHook(machine.workFailed) && {
      workFailed: (payload, problem, context) =>
        machine.workFailed?.(decoded(codecIn(context).work, payload), problem, typedContext(context)),
    }),
  };
}

/** The return type of `snapshot` with a codec. */
export type SnapshotOf<Codec extends StateMachineCodec> = ReturnType<TypedStateMachine<Codec>["snapshot"]>;

/**
 * Requires the codec's part `snapshot` if the state machine returns something other than bytes. The compiler would also
 * find the mistake without this type, but its message would begin with ten lines about iterators.
 */
export type WithSnapshot<Codec extends StateMachineCodec, Snapshot> = { of: Snapshot } extends { of: SnapshotOf<Codec> }
  ? unknown
  : { readonly snapshot: PayloadCodec<ChunkOf<Snapshot>> };

/** The type of the chunks that a `snapshot` method yields. */
export type ChunkOf<Snapshot> = Snapshot extends Iterable<infer Chunk> | AsyncIterable<infer Chunk> ? Chunk : never;

/**
 * The types of `TypedStateMachine` ensure that the encoder takes `value`, or that it is bytes if there is no encoder.
 */
function encoded(encoder: PayloadEncoder<never> | undefined, value: unknown): Uint8Array {
  return encoder === undefined ? (value as Uint8Array) : encoder.encode(value as never);
}

/**
 * The types of `TypedStateMachine` ensure that the caller expects the decoder's type, or bytes if there is no decoder.
 */
function decoded<Value>(decoder: PayloadDecoder<unknown> | undefined, payload: Uint8Array): Value {
  return (decoder === undefined ? payload : decoder.decode(payload)) as Value;
}

/** Encodes the chunks when they are read. A synchronous iterable stays synchronous, because that is much faster to read. */
function encodedChunks(
  encoder: PayloadEncoder<never> | undefined,
  chunks: Iterable<unknown> | AsyncIterable<unknown>,
): Iterable<Uint8Array> | AsyncIterable<Uint8Array> {
  return Symbol.iterator in chunks ? encodedEach(encoder, chunks) : encodedLater(encoder, chunks);
}

function* encodedEach(encoder: PayloadEncoder<never> | undefined, chunks: Iterable<unknown>): Generator<Uint8Array> {
  for (const chunk of chunks) yield encoded(encoder, chunk);
}

async function* encodedLater(
  encoder: PayloadEncoder<never> | undefined,
  chunks: AsyncIterable<unknown>,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield encoded(encoder, chunk);
}

/** The maps of a snapshot are those that the entries after it have seen. */
async function* decodedChunks<Value>(
  decoder: PayloadDecoder<unknown> | undefined,
  chunks: AsyncIterable<Uint8Array>,
  logFormat: number | undefined,
): AsyncGenerator<Value> {
  const isStrict = logFormat === undefined || hasStrictMaps(logFormat);
  for await (const chunk of chunks)
    yield isStrict ? decoded<Value>(decoder, chunk) : withFormerRules(() => decoded<Value>(decoder, chunk));
}

const PARTS: readonly (keyof StateMachineCodec)[] = [
  "command",
  "result",
  "query",
  "queryResult",
  "serverRequest",
  "work",
  "workResult",
  "snapshot",
];
