import type { ApiDefinition } from "hawser/http";
import type { ConsensusEngine, MemberNotes, ServerOptions } from "hawser/server";
import { onTestFinished } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { type Deferred, deferred } from "../../runtime/shared/shell/deferred.ts";
import { buildOffice, office } from "../support/office.ts";
import { SharedLog } from "../support/shared-log.ts";
import { type Answer, post, type Stage, startBank } from "./stage.ts";

export const built: Awaited<ReturnType<typeof buildOffice>> = await buildOffice();

/** A token is the name of its user, which is also the role. A desk may follow, which only version 2 can hold. */
export function userOf({ token }: { readonly token: string }): { name: string; claims: object } {
  const [role = "", desk] = token.split("@");
  return { name: role, claims: { role, desk } };
}

/** Holds up whatever passes it, from `close` until `open`. */
export class Valve {
  waitingCount = 0;
  #closed: Deferred | undefined;

  close(): void {
    this.#closed ??= deferred();
  }

  open(): void {
    this.#closed?.resolve();
    this.#closed = undefined;
  }

  async pass(): Promise<void> {
    this.waitingCount += 1;
    await this.#closed?.promise;
    this.waitingCount -= 1;
  }
}

export interface Member extends Stage {
  /** Holds up the entries that this member proposes, and those that it applies. */
  readonly proposals: Valve;
  readonly entries: Valve;
  /** Holds up its reading of the answers to a roll call. */
  readonly notes: Valve;
  call(token: string, path: string, body?: object): Promise<Answer>;
}

type Name = "a" | "b" | "c";

/** Starts the office, or another service, on three members with a log in memory, of which `a` leads. */
export async function startOffices(
  own: () => Partial<ServerOptions> = () => ({}),
  api: ApiDefinition = built.api,
): Promise<Record<Name, Member> & { readonly log: SharedLog }> {
  const log = new SharedLog("a");
  const [first, second, third] = await freePorts(3);
  const members = { a: `tcp://127.0.0.1:${first}`, b: `tcp://127.0.0.1:${second}`, c: `tcp://127.0.0.1:${third}` };
  const start = async (memberId: Name): Promise<Member> => {
    const [proposals, entries, notes] = [new Valve(), new Valve(), new Valve()];
    const engine = withValves(log.member(memberId), proposals, entries);
    Object.assign(engine, { notes: notesForAll(Object.keys(members), notes) });
    const options = { memberId, address: members[memberId], members, engine, stateMachine: office(built), ...own() };
    const stage = await startBank(api === built.api ? { api, user: userOf } : { api }, options);
    onTestFinished(() => void [proposals.open(), entries.open(), notes.open()]);
    const call = (token: string, path: string, body: object = {}) =>
      post(`${stage.url}/${path}`, body, { authorization: `Bearer ${token}` });
    return { ...stage, proposals, entries, notes, call };
  };
  return { log, a: await start("a"), b: await start("b"), c: await start("c") };
}

/** Each member answers a roll call for all, so that the version can change while a follower lags behind. */
function notesForAll(memberIds: readonly string[], valve: Valve): MemberNotes {
  let own: Uint8Array | undefined;
  return {
    async post(note) {
      own = note;
    },
    async read() {
      await valve.pass();
      return new Map(memberIds.flatMap((memberId) => (own === undefined ? [] : [[memberId, own]])));
    },
  };
}

function withValves(engine: ConsensusEngine, proposals: Valve, entries: Valve): ConsensusEngine {
  const [start, propose] = [engine.start.bind(engine), engine.propose.bind(engine)];
  engine.start = (own) => start({ ...own, onEntry: (entry) => entries.pass().then(() => own.onEntry(entry)) });
  engine.propose = (payload) => proposals.pass().then(() => propose(payload));
  // A rollback ends with a snapshot. This log keeps all entries, so no member reads it.
  engine.saveSnapshot = async (_, chunks) => {
    for await (const _chunk of chunks);
  };
  return engine;
}

/** How many requests wait at the leader for their commit. */
export function pendingAt({ server }: Stage): number {
  return server.sessions().reduce((sum, { requestsPending }) => sum + requestsPending, 0);
}
