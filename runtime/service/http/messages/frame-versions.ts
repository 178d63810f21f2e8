import { lacksFieldOf, type RemovedFields } from "../../../protocol/shared/removed-fields.ts";
import { WireError } from "../../../wire/index.ts";
import { isInVersion, type VersionedValue } from "../../../wire/json/versions.ts";
import {
  type FamilyCodec,
  isConverted,
  type Message,
  type ServiceDefinition,
  type ServiceFamily,
} from "../../machine/definition.ts";
import { attempt, isLossless } from "../../machine/messages/service-messages.ts";
import { Problem, tooNew, unknownVersion } from "../problem.ts";

export type Decoded = ReturnType<FamilyCodec["decode"]>;

/** Chooses the version of the frame for a caller's JSON, so that none of its values is lost. */
export class FrameVersions {
  readonly #definition: ServiceDefinition;
  readonly #codec: FamilyCodec;
  readonly #versions: readonly number[];
  readonly #removedFields: Readonly<Record<string, RemovedFields>> | undefined;
  readonly #isResult: boolean;
  readonly #isNamed: boolean;

  /** `isNamed`: whether the caller's JSON has a version. */
  constructor(definition: ServiceDefinition, family: ServiceFamily, isNamed: boolean) {
    const { codecs, versions, removedFields } = definition;
    this.#definition = definition;
    this.#codec = codecs[family] as FamilyCodec;
    this.#versions = versions;
    this.#removedFields = isNamed ? removedFields?.[family] : undefined;
    this.#isResult = family === "workResult";
    this.#isNamed = isNamed;
  }

  /** A caller with a newer version falls back to the active version, if that can represent its whole message. */
  named(message: Message, version: number, activeVersion: number): Uint8Array {
    const codec = this.#codec;
    const frame = codec.encode(message, version);
    if (version <= activeVersion) return frame;
    // The job has run, and the leader can convert its result.
    if (this.#isResult && isConverted(this.#definition, "workResult", message.type, activeVersion, version))
      return frame;
    const older = () => this.upTo(codec.decode(frame), activeVersion);
    return this.#isResult ? older() : (attempt(older) ?? frame);
  }

  /**
   * The frame for JSON without a version. Only versions that can hold all `versioned` values are considered. A message
   * that needs a newer version is passed on too, because this member may not know yet that this version is active.
   */
  guessed(message: Message, versioned: readonly VersionedValue[], activeVersion: number): Uint8Array {
    const all = this.#versions;
    const versions =
      versioned.length === 0 ? all : all.filter((one) => versioned.every((value) => isInVersion(value, one)));
    const [first] = versions;
    if (first === undefined) {
      const paths = [...new Set(versioned.map(({ path }) => path))].slice(0, PATHS_MAX).join(", ");
      throw new Problem(400, "ERR_BAD_REQUEST", `no version of the schema has all of these fields: ${paths}`, {
        field: fieldOf(versioned.find((value) => !isInVersion(value, activeVersion))?.path),
      });
    }
    const older = versions.filter((version) => version <= activeVersion).reverse();
    // A result that the cluster refuses would cost its job an attempt.
    if (this.#isResult && older.length === 0) return this.named(message, first, activeVersion);
    const newer = this.#isResult ? [] : versions.filter((version) => version > activeVersion);
    return this.#firstFrame(message, older.concat(newer));
  }

  /** Throws a `Problem` unless the active version, or an older one, can represent the whole message. */
  upTo(given: Decoded, activeVersion: number): Uint8Array {
    const codec = this.#codec;
    let refusal: { readonly path: string | undefined; readonly message: string } | undefined;
    for (const version of this.#versions.filter((one) => one <= activeVersion).reverse()) {
      const frame = inVersion(codec, given.message, version);
      const { type } = given.message;
      if (frame instanceof WireError) refusal ??= frame;
      else if (lacksFieldOf(version, given.version, this.#removedFields?.[type]))
        refusal ??= { path: undefined, message: `${type} lacks a field that version ${version} has` };
      else if (isLossless(codec, frame, given)) return frame;
      else {
        const path = firstLost(codec.decode(frame).message, given.message, given.message.type);
        refusal ??= { path, message: `version ${version} has no place for ${path}` };
      }
      // An older version would tell the handler that the caller lacks fields which it knows.
      if (this.#isNamed) break;
    }
    if (refusal === undefined) throw unknownVersion();
    const detail = `${refusal.message}; version ${activeVersion} is active until the operator runs hawser upgrade`;
    const field = fieldOf(refusal.path);
    throw this.#isNamed ? tooNew(detail, field) : new Problem(400, "ERR_BAD_REQUEST", detail, { field });
  }

  /**
   * Throws the `WireError` of the first version if none can represent the message. If one version finds the message
   * invalid, another is used only if it loses nothing. Otherwise a caller who merely forgot a field would lose the
   * `ignorable` ones.
   */
  #firstFrame(message: Message, versions: readonly number[]): Uint8Array {
    let error: WireError | undefined;
    let isInvalid = false;
    const codec = this.#codec;
    for (const version of versions) {
      const frame = inVersion(codec, message, version);
      if (frame instanceof WireError) {
        error ??= frame;
        isInvalid ||= frame.code !== "ERR_WIRE_NOT_IN_VERSION";
      } else if (!isInvalid || firstLost(codec.decode(frame).message, message, "") === undefined) return frame;
    }
    throw error ?? unknownVersion();
  }

  /**
   * The equivalent frames in other versions. What the caller has left out may be absent in one frame and a default in
   * another.
   */
  others(frame: Uint8Array, message: Message, isJson: boolean): readonly Uint8Array[] {
    const codec = this.#codec;
    const given = codec.decode(frame);
    return this.#versions.toReversed().flatMap((version) => {
      const other = version === given.version ? undefined : attempt(() => codec.encode(message, version));
      if (other === undefined) return [];
      const hasAll = isJson && firstLost(codec.decode(other).message, message, "") === undefined;
      return hasAll || isLossless(codec, other, given) ? [other] : [];
    });
  }
}

function inVersion(codec: FamilyCodec, message: Message, version: number): Uint8Array | WireError {
  try {
    return codec.encode(message, version);
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}

/**
 * The path of the first part of a given value that the decoded value lacks. The decoded value may have additional
 * defaults.
 */
function firstLost(read: unknown, given: unknown, path: string): string | undefined {
  if (given instanceof Uint8Array)
    return read instanceof Uint8Array && Buffer.compare(read, given) === 0 ? undefined : path;
  if (typeof given !== "object" || given === null)
    return given === undefined || Object.is(read, given) ? undefined : path;
  if (typeof read !== "object" || read === null) return path;
  for (const [key, value] of Object.entries(given)) {
    const lost = firstLost(Reflect.get(read, key), value, Array.isArray(given) ? `${path}[${key}]` : `${path}.${key}`);
    if (lost !== undefined) return lost;
  }
  return undefined;
}

/** A path begins with the name of the message, which the caller's JSON does not have. */
export function fieldOf(path: string | undefined): string | undefined {
  return path?.replace(/^\w*\.?/, "") || undefined;
}

const PATHS_MAX = 5;
