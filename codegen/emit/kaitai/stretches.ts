import { type BitForm, hasPresenceBit, isPackedUnion, stepsWithin } from "../../model/bit-layout.ts";
import { baseOf } from "../../model/measure.ts";
import type { Part, Step, VersionModel } from "../../model/model.ts";
import { placementOf } from "../../model/placement.ts";
import { stepsIn } from "../../model/steps-in.ts";

/** The parts between two byte boundaries. */
export interface Stretch {
  readonly parts: readonly Part[];
  readonly endsInsideByte: boolean;
}

function stretchesOf(parts: readonly Part[], version: VersionModel): readonly Stretch[] {
  const stretches: Stretch[] = [];
  for (const part of parts) {
    const open = stretches.at(-1)?.endsInsideByte ? stretches.pop() : undefined;
    const endsInsideByte = part.name !== undefined && placementOf(part.step, version).endBit !== 0;
    stretches.push({ parts: [...(open?.parts ?? []), part], endsInsideByte });
  }
  return stretches;
}

/** The stretches that have a struct, a list, a condition or a choice. */
export function movingStretches(parts: readonly Part[], version: VersionModel): readonly Stretch[] {
  return stretchesOf(parts, version).filter((stretch) => stepsOfForm("bitwise", stretch, version).length > 0);
}

/** The parts after the last byte boundary, if they end inside a byte. */
export function inLastByte(parts: readonly Part[], version: VersionModel): readonly Part[] {
  const last = stretchesOf(parts, version).at(-1);
  return last?.endsInsideByte ? last.parts : [];
}

/**
 * Whether released readers return a moving stretch of a message as plain bytes, which programs then parse themselves.
 * They do so if it has an unaligned value of whole bytes. Their moving values had only integers and `bit`.
 */
export function staysPlainBytes(stretch: Stretch, version: VersionModel): boolean {
  const isFlag = (step: Step) => hasPresenceBit(step) || baseOf(step, version).notation === "bool";
  const isReleased = (step: Step) => {
    if (step.kind === "sequence" || step.kind === "list" || hasPresenceBit(step)) return !stepsIn(step).some(isFlag);
    return step.kind !== "bytes" && step.kind !== "float" && !isPackedUnion(step, version);
  };
  const moving = stepsOfForm("bitwise", stretch, version).flatMap((step) => stepsWithin(step, version));
  return stepsOfForm("shifted", stretch, version).length > 0 && moving.every(isReleased);
}

function stepsOfForm(form: BitForm, { parts }: Stretch, version: VersionModel): readonly Step[] {
  return parts.map(({ step }) => step).filter((step) => placementOf(step, version).form === form);
}
