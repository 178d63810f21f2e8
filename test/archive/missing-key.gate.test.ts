import { readFileSync, renameSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { isEncrypted } from "../../runtime/operations/archive/sealing.ts";
import { order } from "../support/operator-stage.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, KEY, removeOrigins, start, startAnew } from "./stage.ts";

beforeEach(freshStage);

async function ship(command: string, key: string | undefined): Promise<void> {
  const server = await start("data", { continuousBackup: { to: at("archive"), allowSameDisk: true, key } });
  await server.ship(command);
  await server.stop();
}

test.each(["with origins", "without origins"])(
  "an encrypted archive %s refuses a start without a key",
  async (kind) => {
    await ship("a", undefined);
    await ship("b", KEY);
    if (kind === "without origins") removeOrigins();
    const before = files();
    await expect(start("data")).rejects.toMatchObject({
      code: "ERR_INVALID_ARGUMENT",
      message: expect.stringContaining("is encrypted: set HAWSER_BACKUP_KEY"),
    });
    expect(files()).toEqual(before);
    await ship("c", KEY);
  },
);

test("a server without a key uploads nothing into an encrypted archive that appears after its start", async () => {
  await ship("a", KEY);
  renameSync(at("archive"), at("unmounted"));
  const server = await startAnew("data");
  await server.ship("b");
  renameSync(at("archive"), at("mount-point"));
  renameSync(at("unmounted"), at("archive"));
  await order(server.client, "c");
  await until(() => JSON.stringify(server.reports).includes("is encrypted: set HAWSER_BACKUP_KEY"));
  const contents = files().filter((path) => !/\/(origin|owner\/\d+)$/.test(path));
  expect(contents.filter((path) => isEncrypted(readFileSync(path)) !== true)).toEqual([]);
});
