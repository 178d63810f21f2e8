import type { BitOrder } from "../model/bit-layout.ts";
import { bodyOf, type Frame, frameOf } from "../model/frame.ts";
import { layoutKey } from "../model/measure.ts";
import type { Family, Model, Step, VersionModel } from "../model/model.ts";
import { familyIn, findMessage, messagesIn } from "./frame-parts.ts";
import { framedMessage } from "./framed-messages.ts";
import { layoutIn, typeLayoutIn } from "./layouts.ts";
import { functionsOwner } from "./type-names.ts";

/** Identifies a generated function. `name` is the preferred name and need not be unique; `key` is unique. */
export interface FunctionName {
  readonly name: string;
  readonly key: string;
}

/**
 * The function that dispatches to the messages of a family, or with `isNestedMessage` to those that can be nested in another
 * message.
 */
export function familyFunction(
  model: Model,
  version: VersionModel,
  family: Family,
  isNestedMessage: boolean,
): FunctionName {
  const first = isNestedMessage ? version : firstWithSameMessages(model, version, family);
  const suffix = model.versions.length === 1 ? "" : `V${first.number}`;
  const [prefix, kind] = isNestedMessage ? ["Inner", "inner"] : ["", "family"];
  return { name: prefix + family.typeName + suffix, key: `${kind} ${family.name} ${suffix}` };
}

/** A version that lacks a message gets its own function, because the error for that message names the version. */
function firstWithSameMessages({ versions, all }: Model, version: VersionModel, family: Family): VersionModel {
  const messages = messagesIn(version, family);
  if (messages.length === 0 || messages.length !== messagesIn(all, family).length) return version;
  const isSame = (other: VersionModel) => messages.every((one) => findMessage(other, family, one.type.name) === one);
  return versions.find(isSame) ?? version;
}

/**
 * The function for a message. `version` in the result is the first version with the same layout. A nested message
 * (`isNestedMessage`) has no trailer, so it shares the function of the top-level message only if the frame has no trailer.
 */
export function messageFunction(
  model: Model,
  wanted: VersionModel,
  family: Family,
  name: string,
  isNestedMessage = false,
): FunctionName & { readonly version: VersionModel; readonly isNestedMessage: boolean } {
  const { step } = framedMessage(wanted, family, name);
  const isOwn = isNestedMessage && step.parts.some((part) => bodyOf(part) !== undefined);
  // A message's encoder also writes the header before the tag, so versions that differ there cannot share it.
  const { version, suffix } =
    layoutIn(model, wanted, `header ${family.name}`, (one) => headerStep(one, family)).suffix !== ""
      ? { version: wanted, suffix: `V${wanted.number}` }
      : layoutIn(model, wanted, `message ${family.name} ${name} ${isOwn}`, (one) =>
          findMessage(one, family, name, isOwn),
        );
  const base = (isOwn ? "Inner" : "") + step.type.typeName;
  return {
    name: base + suffix,
    key: `${isOwn ? "inner " : ""}message ${step.type.typeName} ${suffix}`,
    version,
    isNestedMessage: isOwn,
  };
}

function headerStep(version: VersionModel, { name }: Family): Step {
  const frame = frameOf(familyIn(version, name));
  const step = headerSteps.get(frame) ?? { kind: "sequence", parts: frame.header };
  headerSteps.set(frame, step);
  return step;
}

/** Layout keys are cached by step, and each message asks for that of its header. */
const headerSteps = new WeakMap<Frame, Step>();

/**
 * The function for a list, struct or union: the named type's function if the type determines the bytes, otherwise
 * `own`.
 */
export function valueFunction(model: Model, version: VersionModel, step: Step, own: FunctionName): FunctionName {
  const type = functionsOwner(step, version);
  // All cases of a field with `by` have the field's name, so the key must include the layout.
  if (type === undefined) return { name: own.name, key: `${own.key} ${layoutKey(step, version)}` };
  const { suffix } = typeLayoutIn(model, version, type);
  return { name: type + suffix, key: `type ${type} ${suffix}` };
}

/** A value inside a bit run needs a separate function, which can start and end inside a byte. */
export function amongBits({ name, key }: FunctionName, order: BitOrder | undefined): FunctionName {
  return order === undefined ? { name, key } : { name: `${name}Bits`, key: `${key} among ${order} bits` };
}
