import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { writeService } from "../support/build-service.ts";
import { Child } from "../support/child-process.ts";
import { schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { withSms } from "./post-office.ts";

test.each(["queued", "failed"])(
  "the %s jobs of one type leave a part of a small heap to others",
  async (state) => {
    const generated = writeService(`${withSms(schemaOf(1))}strict: { since: 1 }`);
    onTestFinished(() => rmSync(generated, { recursive: true }));
    const shell = 'NODE_OPTIONS="--max-old-space-size=128 --max-semi-space-size=16" exec "$@"';
    const child = new Child("jobs/small-heap.child.ts", [generated, newDirectory(), state], shell);
    onTestFinished(() => child.kill());
    expect(await child.ended()).toEqual({ code: 0, signal: null });
    expect(child.lines).toEqual([
      expect.stringMatching(/^refused after \d{5}: .*jobs of the type Mail.*--max-old-space-size/),
      "others: Done",
    ]);
  },
  120_000,
);
