import type { OwnedArchive, ServiceRecord } from "../../../generated/log/messages.ts";
import { hasStartRecords } from "../replicated/format-features.ts";
import { GAP_MIN, idGapSince } from "../shared/id-gap.ts";
import type { MemberContext } from "./member-context.ts";
import type { EntryHead } from "./release-rules.ts";

/**
 * The records about the store that a leader owes to its log. They go with its next entry, whatever that is, because a start
 * must also succeed on a full disk.
 *
 * A store cannot know whether it is a copy, whose original has run its jobs since. So each start of the service assumes that.
 * A failover need not, because its member has seen the log grow.
 */
export class StoreRecords {
  /** Whether this process has yet to apply an entry that was written while it ran. */
  isStart = true;
  /** The archive that has recorded this store as its owner, until the log says so too. */
  archive: OwnedArchive | undefined;
  readonly #member: MemberContext;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  get owesArchive(): boolean {
    return this.#archiveRecord(this.#member.replicated.service.format) !== undefined;
  }

  /** The service records of an entry with this head and time. */
  addTo({ format, service }: EntryHead, unixMs: number): EntryHead["service"] {
    const { appliedIndex, service: state } = this.#member.replicated;
    // An empty store has no copies, and the final backup of a retired store must not change.
    if (appliedIndex === 0 || state.isRetired) return service;
    const owed = [this.#startRecord(format, unixMs), this.#archiveRecord(format)].filter(
      (record) => record !== undefined,
    );
    // They come first, because a change of version calls handlers, which get ids.
    return owed.length === 0 ? service : [...owed, ...(service ?? [])];
  }

  #startRecord(format: number, unixMs: number): ServiceRecord | undefined {
    const { jobs, newestUnixMs, service } = this.#member.replicated;
    // The end of a restored store's sessions has the same effects.
    if (!this.isStart || service.owedGap !== undefined) return undefined;
    if (hasStartRecords(format)) return { type: "Started", lastWorkId: jobs.lastWorkId };
    // With the fixed part of a restore's gap, a store that often starts would outrun the restore of its own backup.
    return { type: "SkipUsedIds", idGap: idGapSince(newestUnixMs, unixMs) - GAP_MIN };
  }

  #archiveRecord(format: number): ServiceRecord | undefined {
    const logged = this.#member.replicated.service.archive;
    // The archive is forgotten once the log has it, so that later entries skip this class.
    if (logged?.name === this.archive?.name && logged?.nonce === this.archive?.nonce) this.archive = undefined;
    return this.archive !== undefined && hasStartRecords(format)
      ? { type: "Archived", archive: this.archive }
      : undefined;
  }
}
