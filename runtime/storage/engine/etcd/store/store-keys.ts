/**
 * The keys in etcd, below a prefix. The order of their names matters: one range from `heartbeat` to the end of the log
 * contains the keys that members watch, and no others.
 *
 * - `chunk/<number>/<position>`: the chunks of snapshots.
 * - `cluster/<id>`: names the cluster of etcd in which a member last started. In a restored copy it names the original.
 * - `head`: the length of the log. Every append compares and writes it.
 * - `heartbeat`: written by a leader that has nothing else to write.
 * - `hosts`: the addresses at which clients reach the service's members, as the last leader knew them.
 * - `invite`: the member that the leader asks to take over. It counts until the next heartbeat.
 * - `join`: written by a process that asks whether its name is free.
 * - `keep`: written by a process that already has the name.
 * - `leader`: the current leader. Only claims and resignations write it, so its revision is the term.
 * - `log/<index>`: the entries.
 * - `member/<member>`: the note of a member for the others.
 * - `poor-storage/<member>`: exists while a member's storage is short of space or damaged.
 * - `query/<member>`: the queries that may have stopped a member.
 * - `restore/<member>`: what a member has offered for the restore that filled the store.
 * - `retained/.labels/<name>`: the label of a kept backup. It is empty until all frames are written.
 * - `retained/<name>/<position>`: the frames of a backup that a leader has kept.
 * - `snapshot`: identifies the chunks that form the current snapshot, or says that the members have the snapshots.
 * - `snapshots/<member>`: the snapshot on a member's disk.
 * - `snapshots/<member>/displaced`: a lost snapshot of that member that is newer than the one on its disk.
 * - `snapshots/<member>/fetch`: the snapshot that the member fetches from another one.
 * - `store`: the identity of the store. Written once.
 */
export class StoreKeys {
  readonly head: string;
  readonly heartbeat: string;
  readonly hosts: string;
  readonly invite: string;
  readonly join: string;
  readonly keep: string;
  readonly leader: string;
  /** A key that is never written. */
  readonly nothing: string;
  readonly snapshot: string;
  readonly store: string;
  /** The first key of the range that members watch. */
  readonly watchedFrom: string;
  /** The first key after that range. */
  readonly watchedEnd: string;
  /** Every key of the engine is at or after `first` and before `end`. A user of etcd needs access to this range. */
  readonly first: string;
  readonly end: string;
  readonly #log: string;
  readonly #chunk: string;
  readonly #cluster: string;
  readonly #copy: string;
  readonly #kept: string;
  readonly #note: string;
  readonly #offer: string;
  readonly #queryNote: string;
  readonly #storageMark: string;

  constructor(prefix: string) {
    this.head = `${prefix}head`;
    this.heartbeat = `${prefix}heartbeat`;
    this.hosts = `${prefix}hosts`;
    this.invite = `${prefix}invite`;
    this.join = `${prefix}join`;
    this.keep = `${prefix}keep`;
    this.leader = `${prefix}leader`;
    this.nothing = `${prefix}nothing`;
    this.snapshot = `${prefix}snapshot`;
    this.store = `${prefix}store`;
    this.#log = `${prefix}log/`;
    this.#chunk = `${prefix}chunk/`;
    this.#cluster = `${prefix}cluster/`;
    this.#copy = `${prefix}snapshots/`;
    this.#kept = `${prefix}retained/`;
    this.#note = `${prefix}member/`;
    this.#offer = `${prefix}restore/`;
    this.#queryNote = `${prefix}query/`;
    this.#storageMark = `${prefix}poor-storage/`;
    this.watchedFrom = this.heartbeat;
    this.watchedEnd = `${prefix}log0`;
    this.first = this.#chunk;
    this.end = `${this.store}0`;
  }

  /** The key of the entry at an index. Keys sort in the order of the indexes. */
  entry(index: number): string {
    return `${this.#log}${padded(index)}`;
  }

