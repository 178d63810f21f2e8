/** Sessions, leases and server requests, with clients in their own processes, and with peers that send garbage. */
import { connect } from "node:net";
import { limits } from "hawser/client";
import { decodeServerMessage, encodeClientMessage } from "hawser/protocol";
import { zmtp } from "hawser/transport/zmtp";
import { NemesisChild } from "../child-process.ts";
import type { EventContext } from "../events.ts";
import { type Feature, record } from "../feature.ts";
import { clientCodec } from "../generated/world/codec.ts";
import { epochAt, type Finding, finding, groupBy, now } from "../history.ts";
import type { MemoryUse } from "../memory-use.ts";
import type { World } from "../world.ts";

export interface ChurnSettings {
  readonly members: Readonly<Record<string, string>>;
  readonly seed: number;
  /** The number of sessions at a time. */
  readonly slots: number;
  readonly isSoak: boolean;
  readonly leaseMs: number;
  readonly patienceMs: number;
}

export type ChurnCommand = { readonly type: "stop" | "tellMemory" };
export type ChurnMessage =
  | ({ readonly type: "act" } & Act)
  | { readonly type: "closes"; readonly sessionId: string }
  | { readonly type: "hung" }
  | ({ readonly type: "memory" } & MemoryUse);

/** The state of a session after one of its acts. */
interface Act {
  readonly act: string;
  readonly sessionId: string;
  /** When the last command that got an answer was sent. */
  contactAt: number;
  /** The commands of the whole session, and the service's count of them if that could be read. */
  readonly answered: number;
  readonly unknown: number;
  tally: number | undefined;
  /** Answers that belong to another command, or came out of order. */
  wrongAnswers: number;
  /** Server requests that were repeated, skipped or never came. */
  wrongNotices: number;
  readonly errors: string[];
  /** The message of the error that the act was meant to provoke, or `answered`. It is empty after any other failure. */
  verdict: string;
}

interface Seen {
  readonly acts: (Act & { readonly at: number })[];
  readonly hungCalls: Finding[];
  /** For each session id: the reason with which the session may end, besides `Expired`. */
  readonly reasons: Record<string, string>;
  /** The sessions that the service still has when all churning clients have gone. */
  readonly remaining: string[];
}

const LEASE_MS = 10_000;
const processes = new WeakMap<Seen, NemesisChild<ChurnMessage, ChurnCommand>[]>();

