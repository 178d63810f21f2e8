import { expect, test } from "vitest";
import { refusedError } from "../../runtime/protocol/client/call-errors.ts";
import { guardOf } from "../../runtime/protocol/replicated/migrator.ts";
import { askingOf } from "../../runtime/protocol/replicated/session.ts";
import { callerText } from "../../runtime/protocol/shared/caller-text.ts";
import { billing } from "../http/callers/billing.ts";

/** Logs and clients keep these texts, so they never change. */
test("a stamp has the claims in Base64 for URLs, and then the owner", () => {
  const claims = guardOf(billing())?.encode({ role: "Admin", tenant: "acme" }, 4);
  expect(callerText("user ann", claims)).toBe("with BAECAQRhY21lAA user ann");
});

test.each([
  ["with BAECAQRhY21lAA user ann b", { owner: "user ann b", user: "ann b", claims: "BAECAQRhY21lAA" }],
  ["with BAEE ", { claims: "BAEE" }],
  ["user with BAEE user ann", { owner: "user with BAEE user ann", user: "with BAEE user ann" }],
  ["", {}],
])("the caller %j is read as %j", (stamp, asking) => {
  expect(askingOf(stamp)).toEqual(asking);
});

test.each([
  ["[hawser:forbidden] why", "ERR_FORBIDDEN"],
  ["[hawser:share] why", "ERR_OVERLOADED"],
  ["why [hawser:forbidden] ", "ERR_INVALID_REQUEST"],
])("the refusal %j is %s", (detail, code) => {
  expect(refusedError("command", { type: "InvalidRequest", detail })).toMatchObject({ code, outcome: "not-applied" });
});