  /** The index of the entry under a key; `undefined` if the key does not belong to an entry. */
  indexOf(key: string): number | undefined {
    if (!key.startsWith(this.#log)) return undefined;
    const digits = key.slice(this.#log.length);
    return /^\d{16}$/.test(digits) ? Number(digits) : undefined;
  }

  /** The key of a chunk of the snapshot with this number. Chunks with a lower number sort first. */
  chunk(number: number, position: number): string {
    return `${this.#chunk}${padded(number)}/${padded(position)}`;
  }

  /** The range of all chunks of snapshots with a lower number. */
  chunksBelow(number: number): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#chunk, rangeEnd: `${this.#chunk}${padded(number)}` };
  }

  /** The key that records that the store belongs to this etcd cluster. */
  cluster(clusterId: number): string {
    return `${this.#cluster}${BigInt(clusterId)}`;
  }

  /** The range of the keys of `cluster`. */
  get clusters(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#cluster, rangeEnd: `${this.#cluster.slice(0, -1)}0` };
  }

  keptFrame(name: string, position: number): string {
    return `${this.#kept}${name}/${padded(position)}`;
  }

  /** The range of all frames of a kept backup. */
  keptFrames(name: string): { readonly key: string; readonly rangeEnd: string } {
    return { key: `${this.#kept}${name}/`, rangeEnd: `${this.#kept}${name}0` };
  }

  keptLabel(name: string): string {
    return `${this.#kept}.labels/${name}`;
  }

  /** The range of the keys of `keptLabel`. */
  get keptLabels(): { readonly key: string; readonly rangeEnd: string } {
    return this.keptFrames(".labels");
  }

  /** The range of all kept backups and their labels. */
  get kept(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#kept, rangeEnd: `${this.#kept.slice(0, -1)}0` };
  }

  /** The key of a member's note. */
  note(memberId: string): string {
    return `${this.#note}${encodeURIComponent(memberId.toWellFormed())}`;
  }

  /** The member to which a key of `notes`, `offers`, `queryNotes` or `storageMarks` belongs. */
  authorOf(key: string): string {
    return decodeURIComponent(key.slice(key.lastIndexOf("/") + 1));
  }

  /** The range of all members' notes. */
  get notes(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#note, rangeEnd: `${this.#note.slice(0, -1)}0` };
  }

  offer(memberId: string): string {
    return `${this.#offer}${encodeURIComponent(memberId.toWellFormed())}`;
  }

  get offers(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#offer, rangeEnd: `${this.#offer.slice(0, -1)}0` };
  }

  queryNote(memberId: string): string {
    return `${this.#queryNote}${encodeURIComponent(memberId.toWellFormed())}`;
  }

  get queryNotes(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#queryNote, rangeEnd: `${this.#queryNote.slice(0, -1)}0` };
  }

  storageMark(memberId: string): string {
    return `${this.#storageMark}${encodeURIComponent(memberId.toWellFormed())}`;
  }

  get storageMarks(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#storageMark, rangeEnd: `${this.#storageMark.slice(0, -1)}0` };
  }

  /** The key of the record about a member's own snapshot. */
  copy(memberId: string): string {
    return `${this.#copy}${encodeURIComponent(memberId.toWellFormed())}`;
  }

  /**
   * The key of an additional record of a member. Earlier versions mistake this record for another member's, so they also
   * accept the displaced snapshot, and retain the log for the fetch.
   */
  besideCopy(memberId: string, kind: "displaced" | "fetch"): string {
    return `${this.copy(memberId)}/${kind}`;
  }

  /** The member to which a key of `copies` belongs. */
  holderOf(key: string): string {
    const [name = ""] = key.slice(this.#copy.length).split("/");
    return decodeURIComponent(name);
  }

  /** Whether a key of `copies` is one of `besideCopy`. */
  isBesideCopy(key: string): boolean {
    return key.includes("/", this.#copy.length);
  }

  /** The range of the records about all members' snapshots. */
  get copies(): { readonly key: string; readonly rangeEnd: string } {
    return { key: this.#copy, rangeEnd: `${this.#copy.slice(0, -1)}0` };
  }
}

/** 16 digits hold every safe integer. */
function padded(number: number): string {
  return String(number).padStart(16, "0");
}
