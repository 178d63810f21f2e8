import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { encodeContentMessage, encodeFileMessage } from "../../generated/archive/codec.ts";
import { unseal } from "../../runtime/server/archive/sealing.ts";

test("a file whose body is compressed by gzip can be read", async () => {
  const body = gzipSync(encodeContentMessage({ type: "BackupComplete" }));
  const digest = createHash("sha256").update("path\0").update(body).digest();
  const file = encodeFileMessage({ type: "Plain", digest, body });
  expect(await unseal("path", file, undefined)).toEqual({ type: "BackupComplete" });
});
