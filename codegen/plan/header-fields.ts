import { isTag } from "../model/frame.ts";
import type { FieldDeclaration, UnionDeclaration } from "./shapes.ts";

/** The fields of the frame's header that each message of a family has, with one type. The family gets an accessor for each. */
export function headerFields({ family, variants }: UnionDeclaration): readonly FieldDeclaration[] {
  const [first = [], ...others] = variants.map(({ record }) =>
    record.fields.filter(({ part }) => part.place === "head" && !isTag(part)),
  );
  const keyOf = ({ name, shape }: FieldDeclaration) => JSON.stringify([name, shape]);
  const isShared = (field: FieldDeclaration) => others.every((own) => own.map(keyOf).includes(keyOf(field)));
  return family === undefined ? [] : first.filter(isShared);
}
