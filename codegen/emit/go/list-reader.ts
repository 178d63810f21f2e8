import { baseOf, leastBits } from "../../model/measure.ts";
import type { ListStep } from "../../model/model.ts";
import { anonymousValue, type Stretch, scalarSize, type WireValue } from "../typescript/wire-value.ts";
import { emitScaled, lengthText } from "./numbers.ts";
import { SizeReader } from "./size-reader.ts";

/** Emits code that reads lists and maps. */
export abstract class ListReader extends SizeReader {
  /** Emits code that reads a value into `target`. `behind` are the stretches that follow it. */
  abstract read(value: WireValue, target: string, behind?: readonly Stretch[]): void;

  list(value: WireValue, { extent, item, key }: ListStep, target: string): void {
    const { file, family, version } = this.surroundings;
    const writer = this.writer;
    const itemType = file.shape(item, family).text;
    const items = this.names.declare(value.name, "Items");
    const index = this.names.declare(value.name, "Index");
    const start = this.start(value);
    const path = `index(${value.path}, ${index})`;
    const least = leastBits(item, version) + (key === undefined ? 0 : leastBits(key, version));
    const element = (name: string) => anonymousValue(item, name, "");
    const finish = () => {
      writer.line(`${target} = ${items}`);
      this.checked = 0;
    };
    if (extent.kind === "end" || extent.kind === "stop") {
      if (key !== undefined) throw new Error(`${value.name}: a map has a count`);
      writer.line(`${items} := []${itemType}{}`);
      let condition = "";
      if (extent.kind === "end") {
        const end = extent.before === 0 ? this.end : this.names.declare(value.name, "End");
        if (extent.before !== 0) writer.line(`${end} := ${this.end} - ${extent.before}`);
        condition = `at < ${end}`;
      }
      writer.block(`for ${index} := 0; ${condition}; ${index}++`.replace("; ;", "; ;"), () => {
        if (extent.kind === "stop") {
          this.refuse(`at >= ${this.end}`, `truncatedContent(${value.path}, ${start}, at, ${this.end}, 1)`);
          writer.block(`if data[at] == ${extent.byte}`, () => {
            writer.line("at++");
            writer.line("break");
          });
        }
        const before = this.names.declare(value.name, "ItemStart");
        if (least === 0) writer.line(`${before} := at`);
        writer.line(`var item ${itemType}`);
        this.checked = 1;
        this.read({ ...element("item"), path }, "item");
        if (least === 0) this.refuse(`at == ${before}`, `trailingBytes(${value.path}, at, ${this.end})`);
        writer.line(`${items} = append(${items}, item)`);
      });
      this.#listChecks(value, `len(${items})`, start);
      finish();
      return;
    }
    const count = this.names.declare(value.name, "Count");
    let canBeNegative = true;
    if (extent.kind === "prefix") {
      const number = this.prefix(value, extent.number);
      canBeNegative = extent.number.isSigned || extent.scale.more > 0;
      writer.line(`${count} := ${number}`);
      if (extent.null !== undefined) {
        writer.block(`if ${count} != ${extent.null}`, () => {
          emitScaled(writer, count, extent.scale);
          this.#counted(
            value,
            { extent, item, key, kind: "list" },
            { count, canBeNegative, items, index, start, least, itemType },
          );
          finish();
        });
        this.checked = 0;
        return;
      }
      emitScaled(writer, count, extent.scale);
    } else if (extent.kind === "part") {
      const { text, type } = this.earlierPart(extent.part);
      writer.line(`${count} := ${lengthText(text, type)}`);
      emitScaled(writer, count, extent.scale);
    } else {
      writer.line(`${count} := int64(${extent.count})`);
      canBeNegative = false;
    }
    this.#counted(
      value,
      { extent, item, key, kind: "list" },
      { count, canBeNegative, items, index, start, least, itemType },
    );
    finish();
  }

  #counted(
    value: WireValue,
    { item, key }: ListStep,
    list: {
      readonly count: string;
      readonly canBeNegative: boolean;
      readonly items: string;
      readonly index: string;
      readonly start: string;
      readonly least: number;
      readonly itemType: string;
    },
  ): void {
    const writer = this.writer;
    const { version } = this.surroundings;
    const { count, items, index, start, least, itemType } = list;
    if (list.canBeNegative)
      this.refuse(`${count} < 0`, `badCount(${value.path}, ${start}, ${count}, "the smallest is 0")`);
    this.#listChecks(value, count, start);
    if (least > 0) {
      const room = `int64(${this.end}-at)`;
      const most = least === 8 ? room : least % 8 === 0 ? `${room}/${least / 8}` : `${room}*8/${least}`;
      this.refuse(`${count} > ${most}`, `truncatedEntries(${value.path}, ${start}, ${count}, ${most})`);
    }
    const path = `index(${value.path}, ${index})`;
    if (key !== undefined) {
      const [keyName, itemName] = [this.names.declare(value.name, "Key"), this.names.declare(value.name, "Item")];
      writer.line(`${items} := make(map[string]${itemType}, ${count})`);
      writer.block(`for ${index} := range int(${count})`, () => {
        writer.line(`var ${keyName} string`);
        this.checked = 0;
        this.read({ ...anonymousValue(key, "key", ""), path }, keyName);
        writer.line(`var ${itemName} ${itemType}`);
        this.read({ ...anonymousValue(item, "item", ""), path: `entry(${value.path}, ${keyName})` }, itemName);
        writer.line(`${items}[${keyName}] = ${itemName}`);
      });
      return;
    }
    const isBounded = least > 0;
    writer.line(`${items} := make([]${itemType}, ${isBounded ? count : `0, min(${count}, 1024)`})`);
    writer.block(`for ${index} := range ${isBounded ? items : `int(${count})`}`, () => {
      if (!isBounded) writer.line(`var item ${itemType}`);
      // The count was compared with the rest of the frame, so elements of fixed size are known to be complete.
      this.checked = scalarSize(item, version) ?? 0;
      this.read({ ...anonymousValue(item, "item", ""), path }, isBounded ? `${items}[${index}]` : "item");
      if (!isBounded) writer.line(`${items} = append(${items}, item)`);
    });
  }

  #listChecks(value: WireValue, count: string, at: string): void {
    const { version } = this.surroundings;
    this.checks(value, baseOf(value.step, version), "", count, at);
  }
}
