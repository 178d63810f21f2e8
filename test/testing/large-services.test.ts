/** The twin of a service with many rows rarely restarts, and still fails at the call that has a bug. */
import { randomUUID } from "node:crypto";
import { testMachine, testService } from "hawser/testing";
import { describe, expect, test } from "vitest";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { type Handlers, type Service, service } from "./generated/server.ts";

/** Gives the text that a handler stores or answers. Each service gets a new one. */
type Flaw = () => (place: "command" | "query" | "timer", text: string) => string;

function notes(flaw: Flaw = () => (_place, text) => text, commands: Partial<Handlers["commands"]> = {}): Service {
  const textAt = flaw();
  const handlers: Handlers = {
    commands: {
      Put({ id, text, lastsMs }, { tables, timers, atUnixMs }) {
        tables.notes.put({ id, text: textAt("command", text) });
        if (lastsMs !== undefined) timers.expires.set(id, atUnixMs + lastsMs);
      },
      Tick({ everyMs }, { timers }) {
        timers.ticks.repeat(1, { everyMs });
      },
      ...commands,
    },
    queries: { Read: ({ id }, { tables }) => ({ text: textAt("query", tables.notes.get(id)?.text ?? "") }) },
    timers: {
      expires: (id, { tables }) => void tables.notes.patch(id, { text: textAt("timer", "expired") }),
      ticks: (id, { tables, atUnixMs }) => void tables.notes.put({ id, text: String(atUnixMs) }),
    },
  };
  return service(handlers);
}

function rowsUpTo(length: number) {
  return { notes: Array.from({ length }, (_, at) => ({ id: at + 1, text: `note ${at + 1}` })) };
}

describe("the work of a test", () => {
  /** `restored` counts the restores after the session has begun, each of which forgets the rows first. */
  async function counted(rowCount: number) {
    const restored = { count: 0 };
    function make(): Service {
      const made = notes();
      const migrator = migratorOf(made)!;
      const forgetRows = migrator.forgetRows.bind(migrator);
      migrator.forgetRows = () => {
        restored.count += 1;
        forgetRows();
      };
      return made;
    }
    const machine = await testService(make, { rows: rowsUpTo(rowCount) });
    const session = await machine.session();
    restored.count = 0;
    return { machine, session, restored };
  }

  test("with a small state is two restores for each entry", async () => {
    const { session, restored } = await counted(100);
    for (let id = 1; id <= 20; id++) await session.submit({ type: "Put", id, text: "new" });
    expect(restored.count).toBe(40);
  });

  test("with a large state is no restore for a few calls, even if the test waits between them", async () => {
    const { session, restored } = await counted(5_000);
    for (let id = 1; id <= 20; id++) {
      await session.submit({ type: "Put", id, text: "new" });
      await session.query({ type: "Read", id });
      await new Promise(setImmediate);
    }
    expect(restored.count).toBe(0);
  });

  test("grows with the rows that it adds, and not with their square", async () => {
    const { machine, session, restored } = await counted(2_000);
    for (let id = 2_001; id <= 3_000; id++) await session.submit({ type: "Put", id, text: "new" });
    expect(machine.tables.notes.size).toBe(3_000);
    expect(restored.count).toBeGreaterThan(0);
    expect(restored.count).toBeLessThan(10);
  });

  test("is far less than a restore for each firing of a timer", async () => {
    const { machine, session, restored } = await counted(0);
    await session.submit({ type: "Tick", everyMs: 60_000 });
    await machine.advance(1_000 * 60_000);
    expect(machine.tables.notes.get(1)?.text).toBe(String(machine.nowUnixMs));
    expect(restored.count).toBeLessThan(250);
  });
});

