import { chai, type TestContext, test } from "vitest";

/** Brings a bug about, and returns the one assertion that would hold without the bug. */
type Reproduction = (context: TestContext) => Promise<() => void>;

/**
 * Tests the row of docs/reference/known-bugs.md with this anchor. The reproduction must succeed, and its assertion must fail.
 * `test.fails` would also pass if the reproduction broke. `--reporter verbose` shows how each assertion has failed.
 */
export function knownBug(anchor: string, title: string, reproduce: Reproduction): void {
  test(`${anchor}: ${title}`, async (context) => {
    const assertRightBehaviour = await reproduce(context);
    try {
      assertRightBehaviour();
    } catch (error) {
      if (!(error instanceof chai.AssertionError)) throw error;
      await context.annotate(error.message);
      return;
    }
    throw new Error(`the bug is fixed: delete its row (${anchor}), and make this an ordinary test`);
  });
}
