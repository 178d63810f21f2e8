import { leastCounted } from "../model/accepted-values.ts";
import type { BitOrder } from "../model/bit-layout.ts";
import { isUtf16 } from "../model/encodings.ts";
import { baseOf, endsAtZero, fixedBits, trueNumber } from "../model/measure.ts";
import type {
  BytesStep,
  Case,
  Decider,
  Extent,
  FloatStep,
  ListStep,
  NumberStep,
  Presence,
  Scale,
  ScopeStep,
  Step,
  VersionModel,
} from "../model/model.ts";
import { type Check, constraintChecks } from "./checks.ts";
import {
  type Condition,
  compare,
  distance,
  type Expression,
  type Failure,
  type FixedField,
  isSameOffset,
  type Local,
  literal,
  type Offset,
  type Operation,
  offsetOf,
  type Path,
  plus,
  sizeOf,
} from "./decoder-operations.ts";
import { isSized, isUtf8 } from "./fields.ts";
import { deciderName, Nesting } from "./inherited.ts";
import { flagAsInteger, isVarint } from "./numbers.ts";
import { planScale } from "./scales.ts";
import { enumNameOf } from "./type-names.ts";
import { numbersOfElements } from "./unused-fields.ts";

/** A field, or an element of a list. */
export interface Field {
  /** The base name for the local variables of this value. */
  readonly name: string;
  readonly path: Path;
  readonly step: Step;
  /** The name of a function that only this field needs. */
  readonly functionName: string;
  readonly isKey?: boolean;
}

/** A function to call, and the earlier fields to pass to it. */
export interface Callee {
  readonly key: string;
  readonly outer: readonly Expression[];
  readonly returnsEnd: boolean;
}

/** A stretch of values whose positions count bits, starting at the byte `origin`. */
export interface BitRun {
  readonly origin: Offset;
  readonly order: BitOrder;
}

/** Plans the body of one function, value by value. */
export class ValuePlanner {
  readonly version: VersionModel;
  operations: Operation[] = [];
  /** Where the next value starts (`at`), and the offset that it must not read past (`end`). */
  at: Offset;
  end: Offset;
  /** While this is set, `at` counts bits. `end` still counts bytes. */
  run: BitRun | undefined;
  /** How many bytes after `at` an earlier bounds check has already covered. */
  checked = 0;
  /** The earlier fields that lengths and conditions can refer to. An enum is stored as its number. */
  readonly earlier: Map<string, Local> = new Map();
  /**
   * The size fields that a frame may leave unused, by name. The generated code sets `isUsed` when a later field uses
   * one.
   */
  readonly watched: Map<string, { readonly isUsed: Local; readonly unused: bigint }> = new Map();
  nesting: Nesting<Local> = new Nesting();
  readonly #calleeOf: (field: Field, caller: ValuePlanner) => Callee;
  #locals = 0;

  constructor(version: VersionModel, calleeOf: (field: Field, caller: ValuePlanner) => Callee) {
    this.version = version;
    this.#calleeOf = calleeOf;
    this.at = offsetOf(this.local("start", "offset"));
    this.end = offsetOf(this.local("end", "offset"));
  }

