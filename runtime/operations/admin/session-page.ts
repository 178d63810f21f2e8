import { limits as replicatedLimits } from "../../protocol/replicated/limits.ts";
import { reservedPrefix } from "../../protocol/shared/negotiation.ts";
import { TimeSlice } from "../../shared/shell/time-slice.ts";
import type { ServedSession } from "../monitoring/server-status.ts";
import type { SessionRow, SessionState, SessionsAnswer, SortKey } from "./answers.ts";
import { limits } from "./limits.ts";

/** Describes which sessions to return. */
export interface SessionsQuestion {
  readonly sort: SortKey;
  readonly descending: boolean;
  /**
   * The filter in lower case: a part of an id, an owner's key, an address or the capabilities. Empty for all sessions.
   */
  readonly filter: string;
  readonly state: SessionState | "all";
  readonly offset: number;
  readonly limit: number;
}

/** Reads the parameters of a request. Returns a text that describes the problem if they are invalid. */
export function readSessionsQuestion(parameters: URLSearchParams): SessionsQuestion | string {
  const {
    sort = "age",
    order = "desc",
    filter = "",
    state = "all",
    offset = "0",
    limit = "50",
    ...others
  } = Object.fromEntries(parameters);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    return `there is no parameter "${cut(unknown)}"; known are sort, order, filter, state, offset and limit`;
  }
  if (!isSortKey(sort)) return `sort is "${cut(sort)}", it must be one of ${Object.keys(SORTED_BY).join(", ")}`;
  if (order !== "asc" && order !== "desc") return `order is "${cut(order)}", it must be asc or desc`;
  if (!isState(state)) return `state is "${cut(state)}", it must be one of ${STATES.join(", ")}`;
  const { adminFilterCharactersMax, adminSessionsPerPageMax, adminSessionsDepthMax } = limits;
  if (filter.length > adminFilterCharactersMax) {
    return `filter has ${filter.length} characters, the limit is ${adminFilterCharactersMax}`;
  }
  const count = countFrom(limit);
  if (count === undefined || count < 1 || count > adminSessionsPerPageMax) {
    return `limit is "${cut(limit)}", it must be a number from 1 to ${adminSessionsPerPageMax}`;
  }
  const first = countFrom(offset);
  if (first === undefined || first + count > adminSessionsDepthMax) {
    const most = adminSessionsDepthMax - count;
    return `offset is "${cut(offset)}", it must be a number from 0 to ${most}: use a filter to see others`;
  }
  return { sort, descending: order === "desc", filter: filter.toLowerCase(), state, offset: first, limit: count };
}

/**
 * Searches the sessions in small steps, so that clients are not delayed, and keeps only the rows that the page needs.
 * `isWanted` tells whether the answer is still needed. Returns `undefined` if it is not.
 */
export async function sessionsPage(
  sessions: Iterable<ServedSession>,
  question: SessionsQuestion,
  isWanted: () => boolean,
): Promise<SessionsAnswer | undefined> {
  const first = new FirstRows(question);
  let total = 0;
  let matching = 0;
  let full = 0;
  const slice = new TimeSlice(limits.adminScanBurstMs);
  for (const session of sessions) {
    total += 1;
    if (isFull(session)) full += 1;
    if (matches(session, question)) {
      matching += 1;
      first.add(session);
    }
    if (!slice.isOver) continue;
    await slice.next();
    if (!isWanted()) return undefined;
  }
  return { total, matching, full, offset: question.offset, rows: first.rows() };
}

/** Keeps the first rows in the wanted order, up to the end of the page. Other rows are soon dropped. */
class FirstRows {
  readonly #question: SessionsQuestion;
  readonly #wanted: number;
  #sessions: ServedSession[] = [];

  constructor(question: SessionsQuestion) {
    this.#question = question;
    this.#wanted = question.offset + question.limit;
  }

