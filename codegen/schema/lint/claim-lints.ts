import { lowerVersion } from "../../model/lower.ts";
import { baseOf, fieldsOf } from "../../model/measure.ts";
import type { Part, VersionModel } from "../../model/model.ts";
import { mostBits } from "../../model/most-bits.ts";
import { stepSearch } from "../../model/step-search.ts";
import { claimsFamily } from "../caller-claims.ts";
import { phrase, terms, typePhrase } from "../vocabulary.ts";
import type { LintContext } from "./lint-context.ts";

/**
 * The maximum size of a claims frame that fits together with a public key, or with a user name that is a UUID. The
 * log's field `caller` has 255 bytes: `with `, the frame in base64url, a space, and 41 bytes for the owner.
 */
export const claimsBytesMax = 156;

/**
 * L025 to L028: claims fit into the log, contain no personal data, can be read from JSON, and lock nobody out when they
 * are removed.
 */
export function lintClaims(context: LintContext): void {
  const { document, schema } = context;
  if (document.caller === undefined) return;
  const fields = schema.groupsOf(document.caller).flatMap((group) => group.fields);
  for (const { name, pointer, definition } of fields) {
    if (definition.removed === undefined || definition.ignorable === true) continue;
    const message = phrase`from ${terms.version} ${definition.removed} on, a caller who still has "${name}" is refused`;
    context.reportKey("L028", pointer, message, "write ignorable: true, so that the claim is dropped");
  }
  const open = fields.filter(({ lifetime }) => context.isGiven || context.isOpen(lifetime));
  if (open.length === 0) return;
  const number = schema.versions.at(-1) ?? 1;
  const version = lowerVersion(document, { packing: "byte", doc: "", ...document.versions[number], number });
  const struct = baseOf({ kind: "named", name: document.caller }, version);
  const claims = struct.kind === "sequence" ? fieldsOf(struct) : [];
  lintSize(context, claims, version);
  for (const { name, pointer } of open) {
    if (privateName.test(name)) {
      const hint = "keep it in a row, under the user's name, and leave it out here";
      context.reportKey("L026", pointer, `the log would keep "${name}" with each command`, hint);
    }
    if (claims.some((claim) => claim.name === name && hasBigint(claim.step, version))) {
      const message = `"${name}" has an integer of 64 bits, and a token with a number beyond 2^53 is refused`;
      const hint = phrase`write ${typePhrase("u53")} or ${typePhrase("i53")}, or a string if tokens have the digits as a text`;
      context.reportKey("L027", pointer, message, hint);
    }
  }
}

function lintSize(context: LintContext, claims: readonly Part[], version: VersionModel): void {
  const frame = version.families.find(({ name }) => name === claimsFamily)?.frame;
  const bytes = frame === undefined ? 0 : Math.ceil(mostBits(frame, version) / 8);
  if (bytes <= claimsBytesMax) return;
  const [longest] = claims.toSorted((a, b) => mostBits(b.step, version) - mostBits(a.step, version));
  const size = bytes > 2 ** 32 ? "any number of" : bytes;
  const message = `the claims can take ${size} bytes, and a caller with more than ${claimsBytesMax} may be refused`;
  const hint = `limit them with length: ..40 or count: ..8, above all "${longest?.name}"; a pattern does not count`;
  context.reportValue("L025", "/caller", message, hint);
}

const hasBigint = stepSearch((step) => step.kind === "number" && step.value === "bigint");

const privateName =
  /^(e?mail|emailAddress|phone|phoneNumber|password|secret|token)$|[a-z](Email|Password|Secret|Token)$/;
