/**
 * `--roll-back`: opens the real store with a server that listens only in memory, and activates the previous release. Each
 * step is an ordinary entry of the log, so another run continues where a killed one has stopped.
 */
import { setTimeout as delay } from "node:timers/promises";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import { FOR_ROLLBACK } from "../protocol/replicated/migrator.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { checkServerOptions } from "../server/options.ts";
import { Server } from "../server/server.ts";
import { safeLogger } from "../shared/telemetry/logging.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import { createMemoryTransport } from "../transport/memory.ts";
import { Certificates } from "./certificates.ts";
import { lineLogger } from "./line-logger.ts";
import { membershipOf } from "./membership.ts";
import { type ProgramOptions, serverOptionsIn } from "./options.ts";
import { membershipOn } from "./own-engine.ts";
import type { Settings } from "./settings.ts";
import { optionsFrom } from "./start-service.ts";

/** Resolves with the previous version, once its code can start. */
export async function rollBack(program: ProgramOptions, settings: Settings): Promise<number> {
  const stateMachine = machineForRollback(program.stateMachine);
  const version = versionsOf(stateMachine).version - 1;
  const logger = lineLogger(settings, process.stderr);
  const membership = await (program.engine === undefined
    ? membershipOf(settings, new Certificates(settings, safeLogger(logger)), true)
    : membershipOn(program.engine, settings));
  const { alsoAt: _alsoAt, ...own } = serverOptionsIn(program);
  let lacksLastSnapshot = false;
  const options = checkServerOptions({
    ...own,
    ...optionsFrom(settings, program),
    stateMachine,
    ...membership,
    address: "memory://roll-back",
    // The store knows its members by their real addresses, to which this server never connects.
    transport: { ...createMemoryTransport(), checkAddress() {} },
    snapshotAtStop: true,
    logger,
    onReport({ type }) {
      lacksLastSnapshot ||= type === "snapshotSkipped";
    },
  });
  const server = new Server({ ...options, onlyRollsBack: true });
  try {
    await server.start();
    await becomeLeader(server, settings);
    await server.rollBackAlone(version, settings.acceptsLoss);
  } finally {
    await server.stop();
  }
  if (!lacksLastSnapshot) return version;
  const advice = "raise STOP_SNAPSHOT_TIMEOUT_MS or fix the cause in the log, and run --roll-back again";
  throw new EngineError("ERR_STORE_FAILED", `the snapshot from which the old code starts was not stored: ${advice}`);
}

export function machineForRollback(
  given: StateMachine & { readonly [FOR_ROLLBACK]?: () => StateMachine },
): StateMachine {
  const machine = given[FOR_ROLLBACK]?.() ?? given;
  const { version, oldestVersion } = versionsOf(machine);
  if (oldestVersion < version) return machine;
  if (version === 1)
    throw new InvalidArgumentError("this is the code of the first release: use that of the active one");
  const advice =
    FOR_ROLLBACK in given
      ? "oldest has retired it, so restore a backup from before the upgrade"
      : `keep its behaviour, and set oldestVersion: ${version - 1}`;
  throw new InvalidArgumentError(`this code cannot run version ${version - 1}: ${advice}`);
}

/** A leader that was killed keeps its role until the others have missed its heartbeats. */
async function becomeLeader(server: Server, settings: Settings): Promise<void> {
  const endsAt = performance.now() + LEADER_WAIT_MS + 3 * (settings.number("electionTimeoutMs") ?? 0);
  for (let role = server.leadership; role.role !== "leader"; role = server.leadership) {
    if (performance.now() > endsAt) {
      const problem = role.leader === undefined ? "this member is not elected" : `${role.leader} still leads`;
      throw new EngineError("ERR_MEMBERS_NOT_READY", `${problem}: stop all members first`);
    }
    await Promise.race([server.stopped, delay(POLL_MS)]);
  }
}

const LEADER_WAIT_MS = 10_000;
const POLL_MS = 50;