  local(name: string, type: Local["type"]): Local {
    return { kind: "local", id: this.#locals++, name, type };
  }

  add(operation: Operation): void {
    this.operations.push(operation);
  }

  let(name: string, type: Local["type"], value: Expression): Local {
    const into = this.local(name, type);
    this.add({ op: "let", into, value });
    return into;
  }

  fail(
    condition: Condition | undefined,
    name: Failure["name"],
    path: Path,
    at: Offset,
    ...details: Expression[]
  ): void {
    this.add({ op: "fail", condition, error: { name, path, at, details } });
  }

  /** Returns the operations that `plan` adds, and restores the position from before it. */
  branch(plan: () => void): readonly Operation[] {
    const { operations, at, end, checked } = this;
    this.operations = [];
    plan();
    const body = this.operations;
    Object.assign(this, { operations, at, end, checked });
    return body;
  }

  within(path: Path, plan: () => void): void {
    this.add({ op: "within", path, body: this.branch(plan) });
  }

  /**
   * Plans the offset of the byte that contains the next bit, or the bit `bitsAhead` after it. Errors report offsets in
   * bytes.
   */
  byte(bitsAhead = 0): Offset {
    if (this.run === undefined) return this.at;
    const value = { kind: "byteOfBit", from: this.run.origin, bit: plus(this.at, bitsAhead) } as const;
    return offsetOf(this.let(bitsAhead === 0 ? "byte" : "byteEnd", "offset", value));
  }

  /** Switches to positions in bits. `bit` bits of the next byte have already been read. */
  beginBits(bit: number, order: BitOrder): void {
    this.run = { origin: this.at, order };
    this.moveTo(offsetOf(this.let("bit", "offset", literal(bit))));
  }

  endBits(): void {
    this.moveTo(this.byte());
    this.run = undefined;
  }

  moveTo(at: Offset, checked = 0): void {
    this.at = at;
    this.checked = checked;
  }

  skip(size: number): void {
    this.moveTo(plus(this.at, size), this.checked - size);
  }

  /** Plans one bounds check for adjacent fields, unless an earlier check has covered the first. */
  need(first: FixedField, following: readonly FixedField[] = []): void {
    if (first.size <= this.checked) return;
    this.add({ op: "need", at: this.at, end: this.end, fields: [first, ...following] });
    this.checked = first.size + sizeOf(following);
  }

  requireEnd(path: Path, at: Offset = this.at, end: Offset = this.end): void {
    if (!isSameOffset(at, end)) this.fail(compare(at, "!=", end), "trailingBytes", path, at, end);
  }

  earlierField(name: string): Local {
    const local = this.earlier.get(name);
    if (local === undefined) throw new Error(`the field ${name} is used before it is read`);
    return local;
  }

  /** The earlier field, or the property of one, that a `when` or `by` refers to. */
  #decider(by: Decider): Local {
    const struct = this.earlierField(by.part);
    if (by.decider === undefined) return struct;
    const base = baseOf(by.decider, this.version);
    const type: Step = base.kind === "number" && base.value === "name" ? { ...base, value: "number" } : base;
    return this.let(by.path?.at(-1) ?? by.part, type, { kind: "member", struct, by });
  }

  // ------------------------------------------------------------------ values

  /** Plans a value. The fields in `following` share its bounds check. */
  value(field: Field, following: readonly FixedField[] = []): Local {
    return this.nesting.inside(field.step, this.version, (checks) => {
      for (const { parameter, least, max } of checks)
        this.fail(compare(parameter, ">=", literal(least)), "tooDeep", field.path, this.at, literal(max));
      return this.#value(field, following);
    });
  }

