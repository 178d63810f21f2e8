/** Handlers with the mistakes of an ordinary programmer. Each must fail its own call, and the other features must notice nothing. */
import { randomUUID } from "node:crypto";
import { holdsFormat } from "../code-under-test.ts";
import type { Event, EventContext } from "../events.ts";
import type { Context, Feature } from "../feature.ts";
import type { Said } from "../generated/world/messages.ts";
import { finding, now } from "../history.ts";
import { registerRow } from "../register-rows.ts";
import { jsonLines, type Testbed } from "../testbed.ts";
import { failureOf, meansTryAgain, type World } from "../world.ts";

type Mistake = "loop" | "timer" | "budget" | "platformUuid" | "date" | "uuid" | "leftover";

interface Outcome {
  readonly at: number;
  readonly mistake: Mistake | "query";
  /** The answers or errors of all tries. A command's tries have one idempotency key, and all servers restart between them. */
  readonly texts: string[];
  /** Whether the row that the handler writes before its mistake exists afterwards. */
  hasRow: boolean;
  /** The handlers that `hawser skipped` has listed afterwards. */
  skipped: readonly string[];
}

interface Seen {
  readonly outcomes: Outcome[];
}

const mistakes = {
  loop: () => loop(),
  timer({ timers, atUnixMs }: Context, key: string) {
    timers.endless.set(key, atUnixMs + 200);
    return "set";
  },
  budget({ tables }: Context): never {
    for (;;) tables.registers.get("absent");
  },
  platformUuid: () => randomUUID(),
  date: ({ atUnixMs }: Context) => `${Date.now() - atUnixMs} ms from the entry`,
  uuid: (context: Context) => context.random.uuid(),
  leftover() {
    setTimeout(() => JSON.parse("{"));
    void Promise.resolve().then(() => void Promise.reject(new Error("nobody awaits this")));
    return "left";
  },
};

const EXPECTED: Readonly<Record<Outcome["mistake"], { text: RegExp; hasRow?: true; skipped?: string }>> = {
  loop: { text: /commands\.Misbehave did not end in entry \d+/, skipped: "commands.Misbehave" },
  timer: { text: /^set$/, hasRow: true, skipped: "timers.endless" },
  budget: { text: /commands\.Misbehave reads more than its budget of 32000 rows/ },
  platformUuid: { text: /commands\.Misbehave calls .*randomUUID/ },
  date: { text: /^0 ms from the entry$/, hasRow: true },
  uuid: { text: /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/, hasRow: true },
  leftover: { text: /^left$/, hasRow: true },
  query: { text: /queries\.Endless did not end/ },
};

/** The errors that servers report for these handlers. */
export const PLANNED_FAULT: RegExp = /^HandlerFault: (commands\.Misbehave|timers\.endless|queries\.Endless) /;

export const faultyHandlers: Feature<Seen> = {
  handlers: {
    commands: {
      Misbehave({ mistake, key }, context) {
        context.tables.registers.put(registerRow(key, 1));
        return { type: "Said", text: mistakes[mistake as Mistake](context, key) };
      },
    },
    queries: { Endless: () => loop() },
    timers: {
      endless(key, { tables }) {
        tables.registers.delete(key);
        loop();
      },
    },
  },
  nothingSeen: () => ({ outcomes: [] }),
  async start() {},

  events(seen) {
    const event = (name: string, run: Event["run"]): Event => ({ name, kind: "bug", run });
    const events = [
      event("endless-command", (context) => endlessCall(context, seen, "loop")),
      event("endless-timer", (context) => endlessCall(context, seen, "timer")),
      event("endless-query", (context) => endlessQuery(context, seen)),
      event("careless-commands", (context) => carelessCommands(context, seen)),
    ];
    // In format 5 this schema has no rules for handlers.
    return holdsFormat() ? [] : events;
  },

  summary: ({ outcomes }) => `faulty handlers: ${outcomes.length} calls`,

  checks: {
    "a faulty handler has its planned outcome": {
      find: where(({ mistake, texts }) => !EXPECTED[mistake].text.test(texts[0] ?? "")),
      corrupt: ({ outcomes }) => outcomes[0]!.texts.fill("done"),
    },
    "the retry of a faulty handler has the same outcome": {
      find: where(({ texts }) => new Set(texts).size > 1),
      corrupt: ({ outcomes }) => outcomes[0]!.texts.push("done"),
    },
    "a failed handler changes no row": {
      find: where(({ mistake, hasRow }) => hasRow !== (EXPECTED[mistake].hasRow ?? false)),
      corrupt: ({ outcomes }) => Object.assign(outcomes[0]!, { hasRow: true }),
    },
    "exactly the endless call is skipped": {
      find: where(({ mistake, skipped }) => skipped.join() !== (EXPECTED[mistake].skipped ?? "")),
      corrupt: ({ outcomes }) => Object.assign(outcomes[0]!, { skipped: [] }),
    },
    "no UUID comes twice": {
      find: where(
        (outcome, all) =>
          outcome.mistake === "uuid" && all.find(({ texts }) => texts[0] === outcome.texts[0]) !== outcome,
      ),
      corrupt: ({ outcomes }) => outcomes.push({ ...outcomes[1]! }),
    },
  },

  example({ now: at }, { outcomes }) {
    const refusal = "commands.Misbehave did not end in entry 7";
    outcomes.push({ at, mistake: "loop", texts: [refusal, refusal], hasRow: false, skipped: ["commands.Misbehave"] });
    outcomes.push({ at, mistake: "uuid", texts: [randomUUID()], hasRow: true, skipped: [] });
  },
};

