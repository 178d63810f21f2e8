import { baseOf } from "../../model/measure.ts";
import type { BytesStep, ChoiceStep, NumberStep, Presence, Step } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import { enumNameOf } from "../typescript/emit-enums.ts";
import { isSpread } from "../typescript/number-functions.ts";
import { type Stretch, scalarSize, type WireValue } from "../typescript/wire-value.ts";
import { quoted } from "./go-text.ts";
import { ListReader } from "./list-reader.ts";
import { converted, emitScaled, readText } from "./numbers.ts";
import { addressOf, type Earlier, plainText, presenceText, shownPlain, sizeOf, switchText } from "./size-reader.ts";
import { hasNull, needsPointer, numberType, withoutNull } from "./value-types.ts";

/** Emits code that reads values that follow one another in whole bytes. */
export class ValueReader extends ListReader {
  /** The memory that is there already for optional values, by the fields that point to it. */
  readonly rooms: Map<string, string> = new Map();

  /** Emits code that reads a value into `target`. `behind` are the stretches that follow it. */
  read(value: WireValue, target: string, behind: readonly Stretch[] = []): void {
    const { version } = this.surroundings;
    const base = baseOf(value.step, version);
    if (value.field !== undefined) this.earlier.set(value.field, this.#earlierText(target, value.step));
    if (base.kind === "number") this.#number(value, base, target, behind);
    else if (scalarSize(base, version) !== undefined) this.#scalar(value, base, target, behind);
    else if (base.kind === "bytes" || base.kind === "scope") this.#sized(value, base, target, behind);
    else if (base.kind === "function") this.#call(value, `read${pascalCase(base.name)}(data, at, ${this.end})`, target);
    else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by.part, target);
    else if (value.step.kind === "named") {
      const name = this.surroundings.file.inner.typeReader(this.surroundings, value.step);
      this.refuse(
        `at, err = ${name}(${addressOf(target)}, data, at, ${this.end}); err != nil`,
        `within(err, ${value.path})`,
      );
      this.checked = 0;
    } else if (base.kind === "list") this.list(value, base, target);
    else if (base.kind === "optional") this.optional({ ...value, step: base.step }, base.by, target);
    else throw new Error(`${value.name}: a ${base.kind} is no value`);
  }

  /** Emits code that reads a value that may be absent. */
  optional(value: WireValue, by: Presence, target: string): void {
    const condition = this.#presence(value, by);
    this.writer.block(`if ${condition}`, () => {
      this.checked = 0;
      this.present(value, value.step, target, (inner) => this.read(value, inner));
    });
    this.checked = 0;
  }

  /** Emits code for a value that is there. `target` is behind a pointer if nil cannot stand for its absence. */
  present(value: WireValue, step: Step, target: string, read: (target: string) => void): void {
    const shape = this.surroundings.file.shape(step, this.surroundings.family);
    if (!needsPointer(shape)) {
      read(target);
      return;
    }
    const room = this.rooms.get(target);
    this.writer.line(`${target} = ${room === undefined ? `new(${shape.text})` : `&${room}`}`);
    if (value.field !== undefined) this.earlier.set(value.field, this.#earlierText(`*${target}`, step));
    read(`*${target}`);
  }

  #earlierText(text: string, step: Step): Earlier {
    const { file, family, version } = this.surroundings;
    const base = baseOf(step, version);
    const type = base.kind === "number" && base.value !== "name" ? numberType(base) : file.shape(step, family).text;
    return { text, type, step: base };
  }

