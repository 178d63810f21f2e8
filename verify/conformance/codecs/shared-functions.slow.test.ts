import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildCodec } from "../../../test/support/build-codec.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { run } from "../run-command.ts";
import { lacks, writePackage } from "./language.ts";
import { checkedSchema } from "./schemas.ts";

const folder = sharedDirectory();

/** Versions 1 and 2 have the same layout, so they share their functions. */
const schema = checkedSchema("test/codegen/emit/same-layouts.yaml", 0);
const paths = ["Invoice.state", "Invoice.payment.type", "Invoice.note", "message.type"];
const expected = [1, 2].flatMap((version) => paths.map((path) => `${path} version ${version} has no place for it`));
const withoutValues = (text: string) => text.replaceAll(/ is .*, /g, " ").split("\n");

test("TypeScript names the version that was to be written", async () => {
  const codec = (await buildCodec(schema.document, folder)).get("any");
  const invoice = { type: "Invoice", state: "Open", payment: { type: "Cash" } };
  const changes = [{ state: "Void" }, { payment: { type: "Card" } }, { note: 1 }, { type: "Cancel" }];
  const errors = [1, 2].flatMap((version) =>
    changes.map((change) => {
      try {
        return codec?.encode({ ...invoice, ...change }, version);
      } catch (error) {
        return (error as Error).message;
      }
    }),
  );
  expect(withoutValues(errors.join("\n"))).toEqual(expected);
});

test.skipIf(lacks("python3", "--version"))("Python names the version that was to be written", async () => {
  writePackage("python", folder, schema);
  const program = `
from billing import *
for version in (1, 2):
    for message in (
        Invoice(state=State.VOID, payment=PaymentCash()),
        Invoice(state=State.OPEN, payment=PaymentCard()),
        Invoice(state=State.OPEN, payment=PaymentCash(), note=1),
        Cancel(),
    ):
        try:
            encode_any_message(message, version)
        except WireError as error:
            print(error)
`;
  const { output, errors } = await run(folder, ["python3", "-B", "-c", program]);
  expect(withoutValues((output + errors).trim())).toEqual(expected);
});

test.skipIf(lacks("go", "version"))("Go names the version that was to be written", async () => {
  writePackage("go", folder, schema);
  writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
  const program = `package main

import (
	. "check/billing"
	"fmt"
)

func main() {
	for _, version := range []ProtocolVersion{V1, V2} {
		for _, message := range []AnyMessage{
			&Invoice{State: StateVoid, Payment: &PaymentCash{}},
			&Invoice{State: StateOpen, Payment: &PaymentCard{}},
			&Invoice{State: StateOpen, Payment: &PaymentCash{}, Note: new(uint8)},
			&Cancel{},
		} {
			_, err := AppendAnyMessage(nil, message, version)
			fmt.Println(err)
		}
	}
}
`;
  writeFileSync(join(folder, "main.go"), program);
  const { output, errors } = await run(folder, ["go", "run", "-trimpath", "."]);
  expect(withoutValues((output + errors).trim())).toEqual(expected);
});
