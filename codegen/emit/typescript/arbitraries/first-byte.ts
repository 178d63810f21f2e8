import { baseOf, fieldsOf } from "../../../model/measure.ts";
import type { Step, VersionModel } from "../../../model/model.ts";
import { physicalOf } from "../../../model/scaling.ts";

/**
 * The condition that the bytes of a value begin with zero, which would end a list of such values too early. `undefined` if they never
 * do, or hardly ever.
 */
export function beginsWithZero(step: Step, value: string, all: VersionModel): string | undefined {
  const base = baseOf(step, all);
  switch (base.kind) {
    case "number": {
      if (base.value === "name") {
        const zero = base.names?.find(({ number }) => number === 0)?.name;
        if (zero !== undefined) return `${value} === ${JSON.stringify(zero)}`;
        return base.keepsUnknown === true ? `typeof ${value} === "object" && ${value}.unknown === 0` : undefined;
      }
      if (base.scaling !== undefined) return `${value} === ${physicalOf(0, base.scaling)}`;
      return base.value === "boolean" ? `!${value}` : `Number(${value}) === 0`;
    }
    case "bytes": {
      const { extent } = base;
      const isCounted = extent.kind === "stop" || (extent.kind === "prefix" && extent.scale.more === 0);
      return isCounted ? `${value}.length === 0` : undefined;
    }
    case "sequence": {
      const [first] = fieldsOf(base);
      return first?.name === undefined ? undefined : beginsWithZero(first.step, `${value}.${first.name}`, all);
    }
    default:
      return undefined;
  }
}
