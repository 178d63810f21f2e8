/** A user's test whose last call has a bug that only a snapshot shows. */
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { atKey, largeRegister } from "./register.ts";

void test("the last call", async () => {
  const session = await largeRegister(atKey("bad", (values) => values.set("id", { text: randomUUID() })));
  await session.submit({ type: "Put", key: "bad" });
});
