import { type BitOrder, bitFormOf, hasPresenceBit, orderAt, placeAfter, wholeByte } from "../model/bit-layout.ts";
import { canEndEarly, takesBytesIf, vanishesIfEmpty } from "../model/early-ends.ts";
import { bodyOf } from "../model/frame.ts";
import { baseOf, checksOf, endsAtZero, fieldsOf } from "../model/measure.ts";
import type { BytesStep, NumberStep, Part, Scale, ScopeStep, Step, VersionModel } from "../model/model.ts";
import { paddedMessages, unmovedLengthMax } from "../model/nested-padding.ts";
import { containsMessages } from "../model/step-search.ts";
import { unusedNumber } from "../model/unused-lengths.ts";
import { bitGroupAt } from "./bit-groups.ts";
import {
  constraintChecks,
  type EncoderCheck,
  emptyElementCheck,
  exactSizeCheck,
  hasEmptyElements,
  leastSizeChecks,
  refusedSizeCheck,
  sizeChecks,
  type Unit,
  varintRangeChecks,
} from "./checks.ts";
import { constantOnWire } from "./constants.ts";
import type {
  EncoderPlan,
  FieldOperation,
  Followers,
  ListPlan,
  PresenceCheck,
  SizeField,
  Surroundings,
  ValueOperation,
  WriteOperation,
  WriteOperationOf,
} from "./encoder-operations.ts";
import { type FieldOwner, fieldValue, flagSource, isInVersion, scalarSize } from "./fields.ts";
import { bytesFollow, deciderName, type GivenFields } from "./inherited.ts";
import { isVarint } from "./numbers.ts";
import { elementSizesOf, fieldsWhen, referencesWithin, usesOf } from "./references.ts";

/**
 * Plans the encoder for the fields of a message, struct or case. `outer` has the outer fields that its function takes
 * as parameters. `bitOrder` is set if the function is for a struct in a `bitRun`.
 */
export function planEncoder(
  owner: FieldOwner,
  version: VersionModel,
  outer: GivenFields = new Map(),
  bitOrder: BitOrder | undefined = undefined,
): EncoderPlan {
  const planner = new EncoderPlanner(owner, version, outer.has(bytesFollow));
  return { ...planner.plan(bitOrder !== undefined), givenFields: givenFieldsOf(owner, outer) };
}

/** The fields in `outer`, and the own supplied or constant fields that later fields refer to. */
export function givenFieldsOf({ parts }: Pick<FieldOwner, "parts">, outer: GivenFields): GivenFields {
  const fields = fieldsOf({ kind: "sequence", parts });
  const used = referencesWithin(fields);
  const own = fields.filter(
    ({ name = "", role }) => used.has(name) && (role === undefined || role.kind === "constant"),
  );
  return new Map([...outer, ...own.map(({ name = "", step }) => [name, step] as const)]);
}

/**
 * The surroundings of a list's elements: no size fields, only the fields that the list's function takes as parameters.
 */
export function withOnly(givenFields: GivenFields = new Map()): Surroundings {
  return { sizeFields: {}, givenFields };
}

/**
 * Plans the checks of a value that is not absent: its terminator, its size, then its constraints. For a list or map these are only the
 * operations that follow its elements, and the elements themselves are planned without size fields.
 */
export function planValue(
  step: Step,
  version: VersionModel,
  around: Surroundings = withOnly(),
): readonly ValueOperation[] {
  const base = baseOf(step, version);
  if (base.kind === "list") {
    const elements = elementSizesOf(base, version).flatMap(({ field, scale, size }): ValueOperation[] => {
      // The size is known now, so drop the limits that it meets. If the program supplies the field, each element compares
      // its own size with that field.
      const operations = setSize(field, scale, "bytes", { ...around, givenFields: new Map() }).filter(
        (one) => one.kind !== "tooLarge" || size > one.max,
      );
      return operations.length === 0 ? [] : [{ kind: "ifNotEmpty", size, operations }];
    });
    return [
      ...elements,
      ...(base.extent.kind === "part" ? setSize(base.extent.part, base.extent.scale, "entries", around) : []),
    ];
  }
  const isDelimited = base.kind === "bytes" || base.kind === "scope";
  const fitting =
    base.kind === "number" ? varintRangeChecks(base) : isDelimited ? planExtent(base, version, around) : [];
  return [...fitting, ...constraintChecks(step, version, "encode")];
}

