import type { ServerMessage } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import type { Call } from "../../runtime/protocol/client/call.ts";
import type { RequestError, SessionError } from "../../runtime/protocol/shared/errors.ts";
import { checkRegister, type RegisterOperation } from "../shared/linearizability.ts";
import type { RegisterCommand } from "./application.ts";
import type { MemberChecks, MemberProcess } from "./member-process.ts";
import type { ConnectionEnd, Link } from "./network.ts";
import type { Oracle } from "./oracle.ts";
import { check } from "./violation.ts";
import type { World } from "./world.ts";

/** A pending call. */
export interface OpenCall extends RegisterCommand {
  readonly calledAt: number;
  /** The call as given to the core. */
  readonly asked: Call;
  /** Whether its process uses request ids that another one has used. */
  readonly isOfTwin?: boolean;
}

interface CheckedWorld extends World {
  readonly oracle: Oracle;
}

/** Checks all events of a world against the guarantees. */
export class Checks implements MemberChecks {
  readonly #world: CheckedWorld;
  /** The operations on each register as callers saw them. */
  readonly #histories = new Map<number, RegisterOperation[]>();
  /** Commands that were reported as not applied. */
  readonly #notApplied = new Set<number>();

  constructor(world: CheckedWorld) {
    this.#world = world;
  }

  // ---------------------------------------------------------------- what callers are told

  resolved(call: OpenCall, result: number): void {
    const { oracle } = this.#world;
    this.#world.count("call answered");
    this.#record(call, result);
    if (call.verb === "read") return;
    const fate = oracle.commands.get(call.number);
    if (call.isOfTwin) {
      check(fate !== undefined, "own answer", () => `command ${call.number} has got the answer of another command`);
    }
    check(
      fate !== undefined,
      "answered means committed",
      () => `command ${call.number} was answered and is not in the log`,
    );
    check(!fate.isRefused && fate.result === result, "honest outcome", () => {
      return `command ${call.number} was answered with ${result}, the log says ${fate.isRefused ? "refused" : fate.result}`;
    });
  }

  rejected(call: OpenCall, { code, outcome }: RequestError | SessionError): void {
    const fate = this.#world.oracle.commands.get(call.number);
    const told = () => `caller ${call.number} was told ${code}, ${outcome}; the log says ${JSON.stringify(fate)}`;
    this.#world.count(`call ended with ${code}`);
    if (call.isOfTwin) {
      const isTrue = outcome !== "applied" || fate !== undefined;
      check(isTrue, "own answer", told);
      if (code === "ERR_UNSUPPORTED") this.#world.count("used id refused");
    } else if (code === "ERR_RESPONSE_EVICTED") {
      check(fate !== undefined && !fate.isRefused, "honest outcome", told);
      // The answer to a pending command is only forgotten if the cache is full.
      const isFull = this.#world.profile.limits.cachedResponseBytesMax !== undefined;
      check(
        isFull,
        "honest outcome",
        () => `the answer to ${call.number} was forgotten although the cache had space for it`,
      );
    }
    if (code === "ERR_INVALID_REQUEST" && !call.isOfTwin) check(call.verb === "refuse", "honest outcome", told);
    if (outcome === "applied") check(fate !== undefined, "honest outcome", told);
    if (outcome === "not-applied") this.#notApplied.add(call.number);
    else this.#record(call, undefined);
  }

  /** Records that the process of a call's client has exited. */
  forgotten(call: OpenCall): void {
    this.#record(call, undefined);
  }

