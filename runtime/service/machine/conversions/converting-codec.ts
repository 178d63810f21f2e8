/**
 * Above this codec every message has today's shape, and below it the shape of its frame's version. A message crosses one
 * release at a time, through its author's functions, or the codec throws `ConversionError`.
 */

import type { JsonUnionShape } from "../../../wire/json/shapes.ts";
import { WireError } from "../../../wire/wire-error.ts";
import type { FamilyCodec, Message, ServiceFamily } from "../definition.ts";
import { hasUnfilled } from "../old-formats/unfilled/new-fields.ts";
import { rowIn } from "../tables/stored-table.ts";
import { ConversionError } from "./conversion-error.ts";
import type { Fields } from "./field-converter.ts";
import { Obstacle } from "./obstacle.ts";
import type { ConversionPlan } from "./plan.ts";
import { type Direction, type ReleaseStep, releaseStep, type StepContext } from "./release-step.ts";

type Decoded = ReturnType<FamilyCodec["decode"]>;

/** What the codecs of all families share. */
export type ConversionParts = Omit<StepContext, "family" | "direction">;

/** A family's codec without conversions. */
export interface PlainCodec extends FamilyCodec {
  /** Replaces the enum values that the releases up to this one have removed. */
  withValuesOf(message: Message, release: number): Message;
  /** Gives an answer the fallbacks of the enum values that this release lacks. */
  substituted(message: Message, release: number): Message;
  /** The last change to a decoded message, before a handler sees it. */
  shown(decoded: Decoded): Decoded;
}

export class ConvertingCodec implements FamilyCodec {
  readonly unconverted: PlainCodec;
  readonly #plan: ConversionPlan;
  readonly #parts: ConversionParts;
  readonly #family: ServiceFamily;
  readonly #versions: readonly number[];
  readonly #newest: number;
  /** The messages that contain a site. */
  readonly #routes: ReadonlyMap<string, Route>;

