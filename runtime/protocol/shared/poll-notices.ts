/** The job notice that only gateways send. `job-notices.ts` has the others, which web pages load too. */
import { reservedPrefix, versionsIn } from "./negotiation.ts";

/** The versions of the schema that the waiting polls of a gateway read. */
export interface PollVersions {
  /** The versions that polls have named. */
  readonly named: readonly number[];
  /** Whether a poll has named none. */
  readonly hasUnnamed: boolean;
}

/**
 * Tells the leader which schema versions the polls for a job type can read. A gateway sends it as a request for 0 jobs,
 * which changes no state.
 */
export function readsNotice(capability: string, { named, hasUnnamed }: PollVersions): string {
  return `${READS}${named.join(",")}${hasUnnamed ? "?" : ""} ${capability}`;
}

/** The content of such a notice; `undefined` for any other capability. */
export function readsIn(notice: string): (PollVersions & { readonly capability: string }) | undefined {
  if (!notice.startsWith(READS)) return undefined;
  const [, list = "", mark, capability] = /^([\d,]*)(\??) (.*)$/s.exec(notice.slice(READS.length)) ?? [];
  const named = list === "" ? [] : versionsIn(list);
  return capability === undefined || named === undefined ? undefined : { capability, named, hasUnnamed: mark === "?" };
}

const READS = `${reservedPrefix}reads `;
