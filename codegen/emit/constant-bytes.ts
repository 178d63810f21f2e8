import { constantOf } from "../interpret/forms.ts";
import type { SchemaValue } from "../schema/document.ts";

/** The bytes of a constant, which a schema writes as a text or in hexadecimal. */
export function constantBytes(value: SchemaValue): Uint8Array {
  const constant = constantOf(value);
  return constant instanceof Uint8Array ? constant : Buffer.from(String(constant));
}
