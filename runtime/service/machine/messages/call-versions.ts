import type { ServiceSchema } from "../../../../generated/protocol/messages.ts";
import { type CallVersions, UNKNOWN_VERSION } from "../../../protocol/replicated/migrator.ts";
import { limits } from "../../../protocol/shared/limits.ts";
import { lacksFieldOf } from "../../../protocol/shared/removed-fields.ts";
import { wasChecked } from "../../../shared/release/old-editions.ts";
import { withHeapBudget } from "../../../wire/reading-budget.ts";
import type { ServiceCode } from "../service-code.ts";

/** Lets a service serve clients that have another version of its schema. */
export class ServiceCallVersions implements CallVersions {
  readonly #code: ServiceCode;
  #layouts: readonly number[] | undefined;

  constructor(code: ServiceCode) {
    this.#code = code;
    // Two branches can give one number to different releases. Clients of an unchecked release may have other digests.
    const { definition } = code;
    const oldest = definition.versions[0] ?? 1;
    if (definition.shortForm !== undefined && wasChecked(definition, 1, oldest)) this.announceLayouts();
  }

  schemaIn(version: number): ServiceSchema {
    const { versions } = this.#code.definition;
    const [oldest = 1, newest = oldest] = [versions[0], versions.at(-1)];
    return { oldest, active: this.#code.schemaVersionOf(version), newest, layouts: this.#layouts };
  }

  announceLayouts(): void {
    const { layoutDigests = [] } = this.#code.definition;
    if (layoutDigests.length > 0 && layoutDigests.length <= LAYOUTS_MAX) this.#layouts = layoutDigests;
  }

  versionOf(family: "command" | "query", call: Uint8Array): number {
    return this.#code.messages.asWritten(family, call)?.version ?? UNKNOWN_VERSION;
  }

  fitsHeap(family: "command" | "query" | "workResult", frame: Uint8Array, bytesMax: number): boolean {
    return withHeapBudget(bytesMax, () => [this.#code.messages.asWritten(family, frame)]) !== undefined;
  }

  commandsIn(version: number, commands: readonly Uint8Array[]): readonly Uint8Array[] {
    const { messages, definition, schemaVersionOf } = this.#code;
    const active = schemaVersionOf(version);
    if (active === definition.versions.at(-1)) return commands;
    return commands.map((frame) => {
      const given = messages.tryDecode("command", frame);
      if (given === undefined || given.version <= active) return frame;
      // The active version would need a value for a field that the caller's version has removed, and the caller has
      // given none.
      if (lacksFieldOf(active, given.version, definition.removedFields?.command?.[given.message.type])) return frame;
      const older = messages.transcoded("command", frame, active);
      // The older version may need more bytes, which can make a command too long for the log.
      return older !== undefined && older.length <= limits.payloadBytesMax ? older : frame;
    });
  }

  inOtherVersions(command: Uint8Array): readonly Uint8Array[] {
    return this.#code.messages.otherFrames("command", command);
  }

  saysAnswerTooNew(detail: string): boolean {
    return this.#code.messages.saysAnswerTooNew(detail);
  }
}

/** As many as `ServiceSchema.layouts` holds. */
const LAYOUTS_MAX = 65_535;
