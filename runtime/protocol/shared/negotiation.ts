import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { Capabilities } from "../../../generated/protocol/messages.ts";

/**
 * How two peers agree on a protocol version, and what a client states in version 1 for the sake of later versions.
 *
 * A deployed server stops reading a socket for good after one frame that it cannot decode, and an older server may have
 * replaced the one that listened at an address before. So a client opens every connection in version 1. It offers its
 * versions in the capabilities of its session, which a deployed server stores without reading them. They are replicated
 * with the session, so every member that is asked to continue the session finds them. The server answers the handshake
 * in the highest version that both sides speak, and this sets the version of all later frames in both directions. The
 * next handshake begins again.
 */

/** Capabilities with this prefix belong to the protocol, not to the application. */
export const reservedPrefix = "zraft-";

/** The capability of the session that a member's routes share. Its commands are refused where another client's would be postponed. */
export const manyCallersCapability = "zraft-many-callers";

/** What a client states about itself in its capabilities. */
export interface ClientOffer {
  /** The newest version that the client speaks. */
  readonly protocolVersionMax: number;
  /** The session timeout that the client asks for. */
  readonly sessionTimeoutMs: number | undefined;
  /** How many jobs the client takes at once. Only a client with job handlers sets it. */
  readonly jobsMax?: number | undefined;
  /** The versions of the application's schema in which a worker reads its jobs. */
  readonly jobVersions?: readonly number[] | undefined;
  /** Whether the client is a gateway that understands job notices, and confirms its jobs. */
  readonly takesNotices?: boolean | undefined;
}

/** Adds the client's offer to the application's capabilities. A client that speaks only version 1 adds nothing. */
export function withOffer(capabilities: Capabilities, offer: ClientOffer): Capabilities {
  const { protocolVersionMax, sessionTimeoutMs, jobsMax, jobVersions } = offer;
  if (protocolVersionMax === 1) return capabilities;
  const asked = sessionTimeoutMs === undefined ? {} : { [TIMEOUT_NAME]: String(Math.ceil(sessionTimeoutMs)) };
  const jobs = jobsMax === undefined ? {} : { [JOBS_MAX_NAME]: String(jobsMax) };
  const read = jobVersions === undefined ? {} : { [JOB_VERSIONS_NAME]: jobVersions.join(",") };
  const notices = offer.takesNotices === true ? { [NOTICES_NAME]: "1" } : {};
  return { ...capabilities, [VERSIONS_NAME]: `1..${protocolVersionMax}`, ...asked, ...jobs, ...read, ...notices };
}

/** The session timeout that a client's capabilities ask for. */
export function askedTimeoutMs(capabilities: Capabilities): number | undefined {
  const text = capabilities[TIMEOUT_NAME] ?? "";
  return TIMEOUT_FORM.test(text) ? Number(text) : undefined;
}

/** How many jobs a client takes at once; `undefined` for a client without job handlers. */
export function askedJobsMax(capabilities: Capabilities): number | undefined {
  const text = capabilities[JOBS_MAX_NAME] ?? "";
  return JOBS_MAX_FORM.test(text) ? Number(text) : undefined;
}

/** The versions of the application's schema that a worker reads; `undefined` if it names none. */
export function askedJobVersions(capabilities: Capabilities): readonly number[] | undefined {
  return versionsIn(capabilities[JOB_VERSIONS_NAME] ?? "");
}

/** Reads a list of versions such as `1, 2`; `undefined` for any other text. */
export function versionsIn(text: string): readonly number[] | undefined {
  const parts = text.split(",").map((part) => part.trim());
  return parts.every((part) => /^[1-9]\d{0,8}$/.test(part)) ? parts.map(Number) : undefined;
}

/**
 * Describes the problem with the offer in a handshake of version `version`. An invalid offer must be refused: ignoring
 * it would silently keep a client at version 1.
 */
export function offerProblem(capabilities: Capabilities, version: ProtocolVersion): string | undefined {
  const versions = capabilities[VERSIONS_NAME];
  if (versions !== undefined) {
    const [first = Number.NaN, last = Number.NaN] = VERSIONS_FORM.exec(versions)?.slice(1).map(Number) ?? [];
    if (!(first <= version && version <= last)) {
      return `${VERSIONS_NAME} is "${shortened(versions)}", it must be two versions around ${version}, such as 1..2`;
    }
  }
  const jobsMax = capabilities[JOBS_MAX_NAME];
  if (jobsMax !== undefined && !JOBS_MAX_FORM.test(jobsMax)) {
    return `${JOBS_MAX_NAME} is "${shortened(jobsMax)}", it must be a whole number from 1 to 9999`;
  }
  const read = capabilities[JOB_VERSIONS_NAME];
  if (read !== undefined && versionsIn(read) === undefined) {
    return `${JOB_VERSIONS_NAME} is "${shortened(read)}", it must be a list of versions such as 1,2`;
  }
  const timeout = capabilities[TIMEOUT_NAME];
  if (timeout === undefined || TIMEOUT_FORM.test(timeout)) return undefined;
  return `${TIMEOUT_NAME} is "${shortened(timeout)}", it must be a whole number of milliseconds from 1 to 9999999999`;
}

/**
 * The version in which a handshake is answered, and which the connection then uses: the highest that both sides speak.
 * An unreadable offer is ignored.
 */
export function answerVersion(
  version: ProtocolVersion,
  capabilities: Capabilities,
  versionMax: ProtocolVersion,
): ProtocolVersion {
  const offered = capabilities[VERSIONS_NAME];
  if (offered === undefined || versionMax === 1 || offerProblem(capabilities, version) !== undefined) return version;
  return Math.min(Number(offered.split("..")[1]), versionMax) as ProtocolVersion;
}

/**
 * Marks a nonce to show that its client speaks version 3. A server that no longer has the session cannot look up the
 * session's capabilities. Without the mark it could refuse the session only in the version of the handshake. Half of the
 * nonce stays random.
 */
export function offeringVersion3(nonce: bigint): bigint {
  return (VERSION_3_MARK << 32n) | (nonce & 0xffff_ffffn);
}

/** Returns the version in which the server refuses a session that it does not have. */
export function refusalVersion(version: ProtocolVersion, nonce: bigint, versionMax: ProtocolVersion): ProtocolVersion {
  return nonce >> 32n === VERSION_3_MARK && versionMax >= 3 ? 3 : version;
}

function shortened(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}

const VERSION_3_MARK = 0x7a72_0003n;
const VERSIONS_NAME = `${reservedPrefix}versions`;
const TIMEOUT_NAME = `${reservedPrefix}session-timeout-ms`;
const JOBS_MAX_NAME = `${reservedPrefix}work-max`;
const JOB_VERSIONS_NAME = `${reservedPrefix}work-versions`;
const NOTICES_NAME = `${reservedPrefix}work-notices`;
const JOBS_MAX_FORM = /^[1-9]\d{0,3}$/;
const VERSIONS_FORM = /^([1-9]\d{0,2})\.\.([1-9]\d{0,2})$/;
const TIMEOUT_FORM = /^[1-9]\d{0,9}$/;

/** The capability `client` of a member's gateway. */
export const gatewayClient = "hawser-http";