function planExtent(
  step: BytesStep | ScopeStep,
  version: VersionModel,
  around: Surroundings,
): readonly ValueOperation[] {
  const { extent } = step;
  switch (extent.kind) {
    case "part":
      return setSize(extent.part, extent.scale, "bytes", around);
    case "prefix":
      return lengthChecks(extent.number, extent.scale, [step], version);
    case "stop":
      return [{ kind: "noTerminator", byte: extent.byte }];
    case "fixed":
      if (step.kind === "scope") return [exactSizeCheck(extent.count, "bytes")];
      return endsAtZero(step) ? [{ kind: "noTerminator", byte: 0 }] : [];
    case "end":
      return [];
  }
}

function lengthChecks(
  number: NumberStep,
  scale: Scale,
  counted: readonly Step[],
  version: VersionModel,
): readonly EncoderCheck[] {
  const checks = sizeChecks(number, scale, "bytes");
  const max = unmovedLengthMax(number, counted, version);
  if (max === undefined || version.families.every((family) => paddedMessages(version, family).length === 0))
    return checks;
  return [{ kind: "movesPadding", unit: "bytes", max: max * BigInt(scale.times) - BigInt(scale.more) }, ...checks];
}

function setSize(field: string, scale: Scale, unit: Unit, around: Surroundings): readonly ValueOperation[] {
  const { sizeFields, givenFields } = around;
  if (!Object.hasOwn(sizeFields, field))
    return givenFields.has(field) ? [...leastSizeChecks(scale, unit), { kind: "requireSize", field, scale, unit }] : [];
  const { step, isSetOnce } = sizeFields[field] as SizeField;
  return [...sizeChecks(step, scale, unit), { kind: "setSize", field, scale, isSetOnce }];
}

/** Plans the checks of a list or map. */
export function planList(step: Step, version: VersionModel): ListPlan {
  const base = baseOf(step, version);
  if (base.kind !== "list") throw new Error(`expected a list, found a ${base.kind}`);
  const { extent } = base;
  return {
    checks: [
      ...(extent.kind === "fixed" ? [exactSizeCheck(extent.count, "entries")] : []),
      ...(extent.kind === "prefix" ? sizeChecks(extent.number, extent.scale, "entries") : []),
      ...constraintChecks(step, version, "encode"),
    ],
    elementCheck: hasEmptyElements(base, version) ? emptyElementCheck : undefined,
  };
}

class EncoderPlanner {
  readonly #owner: FieldOwner;
  readonly #version: VersionModel;
  readonly #fields: readonly Part[];
  readonly #referenced: ReadonlySet<string>;
  readonly #sizes: WriteOperationOf<"setSize">[] = [];
  readonly #lengths: WriteOperationOf<"setLength">[] = [];
  readonly #checksums: WriteOperationOf<"setChecksum">[] = [];
  /** The most recent field with `when: rest`. */
  #lastOfRest: Part | undefined;
  /**
   * For each field, its sibling parts up to the end of the enclosing length or frame. `isOpen`: the caller may write
   * more bytes after them.
   */
  readonly #later = new Map<
    Part,
    { readonly parts: readonly Part[]; readonly index: number; readonly isOpen: boolean }
  >();

  constructor(owner: FieldOwner, version: VersionModel, isOpen: boolean) {
    this.#owner = owner;
    this.#version = version;
    this.#fields = fieldsOf({ kind: "sequence", parts: owner.parts });
    this.#referenced = referencesWithin(this.#fields);
    this.#noteLater(owner.parts, isOpen);
  }