  constructor(family: ServiceFamily, plain: PlainCodec, versions: readonly number[], parts: ConversionParts) {
    const { plan } = parts;
    const root = plan.shapes[family];
    const cases = root?.kind === "named" ? (plan.shapes[root.name] as JsonUnionShape).cases : {};
    this.unconverted = plain;
    this.#plan = plan;
    this.#parts = parts;
    this.#family = family;
    this.#versions = versions;
    this.#newest = versions.at(-1) ?? 1;
    this.#routes = new Map(
      Object.entries(cases).map(([type, record]) => {
        const removed = plan.removedMessages[record] ?? Number.POSITIVE_INFINITY;
        return [type, { record, removed, up: [], upExactly: [], down: [], downWithLoss: [] }];
      }),
    );
  }

  readonly decode = (frame: Uint8Array): Decoded => {
    const decoded = this.unconverted.decode(frame);
    if (decoded.version === this.#newest) return decoded;
    return this.unconverted.shown({ version: decoded.version, message: this.#raised(decoded, "up") });
  };

  readonly encode = (message: Message, version: number): Uint8Array =>
    version === this.#newest ? this.#encodeToday(message) : this.#lowered(message, version, "down");

  nearest(message: Message, version: number): Message {
    return this.decode(this.#lowered(message, version, "downWithLoss")).message;
  }

  transcode(frame: Uint8Array, version: number): Uint8Array {
    const decoded = this.unconverted.decode(frame);
    return version < decoded.version
      ? this.#lowered(decoded.message, version, "down", decoded.version)
      : this.unconverted.encode(this.#raised(decoded, "up", version), version);
  }

  decodeUpTo(frame: Uint8Array, release: number): Decoded {
    const decoded = this.unconverted.decode(frame);
    return { version: decoded.version, message: this.#raised(decoded, "up", release) };
  }

  rounding(frame: Uint8Array): string | undefined {
    try {
      this.#raised(this.unconverted.decode(frame), "upExactly");
      return undefined;
    } catch (error) {
      if (error instanceof ConversionError) return error.reason;
      throw error;
    }
  }

  #lowered(message: Message, version: number, direction: Direction, from: number = this.#newest): Uint8Array {
    const route = this.#routes.get(message?.type);
    const all = route === undefined ? [] : this.#steps(route, version, direction);
    const steps = all.filter(({ release }) => release <= from);
    const last = steps.find((step) => step.conversions.length > 0);
    // A value that today's type refuses is a bug of its handler, whichever release asks.
    if (last !== undefined && from === this.#newest && route?.removed === Number.POSITIVE_INFINITY)
      this.#checkToday(message);
    try {
      const { substituted } = this.unconverted;
      const converted = steps.reduceRight((newer, { apply, release }) => apply(substituted(newer, release)), message);
      const lowered = substituted(converted, version);
      return last ? this.#encodeConverted(lowered, version, last) : this.unconverted.encode(lowered, version);
    } catch (error) {
      throw error instanceof Obstacle ? new ConversionError(this.#family, message, [from, version], error) : error;
    }
  }

  #raised({ version, message }: Decoded, direction: Direction, last: number = this.#newest): Message {
    const route = this.#routes.get(message.type);
    if (route === undefined) return message;
    const plain = this.unconverted;
    let raised = message;
    try {
      for (const step of this.#steps(route, version, direction)) {
        const { release, conversions, apply } = step;
        if (release > last) break;
        const callsFunctions = conversions.length > 0;
        raised = apply(callsFunctions ? plain.withValuesOf(raised, release - 1) : raised);
        // The release has no encoder for a removed call, whose handler may have stayed.
        if (callsFunctions && release < route.removed)
          raised = this.#asStored(plain.withValuesOf(raised, release), step);
      }
      return raised;
    } catch (error) {
      throw error instanceof Obstacle
        ? new ConversionError(this.#family, message, [version, this.#newest], error)
        : error;
    }
  }

  /** Checks what `up` has returned, and gives it the form that it will have once it is rewritten, with later fallbacks. */
  #asStored(message: Message, step: ReleaseStep): Message {
    const stored = this.unconverted.decode(this.#encodeConverted(message, step.release, step)).message;
    if (this.#family !== "row") return stored;
    // A migration of another table may still read a removed field, and a patch before the upgrade keeps it.
    for (const { field } of this.#plan.removed) {
      const value = rowIn(message)[field];
      if (value !== undefined) (rowIn(stored) as Fields)[field] ??= value;
    }
    return stored;
  }

  #encodeConverted(message: Message, release: number, { conversions }: ReleaseStep): Uint8Array {
    try {
      return this.unconverted.encode(message, release);
    } catch (cause) {
      if (!(cause instanceof WireError)) throw cause;
      const names = conversions.map((name) => `conversions.${name}`).join(" and ");
      throw new Obstacle(`${cause.path} would be invalid in release ${release} after ${names}`, { cause });
    }
  }

  #checkToday(message: Message): void {
    try {
      this.#encodeToday(message);
    } catch (error) {
      // A query may return rows with unfilled fields to a release that lacks them. The outcomes of commands are in logs.
      if (this.#family !== "queryResult" || !hasUnfilled(message)) throw error;
    }
  }

  /** The generated encoder takes a missing field for a sign of another version, but no version is newer than this one. */
  #encodeToday(message: Message): Uint8Array {
    try {
      return this.unconverted.encode(message, this.#newest);
    } catch (error) {
      const isInvalid =
        error instanceof WireError && error.code === "ERR_WIRE_NOT_IN_VERSION" && this.#family !== "row";
      throw isInvalid ? new WireError("ERR_WIRE_INVALID_VALUE", error.path, error.offset, error.problem) : error;
    }
  }

  #steps(route: Route, version: number, direction: Direction): readonly ReleaseStep[] {
    const known = route[direction][version];
    if (known !== undefined) return known;
    const context = { ...this.#parts, family: this.#family, direction };
    // The migration of a removed table gets the rows as they were.
    const end = this.#family === "row" ? route.removed : Number.POSITIVE_INFINITY;
    const steps = this.#versions
      .filter((release) => version < release && release < end)
      .flatMap((release) => releaseStep(context, route.record, version, release) ?? []);
    route[direction][version] = steps;
    return steps;
  }
}

/** A kind of message, with its steps by the version of the frame. */
interface Route extends Readonly<Record<Direction, (readonly ReleaseStep[])[]>> {
  readonly record: string;
  readonly removed: number;
}
