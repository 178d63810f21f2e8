import { expect, test } from "vitest";
import { refusedError } from "../../runtime/protocol/client/call-errors.ts";
import { parseCallerContext } from "../../runtime/protocol/replicated/session.ts";
import { callerText } from "../../runtime/protocol/shared/caller-context.ts";
import { textOfClaims } from "../../runtime/service/machine/service-guard.ts";

/** Logs and clients keep these texts, so they never change. */
test("a callerContext has the claims in Base64 for URLs, and then the owner", () => {
  const claims = textOfClaims(Uint8Array.of(1, 1, 0xfb, 0xff, 0xfe));
  expect(callerText("user ann", claims)).toBe("with AQH7__4 user ann");
});

test.each([
  ["with BAECAQRhY21lAA user ann b", { owner: "user ann b", user: "ann b", claims: "BAECAQRhY21lAA" }],
  ["with BAEE ", { claims: "BAEE" }],
  ["user with BAEE user ann", { owner: "user with BAEE user ann", user: "with BAEE user ann" }],
  ["", {}],
])("the caller %j is read as %j", (callerContext, asking) => {
  expect(parseCallerContext(callerContext)).toEqual(asking);
});

test.each([
  ["[hawser:forbidden] why", "ERR_FORBIDDEN"],
  ["[hawser:share] why", "ERR_OVERLOADED"],
  ["why [hawser:forbidden] ", "ERR_INVALID_REQUEST"],
])("the refusal %j is %s", (detail, code) => {
  expect(refusedError("command", { type: "InvalidRequest", detail })).toMatchObject({ code, outcome: "not-applied" });
});
