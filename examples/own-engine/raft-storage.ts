export interface Position {
  readonly index: number;
  readonly term: number;
}

export interface RaftEntry {
  readonly term: number;
  readonly data: Uint8Array;
}

export interface Snapshot extends Position {
  readonly chunks: readonly Uint8Array[];
}

export interface Backup {
  readonly frames: readonly Uint8Array[];
  readonly label: Uint8Array | undefined;
}

/** What a member keeps over a restart. A real Raft writes this to a disk before it answers. */
export class RaftStorage {
  term = 0;
  votedFor: string | undefined;
  commitIndex = 0;
  snapshot: Snapshot = { index: 0, term: 0, chunks: [] };
  /** The entries after the snapshot. */
  entries: RaftEntry[] = [];
  /** The backups that this member has taken as the leader, by their names. They are not replicated. */
  readonly kept: Map<string, Backup> = new Map();

  get lastIndex(): number {
    return this.snapshot.index + this.entries.length;
  }

  entryAt(index: number): RaftEntry | undefined {
    return this.entries[index - this.snapshot.index - 1];
  }

  /** Returns -1 if the log has no such entry. */
  termAt(index: number): number {
    return index === this.snapshot.index ? this.snapshot.term : (this.entryAt(index)?.term ?? -1);
  }

  entriesAfter(index: number): RaftEntry[] {
    return this.entries.slice(index - this.snapshot.index);
  }

  /** Adds the leader's entries after `previousIndex`, and deletes those that conflict with them. */
  merge(previousIndex: number, entries: readonly RaftEntry[]): void {
    for (const [position, entry] of entries.entries()) {
      const index = previousIndex + 1 + position;
      if (this.termAt(index) === entry.term) continue;
      this.entries.length = index - this.snapshot.index - 1;
      this.entries.push(entry);
    }
  }

  /** Replaces the start of the log by a snapshot, unless a newer one has done that. */
  compact(snapshot: Snapshot): void {
    if (snapshot.index <= this.snapshot.index) return;
    this.entries = this.termAt(snapshot.index) === snapshot.term ? this.entriesAfter(snapshot.index) : [];
    this.snapshot = snapshot;
    this.commitIndex = Math.max(this.commitIndex, snapshot.index);
  }
}
