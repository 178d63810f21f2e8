import type { ContentMessage } from "../../../generated/archive/messages.ts";
import { decodeOwnerMessage, encodeOwnerMessage } from "../../../generated/archive-owner/codec.ts";
import type { Owner } from "../../../generated/archive-owner/messages.ts";
import { decodeOriginMessage, encodeOriginMessage } from "../../../generated/chain-origin/codec.ts";
import type { Origin } from "../../../generated/chain-origin/messages.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { errorCodeOf } from "../../storage/engine/data-directory.ts";
import { directoryPlace } from "./directory-place.ts";
import type { OwnerRecord } from "./history/ownership.ts";
import {
  type Chain,
  type ChainFiles,
  chainsIn,
  filesIn,
  lastOwnerNumberIn,
  newEpoch,
  ORIGIN,
  OWNER_FOLDER,
  originPath,
  ownerPath,
  PART_PREFIX,
  REPAIR_ATTEMPT,
  SNAPSHOT_PREFIX,
  type SnapshotFile,
} from "./names.ts";
import type { OnRetry, Place } from "./place.ts";
import { hasStatus, S3Error } from "./s3-connection.ts";
import { s3Place } from "./s3-place.ts";
import { DamagedFileError, isEncrypted, isForeign, seal, sealPlain, unseal, unsealPlain } from "./sealing.ts";

/**
 * The chains and files of a continuous backup. A failure of the backing storage rejects with `ERR_STORE_UNAVAILABLE`.
 */
export class Archive {
  readonly name: string;
  /** What `hawser restore` needs to find the archive. It has no secret. */
  readonly address: string;
  readonly #place: Place;
  readonly #key: string | undefined;
  /** The chains without a file. A versioned bucket keeps listing their folders. */
  readonly #emptied = new Set<string>();
  /** The bytes of all files that were read. */
  readBytes = 0;
  /** The names of the chains that a read has found to have another key or format. */
  readonly foreignChains: Set<string> = new Set();

  /**
   * `address` is a directory or `s3://…`. With `onRetry`, a failed S3 read is retried.
   * `insecure` allows plain files over a link without TLS. Throws `InvalidArgumentError`.
   */
  constructor(address: string | Place, key: string | undefined, onRetry?: OnRetry, insecure = false) {
    this.#place = typeof address === "string" ? placeAt(address, onRetry) : address;
    if (this.#place.isInClearText && key === undefined && !insecure) {
      const cure = "use an endpoint with https://, encrypt a new archive by HAWSER_BACKUP_KEY, or set INSECURE";
      throw new InvalidArgumentError(`the log would travel to another machine in clear text: ${cure}`);
    }
    this.#key = key;
    this.name = this.#place.name;
    // The name of an S3 archive lacks its endpoint and region, whereas that of a directory has the absolute path.
    this.address = typeof address === "string" && address.includes("://") ? address : this.name;
  }

  get hasKey(): boolean {
    return this.#key !== undefined;
  }

  get isDirectory(): boolean {
    return this.#place.device !== undefined;
  }