  #noteLater(all: readonly Part[], isOpen: boolean): void {
    const parts = all.filter(isInVersion);
    for (const [index, part] of parts.entries()) {
      this.#later.set(part, { parts, index, isOpen });
      const { name, step } = part;
      if (name === undefined && step.kind === "scope" && step.step.kind === "sequence")
        this.#noteLater(step.step.parts, false);
    }
  }

  plan(isAmongBits: boolean): Omit<EncoderPlan, "givenFields"> {
    const lost = this.#fields.filter((part) => !isInVersion(part) && !part.isIgnorable);
    const { parts } = this.#owner;
    const fields = isAmongBits ? parts.filter(isInVersion).map((part) => this.#part(part)) : this.#frame(parts);
    // A checksum must be computed after the numbers and checksums that it covers. It never covers a varint length.
    const operations = [
      ...lost.map((part) => ({ op: "refuseIfSet", ...this.#of(part) }) as const),
      ...fields,
      ...this.#sizes,
      ...this.#lengths.filter(({ step }) => !isVarint(step)),
      ...this.#checksums.filter(({ isToEnd }) => !isToEnd),
      ...this.#checksums.filter(({ isToEnd }) => isToEnd).reverse(),
      ...this.#lengths.filter(({ step }) => isVarint(step)),
    ];
    const sizeFields = this.#sizes.map(({ value, step, isSetOnce }): [string, SizeField] => [
      value.name,
      { step, isSetOnce },
    ]);
    return { operations, sizeFields: Object.fromEntries(sizeFields) };
  }

  /**
   * Plans the parts of a frame. The body before a trailer has no length prefix, so its fields can share a byte with the
   * header.
   */
  #frame(parts: readonly Part[]): readonly WriteOperation[] {
    const at = parts.findIndex((part) => bodyOf(part) !== undefined);
    if (at === -1) return this.#sequence(parts);
    const before = this.#sequence([...parts.slice(0, at), ...(bodyOf(parts[at] as Part) ?? [])]);
    return [...before, ...this.#sequence(parts.slice(at + 1))];
  }

  #sequence(parts: readonly Part[]): readonly WriteOperation[] {
    const operations: WriteOperation[] = [];
    let [place, shared]: [typeof wholeByte, Part[]] = [wholeByte, []];
    for (const part of parts.filter(isInVersion)) {
      if (bitFormOf(part.step, place, this.#version) === "whole") {
        operations.push(part.name === undefined ? this.#inline(part.step) : this.#part(part));
        continue;
      }
      shared.push(part);
      place = placeAfter(part.step, place, this.#version);
      if (place.bit !== 0) continue;
      operations.push(this.#sharingBytes(shared));
      shared = [];
    }
    return shared.length === 0 ? operations : [...operations, this.#sharingBytes(shared)];
  }

  /** Plans the fields between two byte boundaries. */
  #sharingBytes(parts: readonly Part[]): WriteOperation {
    const version = this.#version;
    const group = bitGroupAt(parts, 0, wholeByte, version);
    if (group.members.length === parts.length)
      return { op: "bitFields", group, fields: parts.map((part) => this.#field(part)) };
    let place = wholeByte;
    const body = parts.flatMap((part): WriteOperation[] => {
      const [form, { bit = 0 }, { step }] = [bitFormOf(part.step, place, version), place, part];
      place = placeAfter(step, place, version);
      if (form !== "shifted") return [this.#part(part)];
      const field = this.#field(part);
      if (field.op !== "given" || step.kind !== "optional" || step.by.kind !== "prefix" || !hasPresenceBit(step))
        return [{ op: "shifted", bit, field }];
      const flag = { op: "flag", ...this.#of(part), step: step.by.number, source: part } as const;
      return [flag, { op: "shifted", bit: (bit + 1) % 8, field: { ...field, isFlagApart: true } }];
    });
    const first = parts[0] as Part;
    return { op: "bitRun", order: orderAt(first.step, wholeByte, version), first: this.#of(first).value, body };
  }

  /** Plans an inlined struct with a length, whose fields belong to this sequence. */
  #inline(step: Step): WriteOperation {
    if (step.kind !== "scope" || step.step.kind !== "sequence")
      throw new Error(`a part without a name is a ${step.kind}`);
    const { pathPrefix, functionName } = this.#owner;
    const value = { field: undefined, name: "body", path: JSON.stringify(pathPrefix), step, functionName };
    const body = this.#sequence(step.step.parts);
    this.#lastOfRest = undefined;
    return { op: "scope", value, extent: step.extent, body };
  }

  #part(part: Part): WriteOperation {
    const field = this.#of(part);
    const { role } = part;
    const base = baseOf(part.step, this.#version);
    if (base.kind === "padding") return { op: "padding", ...field, to: base.to, isKept: base.isKept === true };
    if (role?.kind === "check") {
      const { function: name, from, isAround = false } = role;
      const isToEnd = from === undefined || isAround;
      const size = scalarSize(base, this.#version) ?? 0;
      this.#checksums.push({ op: "setChecksum", ...field, step: base, size, function: name, from, isToEnd });
      return { op: "reserveChecksum", ...field, size };
    }
    return this.#field(part);
  }

  #length(part: Part, scale: Scale): FieldOperation {
    const [field, step] = [this.#of(part), this.#numberOf(part)];
    const refused = checksOf(part.step, this.#version)
      .flatMap(({ not = [] }) => not)
      .map((one) => refusedSizeCheck(BigInt(one) * BigInt(scale.times) - BigInt(scale.more), "which is not allowed"));
    const counted = this.#fields.slice(this.#fields.indexOf(part) + 1);
    const steps = counted.map((one) => one.step);
    const checks = [...lengthChecks(step, scale, steps, this.#version), ...refused];
    const holders = counted.filter((one) => isInVersion(one) && containsMessages(one.step, this.#version));
    this.#lengths.push({ op: "setLength", ...field, step, scale, checks, holders });
    return { op: "reserveLength", ...field, step, checks };
  }

  #field(part: Part): FieldOperation {
    const field = this.#of(part);
    const { name } = field.value;
    const { role } = part;
    if (role === undefined) {
      const { tag, pathPrefix } = this.#owner;
      const expected = tag?.isUnlisted ? "a tag that no other message has" : `a tag of ${pathPrefix}`;
      const tags = part === tag?.part ? { expected, values: tag.values, isUnlisted: tag.isUnlisted } : undefined;
      const emptyWithout = this.#emptyWithout(part);
      const value = { ...field.value, step: this.#withoutEmpty(part, field.value.step) };
      const isReferenced = this.#referenced.has(name);
      const presence = this.#presence(part);
      return { op: "given", part, value, presence, tags, emptyWithout, isReferenced, ...this.#followers(part) };
    }
    if (role.kind === "length") return this.#length(part, role.scale);
    if (role.kind === "constant") {
      const [constant, isReferenced] = [role.value, this.#referenced.has(name)];
      return {
        op: "constant",
        ...field,
        constant,
        isReferenced,
        wire: constantOnWire(constant, part.step, this.#version),
      };
    }
    if (role.kind !== "used") throw new Error(`the field ${name} cannot have the role ${role.kind} here`);
    const step = this.#numberOf(part);
    const announced = fieldsWhen(name, this.#fields);
    if (step.value === "boolean") return { op: "flag", ...field, step, source: flagSource(announced) };
    const { count, isConditional, isCertain, isInElements } = usesOf(name, this.#owner.parts);
    const checks = constraintChecks(part.step, this.#version, "encode");
    const isSetOnce = count === 1 && !isConditional && !isInElements && checks.length === 0;
    const unused = unusedNumber(name, this.#owner.parts, this.#version);
    // If the field is not used as a size in this frame, it acts as the presence flag of the fields with `when`.
    const setBy = unused === 0n && !isCertain ? flagSource(announced) : undefined;
    const announces = announced.map((one) => this.#of(one));
    this.#sizes.push({ op: "setSize", ...field, step, isSetOnce, unused, setBy, checks, announces });
    return { op: "reserveSize", ...field, step, isSetOnce };
  }

  #isRest({ step }: Part): boolean {
    const base = baseOf(step, this.#version);
    return (base.kind === "bytes" || base.kind === "list") && base.extent.kind === "end";
  }

  #emptyWithout(part: Part): WriteOperationOf<"given">["emptyWithout"] {
    const other = this.#lastOfRest;
    if (other?.step.kind !== "optional" || !this.#isRest(part)) return undefined;
    const expectedAfterEmpty = vanishesIfEmpty(other.step.step, this.#version)
      ? `a value that is not empty, because the empty ${other.name} would be read as absent`
      : undefined;
    return { other, expected: `an empty value, because ${other.name} is absent`, expectedAfterEmpty };
  }

  #followers(part: Part): Pick<WriteOperationOf<"given">, "followers" | "isLastOfRest"> {
    const place = this.#later.get(part);
    if (place === undefined || !canEndEarly(part.step, this.#version))
      return { followers: undefined, isLastOfRest: false };
    const later = place.parts.slice(place.index + 1);
    const kinds = later.map((one) => ({ kind: takesBytesIf(one, this.#version), part: one }));
    const followers: Followers = kinds.some(({ kind }) => kind === "always")
      ? [{ kind: "always" }]
      : [...kinds, ...(place.isOpen ? [{ kind: "inherited" } as const] : [])];
    // Later fields with `when: rest`, and values that extend to the end, report their own errors.
    const isCovered = later.some(hasWhenRest) || (!place.isOpen && later.every((one) => this.#isRest(one)));
    return { followers, isLastOfRest: hasWhenRest(part) && !isCovered };
  }

  /**
   * Adds a check that refuses an empty value in a last field with `when: rest`, because decoders would read it as
   * absent.
   */
  #withoutEmpty(part: Part, step: Step): Step {
    if (!hasWhenRest(part)) return step;
    if (part !== this.#fields.findLast((one) => isInVersion(one) && one.place !== "tail")) return step;
    if (!vanishesIfEmpty(step, this.#version)) return step;
    const base = baseOf(step, this.#version);
    const check = { [base.kind === "list" ? "count" : "length"]: { min: 1n }, encodeOnly: true };
    return { ...step, checks: [...(step.checks ?? []), check] };
  }

  #presence(part: Part): PresenceCheck | undefined {
    if (part.step.kind !== "optional") return undefined;
    const { by } = part.step;
    if (by.kind === "prefix") return undefined;
    if (by.kind === "rest") {
      const other = this.#lastOfRest;
      // A custom function can read zero bytes as an empty value, so its field may be absent before later ones.
      if (baseOf(part.step.step, this.#version).kind !== "function") this.#lastOfRest = part;
      if (other?.step.kind !== "optional") return undefined;
      const mayBeEmpty = vanishesIfEmpty(other.step.step, this.#version);
      return { kind: "after", decider: other.name ?? "", other, mayBeEmpty };
    }
    const decider = this.#fields.findLast(({ name }) => name === by.part);
    if (decider?.role?.kind !== "used") return { kind: "condition", decider: deciderName(by), by };
    // If the deciding field is a size and not a flag, `setSize` checks the fields that depend on it.
    const other = flagSource(fieldsWhen(by.part, this.#fields)) ?? part;
    const isFlag = this.#numberOf(decider).value === "boolean";
    return isFlag && other !== part ? { kind: "together", decider: by.part, other } : undefined;
  }

  #of(part: Part): Pick<FieldOperation, "part" | "value"> {
    return { part, value: fieldValue(part, this.#owner) };
  }

  #numberOf({ name, step }: Part): NumberStep {
    const base = baseOf(step, this.#version);
    if (base.kind !== "number") throw new Error(`the field ${name} is not a number`);
    return base;
  }
}

function hasWhenRest({ step }: Part): boolean {
  return step.kind === "optional" && step.by.kind === "rest";
}