function where(isWrong: (outcome: Outcome, all: readonly Outcome[]) => boolean) {
  return ({ outcomes }: Seen) =>
    outcomes.filter((outcome) => isWrong(outcome, outcomes)).map((outcome) => finding(outcome.at, "", outcome));
}

function loop(): never {
  for (;;);
}

/** Every server kills itself. A single one needs only a restart; in a cluster one member gets the printed setting. */
async function endlessCall({ world, testbed, random }: EventContext, seen: Seen, mistake: Mistake): Promise<void> {
  const { servers } = testbed;
  const key = randomUUID();
  for (const server of servers) server.mayFailWith = "handlerStuck";
  const recover = async () => {
    await testbed.until("all servers have ended", () => servers.every(({ isDown }) => isDown));
    const told = random.pick(servers);
    told.start(servers.length === 1 ? {} : { SKIP_CALLS: /SKIP_CALLS=([^"]+)/.exec(told.lastOutput)?.[1] ?? "" });
    await testbed.recover([told]);
    await testbed.recover();
  };
  const [first] = await Promise.all([misbehave(world, mistake, key), recover()]);
  await restartAll(testbed);
  const texts = [first, await misbehave(world, mistake, key)];
  if (mistake === "timer") await testbed.hawserUntilOk(["timers", testbed.urls, "--drop", "--failed"]);
  const skipped = await takeSkipped(testbed);
  seen.outcomes.push({ at: now(), mistake, texts, hasRow: await hasRow(world, key), skipped });
}

async function endlessQuery({ world, testbed }: EventContext, { outcomes }: Seen): Promise<void> {
  const client = await world.connect();
  const text = await client.query({ type: "Endless" }).then(JSON.stringify, (error) => failureOf(error).detail);
  await client.close();
  outcomes.push({ at: now(), mistake: "query", texts: [text], hasRow: false, skipped: await takeSkipped(testbed) });
}

async function carelessCommands({ world, testbed }: EventContext, { outcomes }: Seen): Promise<void> {
  const calls = [];
  for (const mistake of ["budget", "platformUuid", "date", "uuid", "uuid", "leftover"] as const) {
    const key = randomUUID();
    calls.push({ mistake, key, first: await misbehave(world, mistake, key) });
  }
  await restartAll(testbed);
  const skipped = await takeSkipped(testbed);
  for (const { mistake, key, first } of calls) {
    const texts = [first, await misbehave(world, mistake, key)];
    outcomes.push({ at: now(), mistake, texts, hasRow: await hasRow(world, key), skipped });
  }
}

/** Repeats the command until it has an outcome, and returns the text of its answer or error. */
function misbehave(world: World, mistake: Mistake, key: string): Promise<string> {
  const options = { headers: { "idempotency-key": key } };
  return world.testbed.until(`the command with the mistake ${mistake} has an outcome`, async () => {
    const server = world.anyServer();
    const { status, body } = await world.post(server, "ann", "/commands/Misbehave", { mistake, key }, options);
    if (meansTryAgain(status)) return undefined;
    return status === 200 ? (body as Said).text : (body as { detail: string }).detail;
  });
}

async function hasRow(world: World, key: string): Promise<boolean> {
  const { value } = await world.testbed.until("a register is read", async () => {
    const { status, body } = await world.post<{ value: number }>(world.anyServer(), "ann", "/queries/Read", { key });
    return status === 200 && body;
  });
  return value === 1;
}

async function takeSkipped(testbed: Testbed): Promise<readonly string[]> {
  const { output } = await testbed.hawserUntilOk(["skipped", testbed.urls]);
  if (output !== "") await testbed.hawserUntilOk(["skipped", testbed.urls, "--clear"]);
  return jsonLines<{ handler: string }>(output).map(({ handler }) => handler);
}

/** Makes every server replay its log. */
async function restartAll(testbed: Testbed): Promise<void> {
  await Promise.all(testbed.servers.map((server) => server.end("SIGKILL")));
  await testbed.recover();
}