  #value(field: Field, following: readonly FixedField[]): Local {
    const { name, path, step } = field;
    const base = baseOf(step, this.version);
    const at = this.byte();
    if (base.kind === "number")
      return this.interpret(field, at, (raw, into) => this.number(into, raw, path, following));
    if (this.run !== undefined && (base.kind === "float" || base.kind === "bytes"))
      return this.#shiftedInRun(field, at);
    if (base.kind === "float") {
      const into = this.local(name, step);
      this.need({ path, size: base.bits / 8 }, following);
      this.add({ op: "readNumber", into, step: base, path, at });
      this.skip(base.bits / 8);
      return this.constrain(field, into, at);
    }
    if (base.kind === "bytes" || base.kind === "scope") return this.#delimited(field, base, following);
    if (base.kind === "optional") {
      const inner = { ...field, name: `${name}Value`, step: base.step };
      return this.optional(field, this.presence(field, base.by), () => this.value(inner));
    }
    if (base.kind === "choice" && base.by.kind === "part") {
      const [part, selector] = [deciderName(base.by), this.#decider(base.by)];
      const read = (one: Step) => () => this.value({ ...field, name: `${name}Value`, step: one });
      const refuse = () => void this.fail(undefined, "noTypeFor", path, at, selector, literal(part));
      const cases = base.cases.map(({ step: one, ...values }) => ({ ...values, plan: read(one) }));
      return this.select(field, selector, cases, base.otherwise === undefined ? refuse : read(base.otherwise));
    }
    if (base.kind !== "function") {
      const value = this.call(field, this.#calleeOf(field, this));
      if (base.kind === "list") this.#useInList(base, value);
      return value;
    }
    const [into, next] = [this.local(name, step), this.local(`${name}End`, "offset")];
    this.add({ op: "custom", into, next, name: base.name, path, at, end: this.end });
    this.moveTo(offsetOf(next));
    return into;
  }

  /** Plans a value of whole bytes that starts `bit` bits into the next byte. */
  shifted(field: Field, bit: Expression): Local {
    const { name, path, step } = field;
    const { at } = this;
    const base = baseOf(step, this.version);
    const read = (one: NumberStep | FloatStep | BytesStep, into: Local, length?: Local) => {
      const [from, size] = [this.at, (fixedBits(one) ?? 0) / 8];
      this.add({
        op: "readPacked",
        into,
        step: one,
        from,
        bit,
        size: length ?? literal(size),
        end: this.end,
        path,
        at,
      });
      if (length === undefined) this.moveTo(plus(from, size));
      else this.moveTo(offsetOf(this.let(`${name}End`, "offset", { kind: "advance", from, length })));
      return into;
    };
    if (base.kind === "number") return this.interpret(field, at, read);
    if (base.kind !== "float" && base.kind !== "bytes") throw new Error(`${name} cannot begin inside a byte`);
    if (!isSized(base)) return this.constrain(field, read(base, this.local(name, step)), at);
    const { extent } = base;
    const length = read(extent.number, this.local(`${name}Length`, "length"));
    const content = (into: Local) => {
      this.refuseNegative("lengthOutOfRange", path, at, length, extent);
      return this.constrain(field, read(base, into, length), at, length);
    };
    if (extent.null === undefined) return content(this.local(name, step));
    const present = this.local(`${name}Present`, { ...base, extent: { ...extent, null: undefined } });
    return this.optional(
      field,
      compare(length, "!=", nullLength(extent.null, extent.scale)),
      () => content(present),
      literal(null),
    );
  }

  /** Plans a float, a text or bytes in a bit run. The value starts in the byte `at`. */
  #shiftedInRun(field: Field, at: Offset): Local {
    const { run, at: bit } = this;
    this.run = undefined;
    this.moveTo(at);
    const value = this.shifted(field, { kind: "bitInByte", bit });
    this.run = run;
    this.moveTo(
      offsetOf(this.let(`${field.name}EndBit`, "offset", { kind: "advanceBits", bit, from: at, to: this.at })),
    );
    return value;
  }

