import type { Member, SessionRejected } from "../../generated/protocol/messages.ts";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { visibleText } from "../../runtime/protocol/shared/visible-text.ts";
import { parseTcpAddress } from "../../runtime/transport/network/tcp-address.ts";
import { printable } from "../../runtime/transport/zmtp/zmtp-error.ts";
import { type Finding, type Outcome, problem, warning } from "./finding.ts";
import type { SessionAnswer } from "./session-check.ts";

/** The answer of a server that has created a session. */
export type CreatedSession = Extract<SessionAnswer, { readonly type: "created" }>;

/** Another member to visit. */
export interface Redirection {
  readonly type: "redirected";
  readonly leader: Member;
}

/** Interprets the answer to the request for a session: a session, the leader's address, or a problem. */
export function sessionOutcome(
  answer: SessionAnswer,
  { address, timeoutMs }: { readonly address: string; readonly timeoutMs: number },
): Outcome<CreatedSession | Redirection> {
  switch (answer.type) {
    case "created":
      return createdOutcome(answer);
    case "rejected":
      return rejectedOutcome(answer.message, answer.version, address);
    case "closed":
      return answer.message.reason === "NotLeaderAnymore"
        ? leaderOutcome({ leaderId: answer.message.leaderId, members: [] }, address)
        : droppedProblem(`it said "${answer.message.reason}"`);
    case "unreadable":
      return unreadableProblem(answer);
    case "lost":
      return droppedProblem(answer.reason);
    case "none":
      return problem(
        "no-answer",
        `The service at this address speaks ZMTP, but did not answer the request for a session within ${timeoutMs} ms.`,
        "A hawser server does this if it is overloaded or cannot commit: check its load, its disk and its cluster. If the port belongs to another ZeroMQ service, correct the port.",
      );
  }
}

function createdOutcome(answer: CreatedSession): Outcome<CreatedSession> {
  const { version, message } = answer;
  const leader = message.leaderId === undefined ? "" : `, ${visibleText(message.leaderId)} leads`;
  const detail = `opened, protocol version ${version}${leader}`;
  return version === 1 ? { value: answer, detail, warnings: [oldVersion] } : { value: answer, detail };
}

const oldVersion: Finding = warning(
  "old-version",
  "The server speaks only version 1 of the protocol. It does not report the reasons for a refusal, the cluster's members or its clock, and does not support session timeouts and batches.",
  "Update the server, or remove protocolVersionMax: 1 from its options. Until then clients work without these features.",
);

function rejectedOutcome(
  rejected: SessionRejected,
  version: number,
  address: string,
): Outcome<CreatedSession | Redirection> {
  const { reason, retryAfter, detail } = rejected;
  switch (reason) {
    case "NotLeader":
      return leaderOutcome(rejected, address);
    case "Unauthorized":
      return problem(
        "unauthorized",
        `The server knows this client and does not let it have a session: "${visibleText(detail ?? "no reason was given")}"`,
        "Give --key the file of an authorized client. The server's option authorize decides, and a service with rules also needs the client's claims, for example in CALLER_CLAIMS.",
      );
    case "Overloaded":
      return problem(
        "overloaded",
        `The server cannot accept another session now, and asks the client to retry after ${retryAfter ?? 0} ms.`,
        "Try again then. If the problem persists, check how many sessions exist and which clients open them. The server's option admission sets the rates.",
      );
    case "ClusterUnavailable":
      return problem(
        "cluster-unavailable",
        `The server leads, but cannot commit or decide anything at present. It asks the client to retry after ${retryAfter ?? 0} ms.`,
        "Check the server's store, the majority of its cluster, and the function in its option authorize.",
      );
    case "UnsupportedVersion":
      return tooNewProblem("it does not speak version 1, in which every handshake begins");
    case "InvalidCapabilities":
    case "Other":
    case "SessionExpired":
      return problem("refused", refusedText(reason, version), refusedRemedy);
  }
}

function refusedText(reason: string, version: number): string {
  const silence = version === 1 ? " Version 1 of the protocol cannot give more details." : "";
  return `The server refused the session: ${reason}.${silence}`;
}

const refusedRemedy =
  "The server's log gives the reason. With version 1, Other can mean that the server is full, or that it does not admit this client.";

/**
 * Handles an answer from a member that does not lead. If it reports the leader's address, the doctor continues there,
 * as a client would.
 */
function leaderOutcome(
  { leaderId, members }: Pick<SessionRejected, "leaderId" | "members">,
  address: string,
): Outcome<Redirection> {
  if (leaderId === undefined) {
    return problem(
      "no-leader",
      "The member does not lead, and knows no leader.",
      "An election takes only seconds, so try again. If the problem persists, most of the cluster's members, or the store that they share, cannot be reached: check the other members.",
    );
  }
  const leader = members.find((member) => member.memberId === leaderId);
  if (leader === undefined || !isTcpAddress(leader.address)) {
    const where =
      leader === undefined
        ? "does not say where that is"
        : `says "${visibleText(leader.address)}", which is not an address`;
    return problem(
      "leader-address-unknown",
      `The member does not lead, ${visibleText(leaderId)} does, and the member ${where}.`,
      "Run the doctor at the leader's address. Give the servers the option members, or list every member in the clients' members.",
    );
  }
  const where = `${visibleText(leaderId)} at ${leader.address}`;
  const found = warning(
    "not-leader",
    `The member at ${address} does not lead, ${where} does. Clients are redirected to it.`,
    "Nothing, if the leader is healthy: see the steps that follow.",
  );
  return { value: { type: "redirected", leader }, detail: `refused: ${where} leads`, warnings: [found] };
}

/** The address comes from a server, so it is checked. */
function isTcpAddress(address: string): boolean {
  try {
    parseTcpAddress(address, "connect");
    return true;
  } catch {
    return false;
  }
}

function unreadableProblem({ frame, error }: Extract<SessionAnswer, { type: "unreadable" }>): Outcome<never> {
  if (error.code === "ERR_WIRE_UNSUPPORTED_VERSION") return tooNewProblem(error.message);
  const begins = printable(Buffer.from(frame.subarray(0, shownBytes)).toString("latin1"));
  return problem(
    "not-hawser",
    `The service at this address speaks ZMTP, but its answer is not a message of hawser: ${error.message}; it begins with "${begins}".`,
    "Check the port, which belongs to another ZeroMQ service.",
  );
}

function tooNewProblem(why: string): Outcome<never> {
  return problem(
    "too-new",
    `The server is too new for this client: ${why}.`,
    `Update hawser on this machine, which speaks up to version ${newestVersion} of the protocol.`,
  );
}

function droppedProblem(reason: string): Outcome<never> {
  return problem(
    "dropped",
    `The server closed the connection instead of answering the request for a session: ${reason}.`,
    "The log of a hawser server gives the reason: it is stopping, or this client asks too often. If the port belongs to another ZeroMQ service, correct the port.",
  );
}

const shownBytes = 16;