  /** A client was told that its session has ended. */
  expired({ name }: ConnectionEnd, sessionId: string | undefined): void {
    check(sessionId === undefined || !this.#world.oracle.isLiving(sessionId), "session kept", () => {
      return `${name} is told that ${sessionId} has expired, and the log does not say so`;
    });
  }

  /** Checks a server's message to a client, such as a refusal of its session. */
  heard({ name, link }: ConnectionEnd, message: ServerMessage): void {
    if (message.type !== "SessionRejected" || message.reason !== "Unauthorized") return;
    check(link?.isAllowed === false, "session kept", () => `${name} is refused its session, and nobody has decided so`);
    this.#world.count("session refused");
  }

  // ---------------------------------------------------------------- what members do

  /** Checks a member's message to a client, such as the assignment of a session. */
  said({ memberId }: MemberProcess, link: Link, message: ServerMessage): void {
    if (message.type !== "SessionCreated" && message.type !== "SessionContinued") return;
    const sessionId = message.type === "SessionCreated" ? message.sessionId : (link.asked?.sessionId ?? "");
    const owner = this.#world.oracle.sessions.get(sessionId)?.owner;
    const { name, identity } = link.client;
    check(owner === identity.publicKey, "own session", () => {
      return `${memberId} gives ${sessionId} of ${owner} to ${name}, whose key is ${identity.publicKey}`;
    });
    const isAsked = this.#world.profile.access?.authorizes ?? false;
    check(!isAsked || link.isAllowed === true, "authorized", () => {
      return `${memberId} gives ${sessionId} to ${name}, and nobody has said that it may`;
    });
  }

  /** Checks the state of a member after an entry, or after a snapshot. */
  applied(member: MemberProcess, index: number): void {
    const { digests } = this.#world.oracle;
    check(member.application.digest === digests[index], "members agree", () => {
      return `after entry ${index} the state of ${member.memberId} is not what the log says`;
    });
    if (index % 16 === 0) this.#bounded(member);
  }

  /** Checks a snapshot that a member has loaded. */
  loaded(member: MemberProcess, index: number): void {
    this.applied(member, index);
    this.#bounded(member);
  }

  // ---------------------------------------------------------------- the end

  /** Checks the end of a world: all results must be correct, and nothing may be left over. */
  atRest(): void {
    const { oracle, members } = this.#world;
    for (const number of this.#notApplied) {
      check(
        !oracle.hasApplied(number),
        "honest outcome",
        () => `command ${number}, said not to be applied, was applied`,
      );
    }
    this.#linearizable();
    const living = oracle.living.map(({ sessionId }) => sessionId);
    const wanted = this.#world.clients.map(({ sessionId }) => sessionId).sort();
    check(living.slice().sort().join() === wanted.join(), "bounded memory", () => {
      return `the sessions ${living.join()} are left, clients have ${wanted.join()}`;
    });
    for (const member of members) this.#nothingLeft(member, living);
  }

  #linearizable(): void {
    for (const [key, history] of this.#histories) {
      const verdict = checkRegister(history);
      if (verdict === "undecided") this.#world.count("history undecided");
      check(verdict !== "not linearizable", "linearizable", () => {
        return `no order of the ${history.length} operations on key ${key} explains what they saw`;
      });
    }
  }

  #nothingLeft(member: MemberProcess, living: readonly string[]): void {
    const sessions = [...member.replicated.sessions.values()];
    check(sessions.map(({ sessionId }) => sessionId).join() === living.join(), "members agree", () => {
      return `${member.memberId} has the sessions ${sessions.map(({ sessionId }) => sessionId).join()}, the log ${living.join()}`;
    });
    for (const { sessionId, responses, outbox } of sessions) {
      check(responses.size <= 1, "bounded memory", () => {
        return `${member.memberId} keeps ${responses.size} answers of ${sessionId}, which waits for none`;
      });
      check(outbox.length === 0, "server requests", () => {
        return `${member.memberId} keeps ${outbox.length} server requests of ${sessionId}, which has them all`;
      });
    }
  }

  /** Checks that sessions only keep the answers that their clients may request again. */
  #bounded(member: MemberProcess): void {
    const { oracle, consensus } = this.#world;
    const isUpToDate = member.replicated.appliedIndex === consensus.committedIndex;
    for (const { sessionId, outbox, responses } of member.replicated.sessions.values()) {
      const told = () =>
        `${member.memberId} keeps ${outbox.length} server requests and ${responses.size} answers of ${sessionId}`;
      check(
        outbox.length <= limits.serverRequestsPendingMax && responses.size <= limits.requestWindow,
        "bounded memory",
        told,
      );
      const fate = oracle.sessions.get(sessionId);
      if (!isUpToDate || fate === undefined) continue;
      let kept = 0;
      for (const requestId of fate.commands.keys()) if (requestId >= fate.lowestPendingRequestId) kept += 1;
      const waiting = fate.serverRequests.length - fate.acknowledgedId;
      check(responses.size === kept && outbox.length === waiting, "members agree", () => {
        return `${told()}, the log has ${waiting} and ${kept}`;
      });
    }
  }

  #record({ verb, key, number, calledAt }: OpenCall, seen: number | undefined): void {
    if (verb !== "swap" && (verb !== "read" || seen === undefined)) return;
    const history = this.#histories.get(key) ?? [];
    this.#histories.set(key, history);
    const returnedAt = seen === undefined ? Number.POSITIVE_INFINITY : this.#world.newOrder();
    history.push({ type: verb, written: number, seen, calledAt, returnedAt });
  }
}