  /** Plans setting the flag which records that a size field was used. */
  #use(name: string, condition?: Condition): void {
    const into = this.watched.get(name)?.isUsed;
    if (into === undefined) return;
    const set: Operation = { op: "set", into, value: literal(true) };
    this.add(condition === undefined ? set : { op: "if", condition, body: [set] });
  }

  /** A separate function reads the list, so the caller must record which size fields the list has used. */
  #useInList(step: ListStep, list: Local): void {
    if (step.extent.kind === "part") this.#use(step.extent.part);
    for (const [name, number] of numbersOfElements(step, this.version)) {
      if (number === this.watched.get(name)?.unused) continue;
      const hasElements = compare({ kind: "count", list }, ">", literal(0));
      this.#use(name, { kind: "all", of: [hasElements, compare(this.earlierField(name), "==", literal(number))] });
    }
  }

  call({ name, path, step }: Omit<Field, "functionName">, { key, outer, returnsEnd }: Callee): Local {
    const into = this.local(name, step);
    const next = returnsEnd ? this.local(`${name}End`, "offset") : undefined;
    this.add({ op: "call", into, next, key, outer, path, at: this.at, end: this.end, isTail: false });
    this.moveTo(next === undefined ? this.end : offsetOf(next));
    return into;
  }

  /** Plans a value that is present only if `condition` holds. This covers optional fields and all nullable types. */
  optional({ name, step }: Field, condition: Condition, plan: () => Local, absent?: Expression): Local {
    const [into, next] = [this.local(name, step), this.local(`${name}End`, "offset")];
    const { at } = this;
    let isMoved = false;
    const body = this.branch(() => {
      this.checked = 0;
      this.add({ op: "set", into, value: plan(), isOptional: true });
      isMoved = !isSameOffset(at, this.at);
      if (isMoved) this.add({ op: "set", into: next, value: this.at });
    });
    this.add({ op: "declare", into, value: absent });
    if (isMoved) this.add({ op: "declare", into: next, value: at });
    this.add({ op: "if", condition, body });
    if (isMoved) this.moveTo(offsetOf(next));
    return into;
  }

  /** Plans a switch that reads one of several values. If `otherwise` returns no value, it must plan a failure. */
  select(
    { name, step }: Pick<Field, "name" | "step">,
    selector: Local,
    cases: readonly (Pick<Case, "is" | "ranges"> & { readonly plan: () => Expression })[],
    otherwise: () => Expression | undefined,
  ): Local {
    const [into, next] = [this.local(name, step), this.local(`${name}End`, "offset")];
    const branch = (plan: () => Expression | undefined) =>
      this.branch(() => {
        this.checked = 0;
        const value = plan();
        if (value !== undefined)
          this.operations.push({ op: "set", into, value }, { op: "set", into: next, value: this.at });
      });
    this.operations.push({ op: "declare", into }, { op: "declare", into: next });
    const branches = cases.map(({ plan, ...values }) => ({ ...values, body: branch(plan) }));
    this.add({ op: "switch", value: selector, cases: branches, otherwise: branch(otherwise) });
    this.moveTo(offsetOf(next));
    return into;
  }

  presence({ name, path }: Field, by: Presence): Condition {
    if (by.kind === "rest") return compare(this.at, "<", this.end);
    if (by.kind === "prefix") {
      const local = this.number(this.local(`${name}Flag`, by.number), by.number, path);
      return { kind: "flag", local, is: true };
    }
    const local = this.#decider(by);
    if (by.ranges !== undefined)
      return { kind: "among", local, values: { is: by.is, ranges: by.ranges }, isNot: by.isNot === true };
    const base = typeof local.type === "string" ? undefined : baseOf(local.type, this.version);
    const isFlag = base?.kind === "number" && base.value === "boolean";
    const isNot = by.is === undefined || by.isNot === true;
    const of = (by.is ?? [0]).map(
      (plain): Condition =>
        isFlag
          ? { kind: "flag", local, is: (plain !== 0) !== isNot }
          : compare(local, isNot ? "!=" : "==", literal(plain)),
    );
    return { kind: isNot ? "all" : "any", of };
  }

  // ----------------------------------------------------------------- numbers

  /** Plans reading a raw number. */
  number(into: Local, step: NumberStep, path: Path, following: readonly FixedField[] = [], scale?: Scale): Local {
    if (step.trueByte !== undefined) return this.#flagByte(into, step, path, following);
    const { at, run } = this;
    if (run !== undefined) {
      const [first, last] = [this.byte(), this.byte(step.bits + 7)];
      this.fail(compare(last, ">", this.end), "truncatedValue", path, first, this.end, distance(first, last));
      const bits = { kind: "longBitField", step, at: run.origin, bit: at, order: run.order } as const;
      if (step.value === "boolean" && step.bits > 1) {
        const byte = { ...step, value: "number" } as const;
        const found = this.let(`${into.name}Byte`, byte, { ...bits, step: byte });
        this.fail(compare(found, ">", literal(1)), "outOfRange", path, first, found, literal("a flag is 0 or 1"));
      }
      const number = scale === undefined ? into : this.local(`${into.name}Number`, step);
      this.add({ op: "let", into: number, value: bits });
      this.requireSafe(number, step, path, first);
      if (scale !== undefined) this.add({ op: "let", into, value: { kind: "scaled", number, scale } });
      this.moveTo(plus(at, step.bits));
    } else if (isVarint(step)) {
      const next = this.local(`${into.name}End`, "offset");
      // Errors show the number as it is on the wire, so the scale is applied after the checks.
      const isScaledLater = scale !== undefined && (step.isShortest === true || step.bytesMax !== undefined);
      const number = isScaledLater ? this.local(`${into.name}Number`, step) : into;
      this.add({
        op: "readVarint",
        into: number,
        next,
        step,
        scale: isScaledLater ? undefined : scale,
        path,
        at,
        end: this.end,
      });
      this.moveTo(offsetOf(next));
      for (const [condition, reason] of overlongForms(step, number, at, this.at))
        this.fail(condition, "outOfRange", path, at, number, literal(reason));
      if (isScaledLater) this.add({ op: "let", into, value: { kind: "scaled", number, scale } });
    } else {
      this.need({ path, size: step.bits / 8 }, following);
      this.add({ op: "readNumber", into, step, scale, path, at });
      this.skip(step.bits / 8);
    }
    return into;
  }

  /** Plans a flag with a `trueByte`. Its lowest bit tells the two valid bytes apart. */
  #flagByte(into: Local, step: NumberStep, path: Path, following: readonly FixedField[]): Local {
    const at = this.byte();
    const byte = flagAsInteger(step);
    const word = this.number(this.local(`${into.name}Byte`, byte), byte, path, following);
    const valid = [0, trueNumber(step)];
    const isInvalid = { kind: "all", of: valid.map((number) => compare(word, "!=", literal(number))) } as const;
    this.fail(isInvalid, "outOfRange", path, at, word, literal(`a flag is ${valid.join(" or ")}`));
    const bit = { ...byte, bits: 1, value: "boolean" } as const;
    this.add({ op: "let", into, value: { kind: "bitField", step: bit, word, wordBits: 8, shift: 0 } });
    return into;
  }

  /** Plans the safe-integer check for a `u53` or `i53` that was assembled from bits. */
  requireSafe(local: Local, { bits, value, isSigned }: NumberStep, path: Path, at: Offset): void {
    if (bits <= 53 || value !== "number") return;
    const refuse = (operator: "<" | ">", limit: number, which: string) =>
      this.fail(
        compare(local, operator, literal(limit)),
        "outOfRange",
        path,
        at,
        local,
        literal(`the ${which} safe integer is ${limit}`),
      );
    if (isSigned) refuse("<", Number.MIN_SAFE_INTEGER, "smallest");
    refuse(">", Number.MAX_SAFE_INTEGER, "largest");
  }

  /**
   * Plans turning a raw number into its value: null, an enum value, constraints and scaling. `read` plans reading the
   * raw number.
   */
  interpret(field: Field, at: Offset, read: (raw: NumberStep, into: Local) => void): Local {
    const { name, path, step } = field;
    const base = baseOf(step, this.version) as NumberStep;
    const enumName = enumNameOf(step, this.version);
    const raw: NumberStep = {
      ...base,
      null: undefined,
      scaling: undefined,
      value: base.value === "name" ? "number" : base.value,
    };
    const scale = planScale(step, this.version);
    const isPlain = enumName === undefined && base.null === undefined && scale === undefined;
    const number = isPlain ? this.local(name, step) : this.local(`${name}Number`, raw);
    read(raw, number);
    this.earlier.set(name, number);
    const present = (wanted: string, type: Step) => {
      this.constrain(field, number, at);
      return scale === undefined ? number : this.let(wanted, type, { kind: "physical", number, scale });
    };
    if (base.null !== undefined) {
      const isPresent = compare(number, "!=", literal(base.null));
      return this.optional(
        field,
        isPresent,
        () => present(`${name}Value`, { ...base, null: undefined }),
        literal(null),
      );
    }
    if (enumName === undefined) return present(name, step);
    const into = this.local(name, step);
    const keepsUnknown = base.keepsUnknown === true;
    // An enum with `unknown: keep` cannot fail. It does not use `at` here, because compilers refuse an unused local.
    this.add({
      op: "enum",
      into,
      name: enumName,
      number,
      keepsUnknown,
      path,
      at: keepsUnknown && this.run ? this.end : at,
    });
    return this.constrain(field, into, at);
  }

  /** Plans the constraints of a value. `size` is its length or count. */
  constrain({ path, step }: Field, local: Local, at: Offset, size: Expression = local): Local {
    for (const check of constraintChecks(step, this.version, "decode")) this.check(check, path, at, local, size);
    return local;
  }

  check(check: Check, path: Path, at: Offset, local: Local, size: Expression): void {
    if (check.kind === "pattern") {
      const mismatch = { kind: "mismatch", local, pattern: check.pattern } as const;
      this.fail(mismatch, "invalidValue", path, at, local, literal(check.expected));
      return;
    }
    if (check.kind === "property") {
      const lacks = { kind: "lacks", local, property: check.property } as const;
      this.fail(lacks, "invalidValue", path, at, local, literal(check.expected));
      return;
    }
    const subject = check.subject === "value" ? local : size;
    const isBroken = compare(subject, check.operator, literal(check.bound));
    this.fail(isBroken, check.error, path, at, subject, literal(check.reason));
  }

  // ----------------------------------------------------------------- lengths

  /** Plans reading a length or count from a prefix or from an earlier field. */
  length(name: string, path: Path, extent: Extract<Extent, { kind: "prefix" | "part" }>): Local {
    const { scale } = extent;
    if (extent.kind === "prefix") return this.number(this.local(name, "length"), extent.number, path, [], scale);
    this.#use(extent.part);
    return this.let(name, "length", { kind: "scaled", number: this.earlierField(extent.part), scale });
  }

  refuseNegative(name: Failure["name"], path: Path, at: Offset, length: Local, extent: Extent): void {
    if (extent.kind !== "prefix" && extent.kind !== "part") return;
    const type = extent.kind === "prefix" ? extent.number : this.earlierField(extent.part).type;
    const number = typeof type === "string" ? undefined : baseOf(type, this.version);
    if (number?.kind === "number" && !number.isSigned && extent.scale.more <= 0) return;
    const least = leastCounted(extent.scale);
    this.fail(compare(length, "<", literal(least)), name, path, at, length, literal(`the smallest is ${least}`));
  }

  /**
   * Plans the bounds check and the end offset for the next `length` bytes. Errors report `at`, where the value starts.
   */
  span(
    { name, path }: Pick<Field, "name" | "path">,
    at: Offset,
    length: Local,
    extent: Extent,
    following: readonly FixedField[] = [],
  ): Offset {
    const into = this.local(`${name}End`, "offset");
    this.refuseNegative("lengthOutOfRange", path, at, length, extent);
    this.add({ op: "span", into, from: this.at, length, end: this.end, following, path, at });
    return offsetOf(into);
  }

  /** Plans finding the end of an extent, calls `content` to plan what is inside, and moves past it. */
  region<Result>(
    field: Pick<Field, "name" | "path">,
    extent: Extent,
    following: readonly FixedField[],
    content: (to: Offset, length: Expression) => Result,
  ): Result {
    const { name, path } = field;
    const { at, end } = this;
    let [to, checked, length]: [Offset, number, Local?] = [end, 0];
    if (extent.kind === "prefix" || extent.kind === "part") {
      length = this.length(`${name}Length`, path, extent);
      [to, checked] = [this.span(field, at, length, extent, following), sizeOf(following)];
    } else if (extent.kind === "fixed") {
      this.need({ path, size: extent.count }, following);
      [to, checked] = [plus(at, extent.count), this.checked - extent.count];
    } else if (extent.kind === "stop") {
      to = offsetOf(this.local(`${name}End`, "offset"));
      this.add({ op: "find", into: to.base, byte: extent.byte, path, at, end });
    } else if (extent.before > 0)
      to = offsetOf(this.let(`${name}End`, "offset", { kind: "max", of: [at, plus(end, -extent.before)] }));
    const result = content(to, length ?? distance(at, to));
    this.moveTo(extent.kind === "stop" ? plus(to, 1) : to, checked);
    return result;
  }

  /**
   * Plans values that must fill the bytes up to `to` exactly. With `trimmed`, the frame may omit their trailing zeros.
   */
  fill<Result>(path: Path, to: Offset, plan: () => Result, trimmed?: ScopeStep["trimmed"]): Result {
    if (trimmed !== undefined) return this.#zeroExtended(path, to, trimmed.size, plan);
    const { end } = this;
    [this.end, this.checked] = [to, 0];
    const result = plan();
    this.requireEnd(path);
    this.end = end;
    return result;
  }

  #zeroExtended<Result>(path: Path, to: Offset, size: number, plan: () => Result): Result {
    const from = this.at;
    let result: Result | undefined;
    const body = this.branch(() => {
      this.moveTo(offsetOf(this.let("wholeStart", "offset", literal(0))), size);
      this.end = offsetOf(this.let("wholeEnd", "offset", literal(size)));
      result = plan();
    });
    this.add({ op: "zeroExtended", from, to, size, body });
    this.fail(compare(distance(from, to), ">", literal(size)), "trailingBytes", path, plus(from, size), to);
    this.moveTo(to);
    return result as Result;
  }

  #delimited(field: Field, base: BytesStep | ScopeStep, following: readonly FixedField[]): Local {
    const { name, path, step } = field;
    const { at } = this;
    const { extent } = base;
    if (base.kind === "bytes" && isUtf8(base) && extent.kind === "stop") {
      const [into, next] = [this.local(name, step), this.local(`${name}End`, "offset")];
      this.add({ op: "readTerminatedString", into, next, byte: extent.byte, path, at, end: this.end });
      this.moveTo(offsetOf(next));
      return this.constrain(field, into, at, distance(at, offsetOf(next, -1)));
    }
    const isWide = base.kind === "bytes" && isUtf16(base.encoding);
    const content = (localName: string, type: Step, to: Offset, length: Expression): Local => {
      if (base.kind === "scope") {
        const read = () => this.value({ ...field, name: localName, step: base.step });
        const value = this.fill(path, to, read, base.trimmed);
        return base.step.kind === "held" ? this.constrain(field, value, at, length) : value;
      }
      const [into, from, byte] = [this.local(localName, type), this.at, base.fill];
      const filled: Expression = isWide
        ? { kind: "zeroUnit", from, to }
        : { kind: "trim", from, to, byte: byte ?? 0, atFirst: endsAtZero(base) };
      const last = byte === undefined ? to : offsetOf(this.let(`${name}End`, "offset", filled));
      const { form, encoding } = base;
      const text = encoding === undefined ? { isKey: field.isKey } : { encoding };
      this.add({ op: "readBytes", into, form, ...text, from, to: last, path, at });
      this.moveTo(to);
      return this.constrain(field, into, at, byte === undefined ? length : distance(from, last));
    };
    if (isWide && extent.kind === "stop") {
      const { end } = this;
      const to = offsetOf(this.let(`${name}End`, "offset", { kind: "zeroUnit", from: at, to: end }));
      this.fail(compare(plus(to, 2), ">", end), "truncatedValue", path, at, end, distance(at, plus(to, 2)));
      const text = content(name, step, to, distance(at, to));
      this.moveTo(plus(to, 2));
      return text;
    }
    if (extent.kind !== "prefix" || extent.null === undefined)
      return this.region(field, extent, following, (to, length) => content(name, step, to, length));
    const length = this.length(`${name}Length`, path, extent);
    const inner = { name: `${name}Value`, path };
    const type = { ...base, extent: { ...extent, null: undefined } };
    const plan = () => content(inner.name, type, this.span(inner, at, length, extent), length);
    return this.optional(field, compare(length, "!=", nullLength(extent.null, extent.scale)), plan, literal(null));
  }
}

