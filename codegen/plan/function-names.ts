import { layoutKey } from "../model/measure.ts";
import type { Family, Model, Step, VersionModel } from "../model/model.ts";
import { findMessage, messageIn } from "./frame-parts.ts";
import { layoutIn, typeLayoutIn } from "./layouts.ts";
import { functionsOwner } from "./type-names.ts";

/** The function for a part of a schema. Two parts can want the same `name`, but each has its own `key`. */
export interface FunctionName {
  readonly name: string;
  readonly key: string;
}

/** The function that chooses between the messages of a family, or with `isHeld` between those that another one can hold. */
export function familyFunction(model: Model, version: VersionModel, family: Family, isHeld: boolean): FunctionName {
  const suffix = model.versions.length === 1 ? "" : `V${version.number}`;
  const [prefix, kind] = isHeld ? ["Inner", "inner"] : ["", "family"];
  return { name: prefix + family.typeName + suffix, key: `${kind} ${family.name} ${suffix}` };
}

/** The function for a message. Its `version` is the first in which the message has these bytes. */
export function messageFunction(
  model: Model,
  wanted: VersionModel,
  family: Family,
  name: string,
): FunctionName & { readonly version: VersionModel } {
  const { version, suffix } = layoutIn(model, wanted, (one) => findMessage(one, family, name));
  const { typeName } = messageIn(version, family, name).type;
  return { name: typeName + suffix, key: `message ${typeName} ${suffix}`, version };
}

/** The function for a list, struct or union: that of its type if this determines the bytes, else the field's `own`. */
export function valueFunction(model: Model, version: VersionModel, step: Step, own: FunctionName): FunctionName {
  const type = functionsOwner(step, version);
  // The cases of a field with `by` have its name, and bytes of their own.
  if (type === undefined) return { name: own.name, key: `${own.key} ${layoutKey(step, version)}` };
  const { suffix } = typeLayoutIn(model, version, type);
  return { name: type + suffix, key: `type ${type} ${suffix}` };
}
