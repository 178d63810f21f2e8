import type { StateMachine } from "hawser/server";
import { type TestSession, testMachine } from "hawser/testing";
import { type JsonCodec, json } from "./shop.ts";

export type Values = Map<string, { text: string }>;
export type Flaw = (values: Values, good: StateMachine) => Partial<StateMachine>;
interface Call {
  readonly type: "Fill" | "Put" | "Copy" | "Get";
  readonly key: string;
}
type Codec = Record<"command" | "query", JsonCodec<Call>> & Record<"result" | "queryResult", JsonCodec<string>>;

export const codec: Codec = { command: json(), result: json(), query: json(), queryResult: json() };

/** A handwritten state machine, which `Fill` makes large. It refuses keys that begin with "no". */
function register(values: Values): StateMachine {
  return {
    apply(bytes) {
      const { type, key } = codec.command.decode(bytes);
      if (key.startsWith("no")) throw new Error(`${key} is refused`);
      if (type === "Fill") for (let at = 0; at < 2_000; at++) values.set(`filled ${at}`, { text: "filled" });
      else values.set(key, { text: type });
      return codec.result.encode("done");
    },
    query: (bytes) => codec.queryResult.encode(values.get(codec.query.decode(bytes).key)?.text ?? ""),
    snapshot: () => [...values].map(json().encode),
    async restore(chunks) {
      values.clear();
      for await (const chunk of chunks) values.set(...json<[string, { text: string }]>().decode(chunk));
    },
  };
}

/** A large register that has seen each kind of call after each other, so that the twin defers the checks of later ones. */
export async function largeRegister(
  flaw: Flaw,
  finish = (machine: StateMachine): StateMachine => machine,
): Promise<TestSession<Codec>> {
  function make(): StateMachine {
    const values: Values = new Map();
    const good = register(values);
    return finish({ ...good, ...flaw(values, good) });
  }
  const session = await testMachine(make, { codec }).session();
  await session.submit({ type: "Fill", key: "" });
  for (const key of ["a", "b"]) await session.submit({ type: "Put", key });
  for (const key of ["a", "b"]) await session.query({ type: "Get", key });
  await session.submit({ type: "Put", key: "c" });
  return session;
}

/** A flaw that runs before each command with this key. */
export function atKey(key: string, act: (values: Values) => unknown): Flaw {
  return (values, good) => ({
    apply(bytes, context) {
      if (codec.command.decode(bytes).key === key) act(values);
      return good.apply(bytes, context);
    },
  });
}
