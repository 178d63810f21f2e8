import { baseOf } from "../../model/measure.ts";
import type { BytesStep } from "../../model/model.ts";
import { after, type Place, placeText, type Surroundings } from "./codec-file.ts";
import { enumNameOf, readEnumName, tagOfEnumName } from "./emit-enums.ts";
import { setFunction, throwsOnRead, wireFunction } from "./number-functions.ts";
import type { WireValue } from "./wire-value.ts";

/** The expression that reads a value of `scalarSize`. Its bytes must be known to exist. */
export function scalarRead(value: WireValue, surroundings: Surroundings, place: Place): string {
  const { file, version } = surroundings;
  const base = baseOf(value.step, version);
  const at = placeText(place);
  if (base.kind === "bytes" && base.extent.kind === "fixed") {
    const address = addressForm(base.form);
    if (address !== undefined) return `wire.read${address}(bytes, ${at})`;
    const end = placeText(after(place, base.extent.count));
    const contentEnd = base.fill === undefined ? end : `wire.endOfFilled(bytes, ${at}, ${end}, ${base.fill})`;
    if (base.form === "utf8") return `wire.readString(bytes, ${at}, ${contentEnd}, ${value.path}, ${at})`;
    return `wire.readBytes(bytes, ${at}, ${contentEnd})`;
  }
  if (base.kind !== "number" && base.kind !== "float") throw new Error(`${base.kind} is read by a function of its own`);
  const number = `${wireFunction("read", base)}(bytes, ${at}${throwsOnRead(base) ? `, ${value.path}` : ""})`;
  const name = enumNameOf(value.step, version);
  return name === undefined ? number : `${readEnumName(file, name, version)}(${number}, ${value.path}, ${at})`;
}

/** The part of the wire runtime's names for texts that are no UTF-8. */
function addressForm(form: BytesStep["form"]): string | undefined {
  const names: Partial<Record<typeof form, string>> = { uuid: "Uuid", ipv4: "Ipv4", ipv6: "Ipv6" };
  return names[form];
}

/** The statement that writes a value of `scalarSize` at the place `at`. */
export function scalarWrite(value: WireValue, surroundings: Surroundings, expression: string, at: string): string {
  const { file, version } = surroundings;
  const base = baseOf(value.step, version);
  if (base.kind === "bytes" && base.extent.kind === "fixed") {
    const address = addressForm(base.form);
    if (address !== undefined) return `wire.write${address}(target, ${at}, ${expression}, ${value.path});`;
    if (base.form === "utf8" || base.fill !== undefined) {
      const write = base.form === "utf8" ? "writeFilled" : "writeFilledBytes";
      const size = `${base.extent.count}, ${base.fill ?? 0}`;
      return `wire.${write}(target, ${at}, ${expression}, ${size}, ${value.path}, ${at});`;
    }
    return `wire.writeFixedBytes(target, ${at}, ${expression}, ${base.extent.count}, ${value.path}, ${at});`;
  }
  if (base.kind !== "number" && base.kind !== "float")
    throw new Error(`${base.kind} is written by a function of its own`);
  const name = enumNameOf(value.step, version);
  if (name === undefined || base.kind === "float") {
    return `${wireFunction("write", base)}(target, ${at}, ${expression}, ${value.path});`;
  }
  return `${setFunction(base)}(target, ${at}, ${tagOfEnumName(file, name, version)}(${expression}, ${value.path}, ${at}));`;
}