  add(session: ServedSession): void {
    this.#sessions.push(session);
    if (this.#sessions.length >= 2 * this.#wanted) this.#trim();
  }

  rows(): readonly SessionRow[] {
    this.#trim();
    return this.#sessions.slice(this.#question.offset).map((session) => rowOf(session, this.#question.filter));
  }

  /** Sorting keeps the order of equal sessions, which is from the oldest to the newest. */
  #trim(): void {
    const { sort, descending } = this.#question;
    const key = SORTED_BY[sort];
    this.#sessions.sort((left, right) => compare(key(left), key(right), descending));
    if (this.#sessions.length > this.#wanted) this.#sessions.length = this.#wanted;
  }
}

function rowOf(session: ServedSession, filter: string): SessionRow {
  return {
    sessionId: session.sessionId,
    state: stateOf(session),
    ageMs: session.ageMs,
    leaseLeftMs: session.leaseLeftMs ?? null,
    sessionTimeoutMs: session.sessionTimeoutMs ?? null,
    requestsPending: session.requestsPending,
    serverRequestsPending: session.serverRequestsPending,
    isFull: isFull(session),
    workHeld: session.workHeld,
    protocolVersion: session.protocolVersion ?? null,
    ...(session.callVersion !== undefined && { callVersion: session.callVersion }),
    owner: session.owner ?? null,
    address: session.address ?? null,
    capabilities: shownCapabilities(session.capabilities, filter),
  };
}

function isFull({ serverRequestsPending }: ServedSession): boolean {
  return serverRequestsPending >= replicatedLimits.serverRequestsPendingMax;
}

function stateOf({ sessionTimeoutMs, leaseLeftMs, connected }: ServedSession): SessionState {
  if (sessionTimeoutMs === undefined) return "unknown";
  if (leaseLeftMs === undefined) return "ending";
  return connected ? "connected" : "detached";
}

/** Capabilities that match the filter come first, because the end of a long text is cut off. */
function shownCapabilities(capabilities: Capabilities, filter: string): string {
  const all = capabilityTexts(capabilities);
  const found = filter === "" ? all : all.filter((text) => text.toLowerCase().includes(filter));
  const text = [...new Set([...found, ...all])].join(", ");
  const { adminCapabilitiesCharactersMax: max } = limits;
  return text.length <= max ? text : `${text.slice(0, max - 1)}…`;
}

/** The application's own capabilities come before those that every client of hawser has. */
function capabilityTexts(capabilities: Capabilities): readonly string[] {
  const texts = Object.entries(capabilities).map(([name, value]) => `${name}=${value}`);
  const isCommon = (text: string): boolean => text === "client=hawser" || text.startsWith(reservedPrefix);
  return [...texts.filter((text) => !isCommon(text)), ...texts.filter(isCommon)];
}

function matches(session: ServedSession, { filter, state }: SessionsQuestion): boolean {
  if (state !== "all" && state !== stateOf(session)) return false;
  if (filter === "") return true;
  const { sessionId, owner, address, capabilities } = session;
  const isFound = (text: string | undefined): boolean => text?.toLowerCase().includes(filter) === true;
  return [sessionId, owner, address].some(isFound) || isFound(wholeText(capabilities));
}

/** This runs for every session that is searched. A loop takes half the time of a list. */
function wholeText(capabilities: Capabilities): string {
  let text = "";
  for (const name in capabilities)
    text += text === "" ? `${name}=${capabilities[name]}` : `, ${name}=${capabilities[name]}`;
  return text;
}

/** Missing values come last in either direction. */
function compare(left: Sortable, right: Sortable, descending: boolean): number {
  if (left === right) return 0;
  if (left === undefined) return 1;
  if (right === undefined) return -1;
  return left < right === descending ? 1 : -1;
}

type Capabilities = ServedSession["capabilities"];

function isSortKey(value: string): value is SortKey {
  return Object.hasOwn(SORTED_BY, value);
}

function isState(value: string): value is SessionState | "all" {
  return (STATES as readonly string[]).includes(value);
}

function countFrom(text: string): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

function cut(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}

const STATES: readonly (SessionState | "all")[] = ["all", "connected", "detached", "ending", "unknown"];

type Sortable = string | number | undefined;

const SORTED_BY: Readonly<Record<SortKey, (session: ServedSession) => Sortable>> = {
  sessionId: (session) => session.sessionId,
  state: stateOf,
  age: (session) => session.ageMs,
  leaseLeft: (session) => session.leaseLeftMs,
  requestsPending: (session) => session.requestsPending,
  serverRequestsPending: (session) => session.serverRequestsPending,
  workHeld: (session) => session.workHeld,
  protocolVersion: (session) => session.protocolVersion,
  callVersion: (session) => session.callVersion,
  owner: (session) => session.owner,
  address: (session) => session.address,
};