export const sessions: Feature<Seen> = {
  handlers: {
    sessionCreated({ sessionId, capabilities }, { tables }) {
      if ("churn" in capabilities) tables.tallies.put({ sessionId, count: 0, notices: 0 });
    },
    sessionEnded({ sessionId }, reason, context) {
      if (context.tables.tallies.delete(sessionId)) record(context, `${reason} ${sessionId}`, 0);
    },
    commands: {
      Count({ serial, notices, filling }, { tables, session: { sessionId }, send }) {
        const tally = tables.tallies.get(sessionId)!;
        const count = tally.count + 1;
        let sent = tally.notices;
        while (sent < tally.notices + (notices % 10_000) && send(sessionId, { type: "Notice", serial: sent + 1 }))
          sent += 1;
        tables.tallies.put({ sessionId, count, notices: sent });
        if (notices >= 10_000) throw new Error("the command throws on purpose");
        if (filling.some((byte) => byte !== serial % 256)) throw new Error("the filling has changed");
        return { type: "Counted", serial, count };
      },
    },
    queries: {
      OwnTally({ fillingBytes }, { tables, session }) {
        const { count, notices } = tables.tallies.get(session.sessionId)!;
        return { type: "Tallied", count, notices, filling: new Uint8Array(fillingBytes) };
      },
    },
  },
  nothingSeen: () => ({ acts: [], hungCalls: [], reasons: {}, remaining: [] }),

  async start(world, seen) {
    // Events hit only the first process, so that the memory of the second can be checked.
    const children = (world.profile.isSoak ? [0, 1] : [0]).map((number) => startChurn(world, seen, number));
    processes.set(seen, children);
    world.atEnd(async () => children.map((child) => child.signal("SIGKILL")));
    world.caller(3_000, async () => sendGarbage(world));
  },

  events: (seen) => [
    { name: "overrun-window", kind: "operation", keepsServers: true, run: (context) => overrunWindow(context, seen) },
    {
      name: "kill-clients",
      kind: "operation",
      keepsServers: true,
      async run({ world }) {
        const children = processes.get(seen)!;
        children[0]!.signal("SIGKILL");
        children[0] = startChurn(world, seen, 0);
      },
    },
    {
      name: "pause-clients",
      kind: "fault",
      keepsServers: true,
      async run({ last }) {
        const [child] = processes.get(seen)!;
        child!.signal("SIGSTOP");
        await last(1_000, 1.3 * LEASE_MS);
        child!.signal("SIGCONT");
      },
    },
  ],

  async settle({ testbed }, seen) {
    const running = new Set(processes.get(seen));
    for (const child of running) void child.exited.then(() => running.delete(child));
    await testbed.until("the churning clients have gone", () => {
      for (const child of running) child.order({ type: "stop" });
      return running.size === 0;
    });
    const left = () => testbed.list<{ sessionId: string }>("/api/rows.jsonl?table=tallies");
    await testbed.until("their sessions have ended", async () => (await left()).length === 0).catch(() => {});
    seen.remaining.push(...(await left()).map(({ sessionId }) => sessionId));
  },

  summary({ acts }, { journal }) {
    const last = [...new Map(acts.map((act) => [act.sessionId, act])).values()];
    const commands = last.reduce((sum, { answered }) => sum + answered, 0);
    const expired = journal.filter(({ kind }) => kind.startsWith("Expired")).length;
    return `sessions: ${last.length} with ${commands} answered commands; ${expired} have expired`;
  },

  checks: {
    "a session's commands count once": {
      find: (seen) =>
        wrongActs(
          seen,
          ({ tally, answered, unknown }) => tally !== undefined && (tally < answered || tally > answered + unknown),
        ),
      corrupt: ({ acts }) => Object.assign(acts[0]!, { tally: 5 }),
    },
    "each command gets its own answer": {
      find: (seen) => wrongActs(seen, ({ wrongAnswers }) => wrongAnswers > 0),
      corrupt: ({ acts }) => Object.assign(acts[0]!, { wrongAnswers: 1 }),
    },
    "server requests arrive once and in order": {
      find: (seen) => wrongActs(seen, ({ wrongNotices }) => wrongNotices > 0),
      corrupt: ({ acts }) => Object.assign(acts[0]!, { wrongNotices: 1 }),
    },
    "a call fails only for its own bad input": {
      find: (seen) => wrongActs(seen, ({ errors }) => errors.length > 0),
      corrupt: ({ acts }) => acts[0]!.errors.push("ERR_INVALID_REQUEST: the filling has changed"),
    },
    "a refusal names its limit": {
      find: (seen) =>
        wrongActs(
          seen,
          ({ act, verdict }) =>
            act === "oversize" && verdict !== "" && !verdict.replaceAll(",", "").includes(`${limits.payloadBytesMax}`),
        ),
      corrupt: ({ acts }) => Object.assign(acts[0]!, { act: "oversize" }),
    },
    "an error of a handler reaches its caller": {
      find: (seen) => wrongActs(seen, ({ act, verdict }) => act === "throwing" && !/^$|on purpose/.test(verdict)),
      corrupt: ({ acts }) => Object.assign(acts[0]!, { act: "throwing" }),
    },
    "a session ends for the right reason": {
      *find({ reasons }, { journal }) {
        const ended = new Map<string, string>();
        for (const entry of journal) {
          const [reason = "", sessionId] = entry.kind.split(" ");
          if (sessionId === undefined) continue;
          ended.set(sessionId, reason);
          if (reason !== "Expired" && reason !== reasons[sessionId]) yield finding(entry.readAt, "", entry);
        }
        // A single close or overrun may be lost with a connection or in a restore, but at least one of many must
        // arrive.
        for (const [reason, all] of groupBy(Object.entries(reasons), ([, reason]) => reason)) {
          if (all.length > 5 && all.every(([sessionId]) => ended.get(sessionId) !== reason))
            yield finding(now(), `none of ${all.length} sessions has ended as ${reason}`);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[0]!, { kind: "ClientShutdown s" }),
    },
    "every call ends": {
      find: ({ hungCalls }) => hungCalls,
      corrupt: ({ hungCalls }) => hungCalls.push(finding(0, "a call")),
    },
    "a session lasts for its lease": {
      *find({ acts }, history) {
        const last = new Map(acts.map((act) => [`Expired ${act.sessionId}`, act]));
        for (const end of history.journal) {
          const act = last.get(end.kind);
          if (act === undefined || epochAt(history, act.contactAt) !== epochAt(history, end.readAt)) continue;
          if (end.readAt < act.contactAt + LEASE_MS) yield finding(end.readAt, "", act, end);
        }
      },
      corrupt: ({ acts }) => Object.assign(acts[0]!, { contactAt: 5_000 }),
    },
    "a silent session ends": {
      find: ({ remaining }) => remaining.map((sessionId) => finding(now(), sessionId)),
      corrupt: ({ remaining }) => remaining.push("s"),
    },
  },

  example(example, { acts }) {
    const counts = { answered: 3, unknown: 1, tally: 4, wrongAnswers: 0, wrongNotices: 0 };
    acts.push({ at: 1_000, act: "few", sessionId: "s", contactAt: 1_000, ...counts, errors: [], verdict: "answered" });
    example.now += LEASE_MS;
    example.entry("Expired s", 0);
  },
};

function startChurn(world: World, seen: Seen, number: number): NemesisChild<ChurnMessage, ChurnCommand> {
  const { testbed, random, profile } = world;
  const { isSoak, patienceMs } = profile;
  const settings = { members: testbed.members(number), seed: random.below(2 ** 30), slots: isSoak ? 8 : 3, isSoak };
  const child: NemesisChild<ChurnMessage, ChurnCommand> = new NemesisChild({
    script: "churn.child.ts",
    settings: { ...settings, leaseMs: LEASE_MS, patienceMs } satisfies ChurnSettings,
    log: `${testbed.directory}/churn.log`,
    received(message) {
      if (message.type === "act") seen.acts.push({ ...message, at: now() });
      else if (message.type === "closes") seen.reasons[message.sessionId] = "ClientShutdown";
      else if (message.type === "hung") seen.hungCalls.push(finding(now(), "a call is open long after its time limit"));
      else gauge?.(message);
    },
    ended(how) {
      if (how !== "SIGKILL" && how !== "exit code 0")
        testbed.trouble(`the process of churning clients has exited with ${how}: ${child.outputTail}`);
    },
  });
  const gauge = number === 0 ? undefined : world.gauge("clients", () => child.order({ type: "tellMemory" }));
  return child;
}

/** Sends a request id far ahead of an unanswered one, which hawser's client never does. The server must end the session. */
async function overrunWindow({ world, testbed }: EventContext, { reasons }: Seen): Promise<void> {
  const payload = clientCodec(1).command.encode({ type: "Count", serial: 0, notices: 0, filling: new Uint8Array() });
  const { ports } = await testbed.leader();
  let isOver = false;
  const connection = zmtp.connect(`tcp://127.0.0.1:${ports.tcp}`, {
    lost() {
      isOver = true;
    },
    received(frame) {
      const { message } = decodeServerMessage(frame);
      isOver = message.type !== "SessionCreated";
      if (message.type === "ClientResponse") testbed.trouble("a request beyond the window was answered");
      if (message.type !== "SessionCreated") return;
      reasons[message.sessionId] = "WindowExceeded";
      const request = { requestId: 70_000, lowestPendingRequestId: 1, payload, createdAt: 0 };
      connection.send(encodeClientMessage({ type: "ClientRequest", ...request }, 1));
    },
  });
  const nonce = BigInt(1 + world.random.below(2 ** 30));
  connection.send(encodeClientMessage({ type: "CreateSession", capabilities: { churn: "1" }, nonce }, 1));
  await testbed.until("the server ends a session that overruns its window", () => isOver);
  await connection.close();
}

/** Connects to a server, sends nothing, random bytes or half a greeting, never reads, and leaves after a while. */
function sendGarbage(world: World): void {
  const { random } = world;
  const { ports } = world.anyServer();
  const socket = connect(random.oneOf(ports.tcp, ports.http), "127.0.0.1").unref();
  socket.on("error", () => {});
  setTimeout(() => socket.destroy(), random.wholeBetween(100, 20_000)).unref();
  const halfGreeting = Uint8Array.of(0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, 3, 1);
  if (!random.oneIn(3)) socket.write(random.oneIn(2) ? halfGreeting : random.bytes(random.wholeBetween(1, 5_000)));
}

function wrongActs({ acts }: Seen, isWrong: (act: Act) => boolean): readonly Finding[] {
  return acts.filter(isWrong).map((act) => finding(act.at, "", act));
}
