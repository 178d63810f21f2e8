import type { SessionRow, SortKey } from "../answers.ts";
import { formatDuration, formatNumber } from "./format.ts";

/** One column of the table of sessions. */
export interface Column {
  readonly title: string;
  /** The explanation that the user can open. */
  readonly meaning: string;
  /** The server's name for this column when it sorts by it; `undefined` if sessions cannot be sorted by it. */
  readonly sort: SortKey | undefined;
  readonly text: (row: SessionRow) => string;
  /** Set for numbers, which are aligned to the right. */
  readonly isNumber?: true;
}

/** The columns in their order. The first one names the session. */
export const COLUMNS: readonly Column[] = [
  {
    title: "Session",
    meaning: "The beginning of the session's id. Open the row to see the whole id and all other details.",
    sort: "sessionId",
    text: ({ sessionId }) => beginning(sessionId),
  },
  {
    title: "State",
    meaning:
      "connected; detached: the session has no connection, and ends with its lease; ending: the end is on its way into the log; unknown on a follower, and while the server does not answer.",
    sort: "state",
    text: ({ state }) => state,
  },
  {
    title: "Owner",
    meaning: "The session's owner: a public key, or the user of a web page.",
    sort: "owner",
    text: ownerText,
  },
  {
    title: "Capabilities",
    meaning: "The capabilities that the client declared, those of the application first.",
    sort: undefined,
    text: ({ capabilities }) => capabilities || "–",
  },
  { title: "Age", meaning: "The time since the session was created.", sort: "age", text: ageText, isNumber: true },
  {
    title: "Lease left",
    meaning: "The time until the session expires without a keep-alive from its client, and its full timeout.",
    sort: "leaseLeft",
    text: leaseText,
    isNumber: true,
  },
  {
    title: "Pending",
    meaning: "Commands and queries without an answer.",
    sort: "requestsPending",
    text: ({ requestsPending }) => formatNumber(requestsPending),
    isNumber: true,
  },
  {
    title: "To client",
    meaning:
      "Requests of the service that the client has not acknowledged. full: the limit is reached, and further requests are lost.",
    sort: "serverRequestsPending",
    text: ({ serverRequestsPending, isFull }) => `${formatNumber(serverRequestsPending)}${isFull ? " full" : ""}`,
    isNumber: true,
  },
  {
    title: "Jobs",
    meaning: "Jobs that the session holds and has not completed.",
    sort: "workHeld",
    text: ({ workHeld }) => formatNumber(workHeld),
    isNumber: true,
  },
  {
    title: "Release",
    meaning: "The service's release in which the client calls. An HTTP API has none, because its callers have many.",
    sort: "callVersion",
    text: ({ callVersion }) => String(callVersion ?? "–"),
    isNumber: true,
  },
  {
    title: "Protocol",
    meaning: "The version of hawser's protocol on the connection.",
    sort: "protocolVersion",
    text: ({ protocolVersion }) => (protocolVersion === null ? "–" : String(protocolVersion)),
    isNumber: true,
  },
  {
    title: "Address",
    meaning: "The address of the client.",
    sort: "address",
    text: ({ address }) => address?.replace(/^tcp:\/\//, "") ?? "–",
  },
];

function beginning(whole: string): string {
  return `${whole.slice(0, 8)}…`;
}

/** Formats the owner. A key is shortened like an id, but a user's name is not, because three letters would not identify it. */
function ownerText({ owner }: SessionRow): string {
  if (owner === null) return "–";
  return owner === "app" || owner.startsWith("user ") ? owner : beginning(owner);
}

function ageText({ ageMs }: SessionRow): string {
  return formatDuration(ageMs);
}

function leaseText({ leaseLeftMs, sessionTimeoutMs }: SessionRow): string {
  if (leaseLeftMs === null || sessionTimeoutMs === null) return "–";
  return `${formatDuration(leaseLeftMs)} of ${formatDuration(sessionTimeoutMs)}`;
}
