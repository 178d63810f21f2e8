import { lowerVersion } from "../../model/lower.ts";
import { baseOf, fieldsOf } from "../../model/measure.ts";
import { mostBits } from "../../model/most-bits.ts";
import { claimsFamily } from "../caller-claims.ts";
import { claimsOf } from "../rules/caller-rules.ts";
import type { LintContext } from "./lint-context.ts";

/**
 * The most bytes of a frame of claims that fit beside a user whose name is a UUID, or beside a public key. The field `caller` of the log
 * has 255 bytes: `with `, the frame in base64url, a space, and an owner of 41.
 */
export const claimsBytesMax = 156;

/** L025 and L026: the claims of callers fit into the log, and belong there. */
export function lintClaims(context: LintContext): void {
  const open = claimsOf(context.schema).filter(({ lifetime }) => context.isGiven || context.isOpen(lifetime));
  if (open.length > 0) lintSize(context);
  for (const { name, pointer } of open.filter((field) => privateName.test(field.name))) {
    const hint = "keep it in a row, under the user's name, and leave it out here";
    context.reportKey("L026", pointer, `the log would keep "${name}" with each command`, hint);
  }
}

const privateName =
  /^(e?mail|emailAddress|phone|phoneNumber|password|secret|token)$|[a-z](Email|Password|Secret|Token)$/;

function lintSize(context: LintContext): void {
  const { document, schema } = context;
  const number = schema.versions.at(-1) ?? 1;
  const version = lowerVersion(document, { packing: "byte", doc: "", ...document.versions[number], number });
  const frame = version.families.find(({ name }) => name === claimsFamily)?.frame;
  const bytes = frame === undefined ? 0 : Math.ceil(mostBits(frame, version) / 8);
  const struct = baseOf({ kind: "named", name: document.caller ?? "" }, version);
  if (bytes <= claimsBytesMax || struct.kind !== "sequence") return;
  const [longest] = fieldsOf(struct)
    .map(({ name, step }) => ({ name, bits: mostBits(step, version) }))
    .toSorted((a, b) => b.bits - a.bits);
  const size = bytes > 2 ** 32 ? "any number of" : bytes;
  const message = `the claims can take ${size} bytes, and a caller with more than ${claimsBytesMax} may be refused`;
  const hint = `limit them with length: ..40 or count: ..8, above all "${longest?.name}"; a pattern does not count`;
  context.reportValue("L025", "/caller", message, hint);
}
