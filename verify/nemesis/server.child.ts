/** Runs one server of the fault test in its own process: `server.child.ts SETTINGS`. It reports to its parent. */
import { httpApi } from "hawser/http";
import { type Application, type ConsensusEngine, startServer, typed } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { webSocketServer } from "hawser/transport/websocket/server";
import { gatewayClient } from "../../runtime/server/gateway-door.ts";
import { createZmtpTransport } from "../../runtime/transport/zmtp/index.ts";
import { serverCodec } from "./generated/codec.ts";
import { api } from "./http-reads.ts";
import type { ServerMessage, ServerOrder, ServerSettings } from "./process-messages.ts";
import { Registers } from "./registers.ts";

const settings: ServerSettings = JSON.parse(process.argv[2] ?? "");

/** Late messages, such as an error of an interrupted snapshot, are ignored if the parent has already disconnected. */
function tell(message: ServerMessage): void {
  if (process.connected) process.send?.(message);
}

/** Wraps an engine to report its leaderships and snapshots. In the negative control it also skips the read barrier. */
function observed(engine: ConsensusEngine): ConsensusEngine {
  return {
    get leadership() {
      return engine.leadership;
    },
    savesOnEveryMember: engine.savesOnEveryMember,
    notes: engine.notes,
    handOver: async (timeoutMs) => engine.handOver?.(timeoutMs),
    invite: async (memberId, timeoutMs) => engine.invite?.(memberId, timeoutMs),
    start(application) {
      const observedApplication: Application = {
        ...application,
        async onSnapshot(snapshot) {
          await application.onSnapshot(snapshot);
          tell({ type: "restored", index: snapshot.index });
        },
        onLeadership(leadership) {
          tell(leadership.role === "leader" ? { type: "leads", term: leadership.term } : { type: "follows" });
          application.onLeadership(leadership);
        },
      };
      return engine.start(observedApplication);
    },
    propose: (payload) => engine.propose(payload),
    readBarrier: () => (settings.skipsBarrier === "leader" ? Promise.resolve({ index: 0 }) : engine.readBarrier()),
    followerBarrier: async () =>
      (settings.skipsBarrier === "follower" ? undefined : engine.followerBarrier?.()) ?? { index: 0 },
    saveSnapshot: (index, chunks) => engine.saveSnapshot(index, chunks),
    stop: () => engine.stop(),
  };
}

const { memberId, address, webAddress, endpoints, prefix, electionTimeoutMs, snapshotEntries, snapshotDirectory } =
  settings;
const registers = new Registers(settings.release, (checkpoint) => tell({ type: "checkpoint", checkpoint }));
const server = await startServer({
  memberId,
  address: settings.members[memberId] ?? "",
  curve: { keys: settings.keys, clientKeys: [settings.keys.publicKey] },
  alsoAt: [
    { address, transport: createZmtpTransport() },
    { address: webAddress, transport: webSocketServer() },
  ],
  engine: observed(
    etcdEngine({
      endpoints,
      memberId,
      prefix,
      electionTimeoutMs,
      snapshots:
        snapshotDirectory === undefined
          ? undefined
          : { directory: snapshotDirectory, address: "http://127.0.0.1:0", inEtcd: false },
      onReport: (report) => tell({ type: "trouble", isFault: false, text: JSON.stringify(report) }),
    }),
  ),
  stateMachine: typed(serverCodec, registers),
  snapshotEntries,
  logFormatMax: settings.beginsInFormat1 && settings.release === 1 ? 1 : undefined,
  onReport(report) {
    if (report.type === "diverged") tell({ type: "trouble", isFault: true, text: JSON.stringify(report) });
    if (report.type === "stateMachineError" || report.type === "snapshotFailed") {
      const text = `${report.type}: ${report.error instanceof Error ? report.error.message : report.error}`;
      tell({ type: "trouble", isFault: report.type === "stateMachineError", text });
    }
  },
});

// Only the gateway gets the addresses of the members, because they would lead clients past their links.
const route = server.openGateway();
server.openGateway = () => ({
  ...route,
  members: () => ({ ...settings.members, ...route.members() }),
  async queryAsFollower(...query) {
    const answer = await route.queryAsFollower(...query);
    if (answer !== undefined) tell({ type: "readAsFollower" });
    return answer;
  },
});
const http = httpApi({ server, api });
await http.listen({ address: settings.httpAddress });

async function upgrade(version: number): Promise<void> {
  // An upgrade reads the members' names at once. Clients must not learn the addresses, which lead past their links.
  server.setMembers(settings.members);
  const upgraded = server.upgrade({ version, timeoutMs: 3_000 });
  server.setMembers({});
  try {
    tell({ type: "upgraded", ...(await upgraded) });
  } catch (error) {
    tell({ type: "trouble", isFault: false, text: `upgrade: ${error instanceof Error ? error.message : error}` });
  }
}

process.on("message", (order: ServerOrder) => {
  if (order.type === "upgrade") {
    void upgrade(order.version);
    return;
  }
  if (order.type === "move") {
    server
      .moveLeadership({ to: order.to })
      .catch((error) => tell({ type: "trouble", isFault: false, text: `move: ${error}` }));
    return;
  }
  // The session of a killed server's gateway may expire between two reports.
  const sessions = server.sessions().filter(({ capabilities }) => capabilities["client"] !== gatewayClient);
  const sessionIds = sessions.map(({ sessionId }) => sessionId);
  const { appliedIndex, version = 0 } = server.status();
  tell({ type: "state", appliedIndex, digest: registers.checkpoint.digest, version, sessionIds });
});
process.on("SIGTERM", () => void http.stop().then(() => server.stop()));
// The parent process has ended.
const orphaned = () => process.exit(1);
process.on("disconnect", orphaned);
tell({ type: "serving" });
await server.stopped;
process.off("disconnect", orphaned).disconnect();