  /** Newest first. Empty folders of another store than `storeId`, or than that of the newest chain, are left out. */
  async chains(storeId?: string): Promise<readonly Chain[]> {
    const chains = chainsIn(await this.#place.folders().catch(this.#unavailable));
    const isListed = ({ name }: Chain) => !this.#emptied.has(name);
    const others = chains.filter((chain) => isListed(chain) && chain.storeId !== (storeId ?? chains[0]?.storeId));
    for (const chain of others) {
      if ((await this.pathsOf(chain)).size > 0) break;
      this.#emptied.add(chain.name);
    }
    return chains.filter(isListed);
  }

  /** The file system of an archive in a directory. */
  async device(): Promise<number | undefined> {
    return this.#place.device?.().catch(this.#unavailable);
  }

  async filesOf(chain: Chain): Promise<ChainFiles> {
    return filesIn(chain, await this.#place.files(chain.name).catch(this.#unavailable));
  }

  async pathsOf(chain: Chain): Promise<ReadonlySet<string>> {
    const names = await this.#place.files(chain.name).catch(this.#unavailable);
    return new Set(names.map((name) => `${chain.name}/${name}`));
  }

  /** Resolves with `undefined` if the chain has no origin, or if the storage only permits writing and listing. */
  async originOf(chain: Chain): Promise<Origin | undefined> {
    const path = originPath(chain);
    const bytes = await this.#readIfPermitted(path);
    this.readBytes += bytes?.length ?? 0;
    return bytes && unsealPlain(path, bytes, decodeOriginMessage);
  }

  /** Resolves with `undefined` if the file is missing or damaged, or if the storage only permits writing and listing. */
  async isEncrypted(path: string): Promise<boolean | undefined> {
    const bytes = await this.#readIfPermitted(path);
    return bytes && isEncrypted(bytes);
  }

  /** Only this creates a chain's folder, and only beside an owner's record, so that no upload begins a chain in a bare mount point. */
  async writeOrigin(chain: Chain, origin: Origin): Promise<void> {
    const path = originPath(chain);
    await this.#place.makeFolder?.(chain.name, OWNER_FOLDER).catch(this.#unavailable);
    await this.#place.write(path, await sealPlain(path, encodeOriginMessage(origin))).catch(this.#unavailable);
  }

  async ownerRecord(): Promise<OwnerRecord> {
    const number = lastOwnerNumberIn(await this.#place.files(OWNER_FOLDER).catch(this.#unavailable));
    return { number, owner: number === 0 ? undefined : await this.#ownerIn(ownerPath(number)) };
  }

  async has(path: string): Promise<boolean> {
    return this.#place.has(path).catch(this.#unavailable);
  }

  async hasOwnerRecord(number: number): Promise<boolean> {
    return (await this.#place.read(ownerPath(number)).catch(this.#unavailable)) !== undefined;
  }

  /** Writes the record after `before`. Rejects with `ERR_ARCHIVE_NOT_OWNED` if another writer was faster. */
  async replaceOwner(before: OwnerRecord, store: Omit<Owner, "type" | "atUnixMs" | "nonce">): Promise<OwnerRecord> {
    const number = before.number + 1;
    const path = ownerPath(number);
    const owner: Owner = { ...store, type: "Owner", atUnixMs: Date.now(), nonce: newEpoch() };
    if (before.number === 0) await this.#place.makeFolder?.(OWNER_FOLDER).catch(this.#unavailable);
    await this.#place.create(path, await sealPlain(path, encodeOwnerMessage(owner))).catch(this.#unavailable);
    // The write's own result would not do: its retry fails at the file of its first try.
    if ((await this.#ownerIn(path))?.nonce === owner.nonce) return { number, owner };
    const problem = `another store has just taken over ${this.name}: hawser restore --list shows the owner`;
    throw new EngineError("ERR_ARCHIVE_NOT_OWNED", problem);
  }

  async snapshotOf(chain: Chain): Promise<SnapshotFile | undefined> {
    return filesIn(chain, await this.#place.files(chain.name, SNAPSHOT_PREFIX).catch(this.#unavailable)).snapshot;
  }

  async write(path: string, content: ContentMessage): Promise<void> {
    await this.#place.write(path, await seal(path, content, this.#key)).catch(this.#unavailable);
  }

  async read<Type extends ContentMessage["type"]>(
    path: string,
    type: Type,
  ): Promise<ContentMessage & { readonly type: Type }> {
    const bytes = await this.#place.read(path).catch((cause) => this.#unavailable(cause, `cannot give ${path}`));
    if (bytes === undefined) throw new DamagedFileError(path, "is missing");
    this.readBytes += bytes.length;
    const content = await unseal(path, bytes, this.#key).catch(async (error) => {
      if (!isForeign(error)) throw error;
      if (await this.#opensOtherFile(path))
        throw new DamagedFileError(path, "has another key or format than the other files of its chain", error);
      // A restore plans again without these chains, because others may have the same entries under a key that fits.
      this.foreignChains.add(path.slice(0, path.indexOf("/")));
      throw error;
    });
    if (content.type !== type) throw new DamagedFileError(path, "has another content than its name says");
    return content as ContentMessage & { readonly type: Type };
  }

  /**
   * Removes a chain. The snapshot's marker file is deleted first, so that a half-removed chain does not look complete.
   * The origin is deleted last. Resolves with whether the chain had files.
   */
  async remove(chain: Chain): Promise<boolean> {
    const names = await this.#place.files(chain.name).catch(this.#unavailable);
    const marks = names.filter((name) => name.startsWith(SNAPSHOT_PREFIX));
    const others = names.filter((name) => name !== ORIGIN && !marks.includes(name));
    await this.#removeNamed(chain, marks);
    await this.#removeNamed(chain, others);
    if (names.includes(ORIGIN)) await this.#removeNamed(chain, [ORIGIN]);
    if (names.length === 0) this.#emptied.add(chain.name);
    return names.length > 0;
  }

  /** Removes a chain if the storage permits that. In any case `chains` leaves it out from now on. */
  async discard(chain: Chain): Promise<void> {
    this.#emptied.add(chain.name);
    await this.remove(chain).catch(() => {});
  }

  /** Removes the parts that a leader has uploaded. Those of a repair stay, because it may still be running. */
  async removeParts(chain: Chain): Promise<void> {
    const all = await this.#place.files(chain.name, PART_PREFIX).catch(this.#unavailable);
    const names = all.filter((name) => !name.startsWith(`${PART_PREFIX}${REPAIR_ATTEMPT}-`));
    // An empty folder must stay, because a log may be about to be written into it.
    if (names.length > 0) await this.#removeNamed(chain, names);
  }

  close(): void {
    this.#place.close();
  }

  #readIfPermitted(path: string): Promise<Uint8Array | undefined> {
    return this.#place
      .read(path)
      .catch((cause) => (isForbidden(cause) ? undefined : this.#unavailable(cause, `cannot give ${path}`)));
  }

  /** Resolves with `undefined` for a damaged record, which the owner's leader replaces. */
  async #ownerIn(path: string): Promise<Owner | undefined> {
    const bytes = await this.#place.read(path).catch((cause) => this.#unavailable(cause, `cannot give ${path}`));
    try {
      return bytes && (await unsealPlain(path, bytes, decodeOwnerMessage));
    } catch {
      return undefined;
    }
  }

  /** All files of a chain have one key and format, so a single file that differs is damaged. */
  async #opensOtherFile(path: string): Promise<boolean> {
    const [folder = "", name] = path.split("/");
    const names = await this.#place.files(folder).catch(this.#unavailable);
    const other = names.find((one) => one !== name && /^(log|part|snapshot)-/.test(one) && !one.endsWith(".new"));
    const bytes = other && (await this.#place.read(`${folder}/${other}`).catch(this.#unavailable));
    if (!bytes) return false;
    return unseal(`${folder}/${other}`, bytes, this.#key).then(
      () => true,
      () => false,
    );
  }

  /** Storage that only forbids deleting still takes backups, so its error must not sound like an outage. */
  #removeNamed({ name }: Chain, names: readonly string[]): Promise<void> {
    return this.#place.remove(name, names).catch((cause) => this.#unavailable(cause, `cannot delete files of ${name}`));
  }

  readonly #unavailable = (cause: unknown, failure = "cannot be used"): never => {
    const problem = cause instanceof S3Error ? cause.message : textOfThrown(cause);
    throw new EngineError("ERR_STORE_UNAVAILABLE", `the archive ${this.name} ${failure}: ${problem}`, { cause });
  };
}

function placeAt(address: string, onRetry: OnRetry | undefined): Place {
  const scheme = /^([a-z][\w+]+):\//i.exec(address)?.[1]?.toLowerCase();
  if (scheme === undefined) return directoryPlace(address);
  if (scheme === "s3") return s3Place(address, onRetry);
  throw new InvalidArgumentError(`an archive is a directory or s3://BUCKET/PREFIX, and cannot be at ${scheme}://`);
}

function isForbidden(error: unknown): boolean {
  return hasStatus(error, 403) || errorCodeOf(error) === "EACCES";
}
