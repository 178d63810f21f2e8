import { expect, onTestFinished, test, vi } from "vitest";
import { eventually, until } from "./until.ts";

/** Lets half a minute pass each time that the clock is read. */
function hurry(): void {
  let seconds = 0;
  const uptime = vi.spyOn(process, "uptime").mockImplementation(() => (seconds += 30));
  onTestFinished(() => uptime.mockRestore());
}

test("a wait fails after a minute, and quotes its condition", async () => {
  hurry();
  const answers: string[] = [];
  await expect(until(() => answers.length > 0)).rejects.toThrow(/waited 60 s in vain for .*answers\.length > 0/);
});

test("a repeated check fails after a minute, with its last error", async () => {
  hurry();
  let count = 0;
  await expect(eventually(() => Promise.reject(new Error(`attempt ${++count}`)))).rejects.toThrow("attempt 3");
});