  #number(value: WireValue, base: NumberStep, target: string, behind: readonly Stretch[]): void {
    if (isSpread(base)) {
      const start = this.start(value);
      const [text, type] = this.spread(value, base, "Number");
      this.meaning(value, base, text, type, target, start);
      return;
    }
    const size = base.bits / 8;
    this.require([{ value, size }, ...behind]);
    const [text, type] = readText(base);
    this.meaning(value, base, text, type, target, "at");
    this.skip(size);
  }

  /** Emits code that gives a number its meaning. `text` is the number on the wire. */
  meaning(value: WireValue, base: NumberStep, text: string, type: string, target: string, at: string): void {
    if (base.null !== undefined) {
      this.writer.block(`if ${text} != ${base.null}`, () => {
        const step = withoutNull(base) as NumberStep;
        const name = enumNameOf(value.step, this.surroundings.version);
        const inner = name === undefined ? step : value.step;
        const shape = this.surroundings.file.shape(inner, undefined);
        this.writer.line(`${target} = new(${shape.text.replace(/^\*/, "")})`);
        this.meaning(value, step, text, type, `*${target}`, at);
      });
      return;
    }
    const { file, version } = this.surroundings;
    const enumName = enumNameOf(value.step, version);
    if (enumName !== undefined) {
      this.writer.line(`${target} = ${file.names.type(enumName)}(${text})`);
      if (!base.keepsUnknown)
        this.refuse(
          `!${file.knownNames(enumName, version)}(${target})`,
          `unknownTag(${value.path}, ${at}, shown(${target}), ${quoted(enumName)})`,
        );
    } else if (base.value === "boolean") {
      if (base.bits >= 8)
        this.refuse(`${text} > 1`, `outOfRange(${value.path}, ${at}, shown(${text}), "a flag is 0 or 1")`);
      this.writer.line(`${target} = ${text} != 0`);
    } else {
      this.writer.line(`${target} = ${converted(text, type, numberType(base))}`);
      if (base.value === "number" && base.bits > 53 && base.coding === "fixed" && base.longer === undefined)
        this.refuse(
          base.isSigned ? `!isSafe(${target})` : `${target} > maxSafe`,
          `unsafeInteger(${value.path}, ${at}, shown(${target}))`,
        );
    }
    this.checks(value, base, target, "0", at);
  }

  #scalar(value: WireValue, base: Step, target: string, behind: readonly Stretch[]): void {
    const size = scalarSize(base, this.surroundings.version) ?? 0;
    this.require([{ value, size }, ...behind]);
    if (base.kind === "float") {
      this.writer.line(`${target} = ${readText(base)[0]}`);
      this.checks(value, base, target, "0", "at");
    } else if (base.kind === "bytes") this.content(value, base, `cut(data, at, ${size})`, target, "at");
    this.skip(size);
  }

  /** Emits code that gives bytes their meaning. `text` is what stands on the wire. */
  content(value: WireValue, base: BytesStep, text: string, target: string, at: string): void {
    const data = base.fill === undefined ? text : `trimmed(${text}, ${base.fill})`;
    const { form } = base;
    const content =
      form === "bytes"
        ? data
        : form === "utf8"
          ? `string(${data})`
          : form === "uuid"
            ? `[16]byte(${data})`
            : `netip.AddrFrom${form === "ipv4" ? "4([4]" : "16([16]"}byte(${data}))`;
    this.writer.line(`${target} = ${content}`);
    if (form === "utf8") this.refuse(`!utf8.ValidString(${target})`, `invalidUTF8(${value.path}, ${at})`);
    this.checks(value, base, target, `len(${target})`, at);
  }

  #sized(
    value: WireValue,
    base: Extract<Step, { readonly kind: "bytes" | "scope" }>,
    target: string,
    behind: readonly Stretch[],
  ): void {
    const { extent } = base;
    if (hasNull(extent) && extent.kind === "prefix") {
      const start = this.start(value);
      const number = this.prefix(value, extent.number);
      this.writer.block(`if ${number} != ${extent.null}`, () => {
        const inner = withoutNull(base) as typeof base;
        const step = { ...inner, extent: { ...extent, null: undefined } };
        this.present(value, step, target, (one) => {
          emitScaled(this.writer, number, extent.scale);
          this.#body(
            value,
            step,
            one,
            [],
            start,
            this.requireSize(value, start, number, extent.number.isSigned || extent.scale.more > 0, []),
          );
        });
      });
      this.checked = 0;
      return;
    }
    const { size, start } = this.extent(value, extent, behind);
    this.#body(value, base, target, extent.kind === "stop" ? [] : behind, start, size);
    if (extent.kind === "stop") this.skip(1);
  }

  /** Emits code that reads what stands in `size` bytes from `at` on. */
  #body(
    value: WireValue,
    base: Extract<Step, { readonly kind: "bytes" | "scope" }>,
    target: string,
    behind: readonly Stretch[],
    start: string,
    size: string,
  ): void {
    if (base.kind === "bytes") {
      this.content(value, base, `cut(data, at, ${size})`, target, start);
      this.writer.line(`at += ${size}`);
      this.checked = sizeOf(behind);
      return;
    }
    const outer = this.end;
    const end = this.names.declare(value.name, "End");
    this.writer.line(`${end} := at + ${size}`);
    if (base.step.kind === "held") {
      this.refuse(
        `${target}, err = ${this.surroundings.file.inner.heldReader(this.surroundings)}(data, at, ${end}); err != nil`,
        `within(err, ${value.path})`,
      );
      this.writer.line(`at = ${end}`);
      this.checks(value, base, target, size, start);
    } else {
      this.end = end;
      this.checked = 0;
      this.read({ ...value, step: base.step, field: undefined }, target);
      this.requireEnd(value.path, end);
      this.end = outer;
    }
    this.checked = sizeOf(behind);
  }

  /** A value whose type an earlier part decides. */
  #chosen(value: WireValue, choice: ChoiceStep, part: string, target: string): void {
    const { file, family } = this.surroundings;
    const writer = this.writer;
    const earlier = this.earlierPart(part);
    const isAny = file.shape(choice, family).text === "any";
    const branch = (step: Step) =>
      writer.indented(() => {
        const { checked } = this;
        this.checked = 0;
        const inner = { ...value, step, field: undefined };
        if (isAny) {
          const local = this.names.declare(value.name, "Value");
          writer.line(`var ${local} ${file.shape(step, family).text}`);
          this.read(inner, local);
          writer.line(`${target} = ${local}`);
        } else this.read(inner, target);
        this.checked = checked;
      });
    writer.line(`switch ${switchText(earlier)} {`);
    for (const { is, step } of choice.cases) {
      writer.line(`case ${is.map((plain) => plainText(plain, earlier)).join(", ")}:`);
      branch(step);
    }
    writer.line("default:");
    if (choice.otherwise !== undefined) branch(choice.otherwise);
    else
      writer.indented(() =>
        writer.line(`return ${this.returned}unknownTag(${value.path}, at, ${shownPlain(earlier)}, ${quoted(part)})`),
      );
    writer.line("}");
    this.checked = 0;
  }

  #presence(value: WireValue, by: Presence): string {
    if (by.kind === "rest") return `at < ${this.end}`;
    if (by.kind === "part") return presenceText(by, this.earlierPart(by.part));
    this.require([{ value, size: 1 }]);
    const flag = this.names.declare(value.name, "Flag");
    this.writer.line(`${flag} := data[at]`);
    this.refuse(`${flag} > 1`, `outOfRange(${value.path}, at, shown(${flag}), "a flag is 0 or 1")`);
    this.skip(1);
    return `${flag} == 1`;
  }

  #call(value: WireValue, call: string, target: string): void {
    const writer = this.writer;
    const start = this.start(value);
    const read = this.names.declare(value.name, "Read");
    const next = this.names.declare(value.name, "Next");
    const refused = this.names.declare(value.name, "Refused");
    writer.line(`${read}, ${next}, ${refused} := ${call}`);
    this.refuse(`${refused} != nil`, `refusedByFunction(${value.path}, ${start}, ${refused})`);
    writer.line(`${target} = ${read}`);
    writer.line(`at = ${next}`);
    this.checked = 0;
  }
}
