import type {
  ApplyContext,
  CommandContext,
  QueryContext,
  StateMachine,
} from "../../runtime/protocol/replicated/state-machine.ts";

/**
 * A hand-written state machine with timers, counted work and watched queries. All payloads are text.
 *
 *     set KEY VALUE           stores a value; the result counts the commands
 *     fill KEY BYTES          stores a value of that length
 *     timer KEY MS            sets KEY to "fired" after that time
 *     cancel KEY
 *     job KEY [BYTES]         work for the capability `job`: two attempts of 5 s, 1 s apart. KEY gets its result or problem
 *     drop ID                 cancels that job
 *     who                     the result is the session's owner
 *
 *     get KEY                 the value. The value "broken" refuses the query, and "mine" gives the asker's owner
 *     range FROM TO           the keys between two bounds
 *     size                    the number of keys, without `dependOn`
 */
export class Pinboard implements StateMachine {
  values: Map<string, string> = new Map();
  /** The queries that have run. They are not part of the state. */
  readonly runs: string[] = [];
  #count = 0;

  apply(command: Uint8Array, context: CommandContext): Uint8Array {
    const [verb, key = "", value = ""] = wordsOf(command);
    if (verb === "who") return Buffer.from(context.session.owner ?? "nobody");
    if (verb === "set") this.#set(key, value, context);
    else if (verb === "fill") this.#set(key, String(this.#count).padEnd(Number(value), "."), context);
    else if (verb === "timer") context.timers.set(key, context.atUnixMs + Number(value));
    else if (verb === "cancel") context.timers.cancel(key);
    else if (verb === "drop") context.work.cancel(Number(key));
    else if (verb === "job") context.work.add("job", () => Buffer.from(key.padEnd(Number(value))), JOB);
    else throw new Error(`there is no command "${verb}"`);
    this.#count += 1;
    return Buffer.from(String(this.#count));
  }

  query(query: Uint8Array, context?: QueryContext): Uint8Array {
    const [verb, from = "", to = from] = wordsOf(query);
    this.runs.push(Buffer.from(query).toString());
    if (verb === "size") return Buffer.from(String(this.values.size));
    context?.dependOn("values", { from, to });
    if (verb === "range") return Buffer.from([...this.values.keys()].filter((key) => key >= from && key <= to).join());
    const value = this.values.get(from) ?? "none";
    if (value === "broken") throw new Error(`${from} is broken`);
    return Buffer.from(value === "mine" ? (context?.session.owner ?? "nobody") : value);
  }

  timerFired(name: string, context: ApplyContext): void {
    this.#set(name, "fired", context);
  }

  workDone(payload: Uint8Array, result: Uint8Array, context: ApplyContext): void {
    this.#set(wordsOf(payload)[0] ?? "", Buffer.from(result).toString(), context);
  }

  workFailed(payload: Uint8Array, problem: string, context: ApplyContext): void {
    this.#set(wordsOf(payload)[0] ?? "", problem, context);
  }

  *snapshot(): Generator<Uint8Array> {
    yield Buffer.from(String(this.#count));
    for (const entry of this.values) yield Buffer.from(JSON.stringify(entry));
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.values = new Map();
    for await (const chunk of chunks) {
      const read: number | [string, string] = JSON.parse(Buffer.from(chunk).toString());
      if (typeof read === "number") this.#count = read;
      else this.values.set(...read);
    }
  }

  #set(key: string, value: string, context: ApplyContext): void {
    this.values.set(key, value);
    context.changed("values", key);
  }
}

function wordsOf(payload: Uint8Array): string[] {
  return Buffer.from(payload).toString().split(" ", 3);
}

const JOB = { attemptsMax: 2, timeoutMs: 5_000, retryAfterMs: 1_000 };