describe.each([0, 2_000])("with %i rows, the call fails that shows", (rowCount) => {
  async function begin(flaw: Flaw) {
    const machine = await testService(() => notes(flaw), { rows: rowsUpTo(rowCount), expectedErrors: /^lost/ });
    const session = await machine.session();
    const put = (text: string) => session.submit({ type: "Put", id: 1, text, lastsMs: 1_000 });
    for (let count = 0; count < 5; count++) await put("usual");
    return { machine, session, put };
  }

  /** One command sets a variable, and the next call in this place uses it up. */
  function remembering(reader: string): Flaw {
    return () => {
      let suffix = "";
      return (place, text) => {
        const result = place === reader ? text + suffix : text;
        suffix = text === "remember" ? "!" : "";
        return result;
      };
    };
  }

  test.each([
    ["the tables", ({ tables }) => tables],
    ["a table", ({ tables }) => tables.notes],
    ["the session", ({ session }) => session],
  ] as [string, (context: Parameters<Handlers["commands"]["Put"]>[1]) => object][])(
    "a count that is kept by %s",
    async (_, keyOf) => {
      const counts = new WeakMap<object, number>();
      const Put: Handlers["commands"]["Put"] = ({ id }, context) => {
        const count = (counts.get(keyOf(context)) ?? 0) + 1;
        counts.set(keyOf(context), count);
        context.tables.notes.put({ id, text: `${count}` });
      };
      const machine = await testService(() => notes(undefined, { Put }), { rows: rowsUpTo(rowCount) });
      const session = await machine.session();
      await session.submit({ type: "Put", id: 1, text: "" });
      await expect(session.submit({ type: "Put", id: 1, text: "" })).rejects.toThrow("a restarted member");
    },
  );

  test("a variable between two commands", async () => {
    const { put } = await begin(remembering("command"));
    await put("remember");
    await expect(put("usual")).rejects.toThrow("a restarted member makes other server requests, jobs, timers or rows");
  });

  test("a variable between a command and a query", async () => {
    const { session, put } = await begin(remembering("query"));
    await put("remember");
    await expect(session.query({ type: "Read", id: 1 })).rejects.toThrow(
      /a query gives .*remember!.*, and on a restarted/,
    );
  });

  test("a variable between a command and a timer", async () => {
    const { machine, put } = await begin(remembering("timer"));
    await put("remember");
    await expect(machine.advance(1_000)).rejects.toThrow("a restarted member makes other");
  });

  test("a variable that all members share", async () => {
    let count = 0;
    const { put } = await begin(() => (_place, text) => (text === "count" ? String(count++) : text));
    await expect(put("count")).rejects.toThrow("a restarted member makes other");
  });

  test("the time zone of the machine", async () => {
    const { put } = await begin(() => (_place, text) => (text === "hour" ? String(new Date(0).getHours()) : text));
    await expect(put("hour")).rejects.toThrow("the time zone or locale of its machine");
  });

  test("a stored error whose text differs", async () => {
    const texts = [randomUUID(), randomUUID()];
    const { machine } = await begin(() => (place, text) => {
      if (place === "timer") throw new Error(`lost ${texts.pop()}`);
      return text;
    });
    await expect(machine.advance(1_000)).rejects.toThrow(/a handler throws 'lost .*', and on a restarted member 'lost/);
  });
});

test("the twin of a wrapped service restarts, because the wrapper can hide state too", async () => {
  function make(): Service {
    const made = notes();
    const apply = made.apply.bind(made);
    let count = 0;
    return Object.assign(made, {
      apply(...[command, context]: Parameters<typeof apply>) {
        context.addToDigest(Uint8Array.of(count++));
        return apply(command, context);
      },
    });
  }
  const session = await (await testService(make, { rows: rowsUpTo(2_000) })).session();
  await session.submit({ type: "Put", id: 1, text: "first" });
  await expect(session.submit({ type: "Put", id: 1, text: "second" })).rejects.toThrow(
    "a restarted member makes other",
  );
});

test("a field that the snapshot of a large custom state machine forgets shows at the first call that it affects", async () => {
  const machine = await testMachine(() => {
    let discount = 0;
    return {
      apply(command) {
        discount = command[0] ?? discount;
        return Uint8Array.of(100 - discount);
      },
      query: (query) => query,
      snapshot: () => [new Uint8Array(200_000)],
      async restore(chunks) {
        for await (const _ of chunks);
      },
    };
  });
  const session = await machine.session();
  for (const command of [[0], [], [0], [], [10]]) await session.submit(Uint8Array.from(command));
  await expect(session.submit(new Uint8Array(0))).rejects.toThrow("on a restarted member");
});
