import {
  type BytesCodec,
  type Client,
  type ClientCodec,
  type CommandOf,
  type ConnectOptions,
  connect,
  type PayloadDecoder,
  type PayloadEncoder,
  type ResultOf,
} from "hawser/client";
import { expectTypeOf, test } from "vitest";

/** The compiler runs these tests: nothing calls the functions that `expectTypeOf` gets. */

type Hold = { readonly type: "Hold"; readonly seat: number; readonly note?: string };
type Ping = { readonly type: "Ping" };
type Command = Hold | { readonly type: "Buy" } | Ping;
type Held = { readonly type: "Held"; readonly until: number };
type SeatTaken = { readonly type: "SeatTaken" };
type Bought = { readonly type: "Bought" };
type Result = Held | SeatTaken | Bought | { readonly type: "Pong" };
type Seats = { readonly type: "Seats" };
type Wallet = { readonly type: "Wallet" };
type Charge = { readonly type: "Charge"; readonly cents: number };
type Charged = { readonly type: "Charged"; readonly by?: readonly { readonly means: "card" | "cash" }[] };
type Mailed = { readonly type: "Mailed" };

interface Plain {
  readonly command: PayloadEncoder<Command>;
  readonly result: PayloadDecoder<Result>;
}

interface Shop extends Plain {
  readonly result: Plain["result"] & { readonly answerTo?: { Hold: Held | SeatTaken; Buy: Bought } };
  readonly query: PayloadEncoder<{ readonly type: "GetSeats" } | { readonly type: "GetWallet" }>;
  readonly queryResult: PayloadDecoder<Seats | Wallet> & { readonly answerTo?: { GetSeats: Seats; GetWallet: Wallet } };
  readonly work: PayloadDecoder<Charge | { readonly type: "Mail" }>;
  readonly workResult: PayloadEncoder<Charged | Mailed> & { readonly answerTo?: { Charge: Charged; Mail: Mailed } };
}

test("each call has the types of its answers", () => {
  expectTypeOf(async (client: Client<Shop>, hold: Hold, either: Exclude<Command, Ping>, command: Command) => {
    expectTypeOf(await client.submit({ type: "Hold", seat: 1 })).toEqualTypeOf<Held | SeatTaken>();
    expectTypeOf(await client.submit(hold, { idempotencyKey: "k" })).toEqualTypeOf<Held | SeatTaken>();
    expectTypeOf(await client.submit(either)).toEqualTypeOf<Held | SeatTaken | Bought>();
    expectTypeOf(await client.submit(command)).toEqualTypeOf<Result>();
    expectTypeOf(await client.submit({ type: "Ping" })).toEqualTypeOf<Result>();
    expectTypeOf(await client.query({ type: "GetWallet" })).toEqualTypeOf<Wallet>();
    expectTypeOf(client.watch({ type: "GetSeats" })).toEqualTypeOf<AsyncIterable<Seats>>();
    // @ts-expect-error -- a field is missing
    await client.submit({ type: "Hold" });
    // @ts-expect-error -- an optional field is misspelt
    await client.submit({ type: "Hold", seat: 1, nots: "" });
    // @ts-expect-error -- a query is no command
    await client.submit({ type: "GetSeats" });
    // @ts-expect-error -- a query has no key
    await client.query({ type: "GetSeats" }, { idempotencyKey: "k" });
  }).toBeFunction();
});

test("a codec without flows keeps its types", () => {
  expectTypeOf(async (client: Client<Plain>, bytes: Client) => {
    expectTypeOf(await client.submit({ type: "Hold", seat: 1 })).toEqualTypeOf<Result>();
    expectTypeOf(client.submit).parameter(0).toEqualTypeOf<Command>();
    expectTypeOf(client.submit).returns.resolves.toEqualTypeOf<Result>();
    // @ts-expect-error -- an optional field is misspelt
    await client.submit({ type: "Hold", seat: 1, nots: "" });
    expectTypeOf(bytes.watch(new Uint8Array(0))).toEqualTypeOf<AsyncIterable<Uint8Array>>();
    const fake: Pick<Client, "submit"> = { submit: async (command) => command.slice(1) };
    return fake;
  }).toBeFunction();
});

test("code for any codec can pass on commands, results and options", () => {
  expectTypeOf(
    async <Codec extends ClientCodec>(
      options: ConnectOptions<BytesCodec>,
      codec: Codec,
      command: CommandOf<Codec>,
    ): Promise<ResultOf<Codec>> => {
      const client = await connect({ ...options, codec });
      const result: Promise<ResultOf<Codec>> = client.submit(command);
      return result;
    },
  ).toBeFunction();
});

test("each handler of work has the types of its job and its result", () => {
  expectTypeOf(async (members: Record<string, string>, codec: Shop) => {
    await connect({
      members,
      codec,
      jobs: {
        async Charge(job, { signal }) {
          expectTypeOf(job).toEqualTypeOf<Charge>();
          expectTypeOf(signal).toEqualTypeOf<AbortSignal>();
          return { type: "Charged" };
        },
        Mail: () => ({ type: "Mailed" }),
      },
    });
    await connect({ members, codec, jobs: { Charge: async () => ({ type: "Charged", by: [{ means: "card" }] }) } });
    // @ts-expect-error -- without a codec the result is bytes
    await connect({ members, work: { Charge: async () => ({ type: "Charged" }) } });
    // @ts-expect-error -- this is the answer of another flow
    await connect({ members, codec, work: { Charge: async () => ({ type: "Mailed" }) } });
    // @ts-expect-error -- there is no such work
    await connect({ members, codec, work: { Refund: async () => ({ type: "Charged" }) } });
    // @ts-expect-error -- the result is missing
    await connect({ members, codec, work: { Charge: async () => {} } });
    await connect({ members, jobs: { resize: async (job) => job.slice(1), mail: async () => {} } });
    await connect({ members, jobs: { mail: () => Promise.reject(new Error("down")) } });
  }).toBeFunction();
});