/** The length or count that results when the prefix has the number that means null. */
export function nullLength(number: number, { times, more }: Scale): Expression {
  return literal(number * times - more);
}

/** The conditions under which the varint between two offsets is too long, each with the reason for the error. */
function overlongForms(step: NumberStep, number: Local, from: Offset, to: Offset): (readonly [Condition, string])[] {
  const { bytesMax, isShortest, longer } = step;
  const size = distance(from, to);
  const forms: (readonly [Condition, string])[] = [];
  if (bytesMax !== undefined)
    forms.push([compare(size, ">", literal(bytesMax)), `which takes more than ${bytesMax} bytes`]);
  if (!isShortest) return forms;
  const refuse = (...of: Condition[]) => forms.push([{ kind: "all", of }, "which is not in its shortest form"]);
  if (longer === undefined)
    refuse(compare(size, ">", literal(1)), compare({ kind: "byte", at: plus(to, -1) }, "==", literal(0)));
  else {
    let [shorterSize, shorterMax] = [step.bits / 8, 2 ** step.bits - longer.length - 1];
    for (const next of longer.filter((one) => one !== null)) {
      refuse(compare(size, ">", literal(shorterSize)), compare(number, "<", literal(shorterMax + 1)));
      [shorterSize, shorterMax] = [(step.bits + next.bits) / 8, 2 ** next.bits - 1];
    }
  }
  return forms;
}
