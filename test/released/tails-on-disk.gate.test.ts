import { test } from "vitest";
import { library } from "./programs/tails/library/library.ts";
import { expectStoredAnswers, openTail } from "./tail-tests.ts";

test.each(["library-upgraded-disk-killed", "library-pending-killed"])(
  "%s opens with its state on disk",
  async (fixture) => {
    const tail = await openTail(library, fixture, "disk");
    await expectStoredAnswers(tail);
    await tail.running.submit(tail.content.version, { type: "Buy", title: "Sanditon" });
    await tail.expectSameAfterRestart();
  },
);
