import { randomBytes } from "node:crypto";
import dns from "node:dns";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import * as sdk from "@aws-sdk/client-s3";
import { limits } from "hawser/server";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import type { Chain } from "../../runtime/operations/archive/names.ts";
import { cleanup } from "../support/admin-stage.ts";
import { watchHashedLengths } from "../support/hashed-lengths.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithS3, type S3Server, s3Server } from "../support/s3-server.ts";
import type { Untyped } from "../support/short-project.ts";
import { until } from "../support/until.ts";
import { at, commandsIn, freshStage, restore, saying, shiftClock, start, startWaiting } from "./stage.ts";

/** A real server of S3, behind a proxy that misbehaves as providers and networks do. */
type Relay = (send?: (body: Buffer, to: ServerResponse) => unknown) => Promise<void>;
type Fault = (asked: IncomingMessage, response: ServerResponse, relay: Relay) => unknown;

let s3: S3Server;
let admin: sdk.S3Client;
let fault: Fault | undefined;
let bucketCount = 0;

const isRead = ({ method, url = "" }: IncomingMessage) => method === "GET" && !url.includes("list-type");
const refuse = (response: ServerResponse, status: number, code: string) =>
  response
    .writeHead(status, { "content-type": "application/xml" })
    .end(`<Error><Code>${code}</Code><Message>no</Message></Error>`);
const page = (response: ServerResponse, status: number) =>
  response.writeHead(status, { "content-type": "text/html" }).end("<html><body><hr>nginx</body></html>");

async function bucket(input: Partial<sdk.CreateBucketCommandInput> = {}) {
  const Bucket = `bucket-${++bucketCount}`;
  await admin.send(new sdk.CreateBucketCommand({ Bucket, ...input }));
  const proxy = createServer((asked, response) => {
    const relay: Relay = async (send = (body, to) => to.end(body)) => {
      const { method, url: path, headers } = asked;
      const onward = asked.pipe(request({ host: "127.0.0.1", port: s3.port, method, path, headers }));
      const [answer] = (await once(onward, "response")) as [IncomingMessage];
      await send(Buffer.concat(await answer.toArray()), response.writeHead(answer.statusCode ?? 0, answer.headers));
    };
    Promise.resolve(fault === undefined ? relay() : fault(asked, response, relay)).catch(() => response.destroy());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  cleanup(() => proxy.close().closeAllConnections());
  return { Bucket, to: `s3://${Bucket}/shop?endpoint=http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
}

async function run(to: string, command: string, more = {}) {
  const running = await start("data", { continuousBackup: { to, verifyBytesPerSecond: 0, ...more } });
  await order(running.client, command);
  await until(() => running.server.status().continuousBackup?.ageMs === 0);
  return running;
}

function archiveAt(to: string, onRetry?: (problem: string) => void): Archive {
  const archive = new Archive(to, undefined, onRetry);
  cleanup(() => archive.close());
  return archive;
}

describeWithS3("behind a faulty proxy", (kind) => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-s3-"));
  let end = async () => {};

  beforeAll(async () => {
    s3 = await s3Server(kind, join(folder, "s3"), (kill) => {
      end = kill;
    });
    const credentials = { accessKeyId: s3.credentials.accessKey, secretAccessKey: s3.credentials.secretKey };
    const endpoint = `http://127.0.0.1:${s3.port}`;
    admin = new sdk.S3Client({ endpoint, credentials, forcePathStyle: true, region: "us-east-1" });
  }, 120_000);

  afterAll(async () => {
    admin.destroy();
    await end();
    rmSync(folder, { recursive: true });
  });

  beforeEach(() => {
    freshStage();
    fault = undefined;
    vi.stubEnv("AWS_ACCESS_KEY_ID", s3.credentials.accessKey);
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", s3.credentials.secretKey);
    vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  });

  test("the event loop hashes an upload only for its MD5, and in pieces", async () => {
    const archive = archiveAt((await bucket()).to);
    const bytes = randomBytes(2 ** 20);
    const hashedLengths = watchHashedLengths();
    await archive.write("chain/part", { type: "BackupPart", bytes });
    expect(hashedLengths().filter((length) => length > 10_000)).toEqual(Array(4).fill(2 ** 18));
  });

  const claimant = { deployment: "shop", storeId: crypto.randomUUID(), index: 1, epoch: 1, deposed: [] };

  test("a takeover loses to one that has written between its check and its write", async () => {
    const archive = archiveAt((await bucket()).to);
    const before = await archive.ownerRecord();
    fault = async ({ method }, _, relay) => {
      if (method !== "PUT") return relay();
      fault = undefined;
      await archive.replaceOwner(before, { ...claimant, deployment: "faster" });
      return relay();
    };
    await expect(archive.replaceOwner(before, claimant)).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED" });
    expect(await archive.ownerRecord()).toMatchObject({ number: 1, owner: { deployment: "faster" } });
  });

  test.each(["lacks conditional writes", "loses an answer"])("a takeover works if the provider %s", async (flaw) => {
    const archive = archiveAt((await bucket()).to);
    const before = await archive.ownerRecord();
    fault = ({ headers }, response, relay) => {
      if (headers["if-none-match"] === undefined) return relay();
      if (flaw === "lacks conditional writes") return refuse(response, 501, "NotImplemented");
      fault = undefined;
      return relay((_, to) => to.destroy());
    };
    const record = await archive.replaceOwner(before, claimant);
    await expect(archive.replaceOwner(before, claimant)).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED" });
    expect(await archive.ownerRecord()).toEqual(record);
  });

  /** Stores the file of a conditional write by a plain one. */
  const ignoringCondition: Fault = async ({ url = "", headers }, response, relay) => {
    if (headers["if-none-match"] === undefined) return relay();
    const [, Bucket, ...key] = new URL(url, "http://127.0.0.1").pathname.split("/");
    const Body = Buffer.concat(await response.req.toArray());
    const { ETag = "" } = await admin.send(new sdk.PutObjectCommand({ Bucket, Key: key.join("/"), Body }));
    return response.writeHead(200, { etag: ETag }).end();
  };

  test("of several takeovers at once one wins, although the provider ignores the condition", async () => {
    const { Bucket, to } = await bucket();
    const archive = archiveAt(to);
    const before = await archive.ownerRecord();
    let [waitingCount, endedCount] = [0, 0];
    let lastWrite: Promise<unknown> = Promise.resolve();
    // Every writer has checked that the record is missing, and each reads its write back before the next one arrives.
    fault = async (asked, response, relay) => {
      if (asked.headers["if-none-match"] === undefined) return relay();
      const position = waitingCount++;
      lastWrite = lastWrite.then(async () => {
        await until(() => endedCount > position || (waitingCount === 3 && endedCount === position));
        await ignoringCondition(asked, response, relay);
      });
      return lastWrite;
    };
    const takeOver = () => archive.replaceOwner(before, claimant).finally(() => endedCount++);
    const outcomes = await Promise.allSettled([takeOver(), takeOver(), takeOver()]);
    const lost = outcomes.filter((outcome) => outcome.status === "rejected");
    expect(lost.map(({ reason }) => reason.message)).toEqual(Array(2).fill(expect.stringContaining("just taken over")));
    const won = outcomes.filter((outcome) => outcome.status === "fulfilled");
    expect(won.map(({ value }) => value)).toEqual([await archive.ownerRecord()]);
    const { Contents = [] } = await admin.send(new sdk.ListObjectsV2Command({ Bucket }));
    expect(Contents.map(({ Key }) => Key)).toEqual(["shop/owner/000001"]);
  });

  test("a provider whose listings lag behind gets no owner, and the error says why", async () => {
    const archive = archiveAt((await bucket()).to);
    const before = await archive.ownerRecord();
    fault = ({ url = "" }, response, relay) =>
      url.includes("list-type")
        ? response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
        : relay();
    await expect(archive.replaceOwner(before, claimant)).rejects.toThrow("listing lacks a file that was just stored");
    fault = undefined;
    expect(await archive.ownerRecord()).toEqual(before);
  });

  test.each([
    ["fails too", { deployment: "shop" }],
    ["wins", undefined],
  ])("after a conflict with a write that %s, a takeover learns who has won", async (_, owner) => {
    const { Bucket, to } = await bucket();
    const archive = archiveAt(to);
    const before = await archive.ownerRecord();
    fault = async ({ headers }, response, relay) => {
      if (headers["if-none-match"] === undefined) return relay();
      fault = undefined;
      if (owner === undefined)
        await admin.send(new sdk.PutObjectCommand({ Bucket, Key: "shop/owner/000001", Body: "x" }));
      return refuse(response, 409, "ConditionalRequestConflict");
    };
    const outcome = await archive.replaceOwner(before, claimant).catch((error: unknown) => error);
    expect(outcome).toMatchObject(owner ? { owner } : { code: "ERR_ARCHIVE_NOT_OWNED" });
    expect(await archive.ownerRecord()).toMatchObject({ number: 1, owner });
  });

  test("a file that is missing counts as deleted, but a missing bucket does not", async () => {
    const archive = archiveAt((await bucket()).to);
    const chain = { name: "chain" } as Chain;
    await archive.write("chain/part-1-000001", { type: "BackupPart", bytes: randomBytes(10) });
    const refusing = (code: string): Fault => {
      return ({ method }, response, relay) => (method === "DELETE" ? refuse(response, 404, code) : relay());
    };
    fault = refusing("NoSuchBucket");
    await expect(archive.remove(chain)).rejects.toThrow("NoSuchBucket");
    fault = refusing("NoSuchKey");
    expect(await archive.remove(chain)).toBe(true);
  });

  test("a provider that wants the bucket in the host name gets it, with the address that the refusal names", async () => {
    const { Bucket, to } = await bucket();
    // Every name leads to the proxy, and no resolver is asked.
    const lookup = vi.spyOn(dns, "lookup").mockImplementation(((_: string, __: object, found: Untyped) => {
      found(null, [{ address: "127.0.0.1", family: 4 }]);
    }) as Untyped);
    cleanup(() => lookup.mockRestore());
    fault = ({ headers, url = "" }, response) =>
      headers.host?.startsWith(`${Bucket}.localhost:`) && url.startsWith("/?")
        ? response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
        : refuse(response, 403, "SecondLevelDomainForbidden");
    const named = to.replace("127.0.0.1", "localhost");
    await expect(archiveAt(named).chains()).rejects.toThrow("add style=virtual");
    expect(await archiveAt(`${named}&style=virtual`).chains()).toEqual([]);
  });

  // Only moto accepts the signatures of a session that it has not issued.
  test.runIf(kind === "moto")("a directory bucket takes a backup, and gives it back", async () => {
    const name = "shop--use1-az4--x-s3";
    await fetch(`http://127.0.0.1:${s3.port}/${name}`, { method: "PUT" });
    const to = (await bucket()).to.replace(/bucket-\d+/, name);
    const session = `<AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey><SessionToken>c</SessionToken>
      <Expiration>${new Date(Date.now() + 300_000).toJSON()}</Expiration>`;
    const refused: string[] = [];
    fault = (asked, response, relay) => {
      const { url = "", headers } = asked;
      // The library doubles the slash after such a bucket if the endpoint is an IP address.
      asked.url = url.replace("//", "/");
      const query = new URL(url, "http://127.0.0.1").searchParams;
      if (query.has("session"))
        return response.end(`<CreateSessionResult><Credentials>${session}</Credentials></CreateSessionResult>`);
      if ((query.get("prefix") ?? "/").endsWith("/") && headers["content-md5"] === undefined) return relay();
      refused.push(url);
      return refuse(response, 400, "InvalidRequest");
    };
    await (await run(to, "a", { owner: "shop" })).stop();
    await (await run(to, "b", { owner: "shop" })).stop();
    expect((await restore(to, "--data", at("restored"))).code).toBe(0);
    expect([await commandsIn("restored"), refused]).toEqual(["a,b", []]);
  });

  test("an older copy leaves no file in a bucket that gets its archive back during an upload", async () => {
    const [real, empty] = [await bucket(), await bucket()];
    await (await run(real.to, "a", { owner: "shop" })).stop();
    cpSync(at("data"), at("old"), { recursive: true });
    await (await run(real.to, "b", { owner: "shop" })).stop();
    const { Contents: before } = await admin.send(new sdk.ListObjectsV2Command({ Bucket: real.Bucket }));
    const { client, server } = await start("old", { continuousBackup: { to: empty.to, owner: "shop" } });
    await until(() => server.status().continuousBackup?.ageMs === 0);
    let isReplaced = false;
    fault = async ({ method }, _, relay) => {
      if (method === "PUT" && !isReplaced) {
        isReplaced = true;
        const { Contents = [] } = await admin.send(new sdk.ListObjectsV2Command({ Bucket: empty.Bucket }));
        for (const { Key } of Contents) await admin.send(new sdk.DeleteObjectCommand({ Bucket: empty.Bucket, Key }));
        for (const { Key } of before ?? [])
          await admin.send(
            new sdk.CopyObjectCommand({ Bucket: empty.Bucket, Key, CopySource: `${real.Bucket}/${Key}` }),
          );
      }
      return relay();
    };
    await order(client, "x");
    await until(() => isReplaced);
    order(client, "y").catch(() => {});
    await expect(server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    const { Contents } = await admin.send(new sdk.ListObjectsV2Command({ Bucket: empty.Bucket }));
    expect(Contents?.map(({ Key }) => Key)).toEqual(before?.map(({ Key }) => Key));
  });

  test("a start waits for an archive that does not answer, and can be stopped", async () => {
    const { to } = await bucket();
    await (await run(to, "a", { owner: "shop" })).stop();
    Object.assign(limits, { archiveStartTimeoutMs: 50, archiveRequestTimeoutMs: 600_000 });
    fault = () => {};
    const { server, started, problem } = await startWaiting("data", { to, owner: "shop" });
    expect(problem).toMatch(/has not answered in time.*BACKUP_TO=off/);
    await server.stop();
    await expect(started).rejects.toThrow("stopped");
  });

  test("old chains go from a bucket with versions, however many empty folders it lists", async () => {
    const { Bucket, to } = await bucket();
    await admin.send(new sdk.PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: "Enabled" } }));
    const move = shiftClock(-20 * 86_400_000);
    for (let count = 0; count < 11; count++) await (await run(to, "old")).stop();
    move(0);
    Object.assign(limits, { archiveLookMs: 20, archiveClockDoubtMs: 1 });
    const { stop } = await run(to, "new");
    const chainsWithFiles = async () => {
      const { Contents = [] } = await admin.send(new sdk.ListObjectsV2Command({ Bucket }));
      const numbers = Contents.map(({ Key = "" }) => Number(Key.slice(5, 11)));
      return [...new Set(numbers.filter(Number.isInteger))];
    };
    await expect.poll(chainsWithFiles).toEqual([11, 12]);
    await stop();
    expect(await restore(to, "--verify")).toEqual(saying(0, "The archive is intact"));
  });

  // PutObject in the reference of S3: a bucket with a default retention needs Content-MD5 or a checksum. SeaweedFS does not insist.
  test("a bucket with Object Lock takes the files", async () => {
    const { Bucket, to } = await bucket({ ObjectLockEnabledForBucket: true });
    const Rule = { DefaultRetention: { Mode: "COMPLIANCE", Days: 1 } } as const;
    const ObjectLockConfiguration = { ObjectLockEnabled: "Enabled", Rule } as const;
    await admin.send(new sdk.PutObjectLockConfigurationCommand({ Bucket, ObjectLockConfiguration }));
    fault = ({ method, headers }, response, relay) =>
      method === "PUT" && headers["content-md5"] === undefined ? refuse(response, 400, "InvalidRequest") : relay();
    await (await run(to, "a")).stop();
    expect((await restore(to, "--data", at("restored"))).code).toBe(0);
    expect(await commandsIn("restored")).toBe("a");
  });

  test("renewed credentials in a file are read after a refusal", async () => {
    const { to } = await bucket();
    const write = (id: string) =>
      writeFileSync(
        at("credentials"),
        `[default]\naws_access_key_id=${id}\naws_secret_access_key=${s3.credentials.secretKey}\n`,
      );
    for (const name of ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]) vi.stubEnv(name, undefined);
    vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", at("credentials"));
    write("expired");
    fault = ({ headers }, response, relay) =>
      headers.authorization?.includes("Credential=expired/") ? refuse(response, 400, "ExpiredToken") : relay();
    const { server, started, problem } = await startWaiting("data", { to });
    expect(problem).toContain("status 400, ExpiredToken");
    write(s3.credentials.accessKey);
    await started;
    await server.stop();
    expect(await restore(to, "--verify")).toEqual(saying(0, "The archive is intact"));
  });

  test("requests are signed for the region of the profile, unless the provider refuses it", async () => {
    const { to } = await bucket();
    writeFileSync(at("config"), "[default]\nregion=eu-central-2\n");
    vi.stubEnv("AWS_CONFIG_FILE", at("config"));
    const regions: unknown[] = [];
    fault = ({ headers }, response, relay) => {
      regions.push(headers.authorization?.split("/")[2]);
      return regions.at(-1) === "us-east-1" ? relay() : refuse(response, 400, "InvalidRegionName");
    };
    expect(await archiveAt(to).chains()).toEqual([]);
    expect(regions).toEqual(["eu-central-2", "us-east-1"]);
  });

  test.each([
    ["a page with 502", (response: ServerResponse) => page(response, 502), "status 502 with a web page"],
    ["a page with 200", (response: ServerResponse) => page(response, 200), "status 200 with a web page"],
    ["a plain 504", (response: ServerResponse) => response.writeHead(504).end("timeout"), "status 504"],
    ["an empty 200", (response: ServerResponse) => response.end(), "not an S3 listing"],
  ])("%s is named, and is no empty archive", async (_, answer, problem) => {
    const { to } = await bucket();
    Object.assign(limits, { archiveReadRetryMs: 0 });
    fault = (_, response) => answer(response);
    expect(await restore(to, "--data", at("restored"), "--if-archived")).toEqual(saying(2, problem));
  });

  test.each([
    ["nothing", {}, ""],
    ["an empty page", { "content-type": "text/html" }, ""],
    ["a page with an ETag", { "content-type": "text/html", etag: '"1"' }, "<html>Sign in</html>"],
    ["a text with an ETag", { "content-type": "text/plain", etag: '"1"' }, "OK"],
  ])("an upload that gets 200 and %s counts only if its file is stored", async (_, headers, body) => {
    const { Bucket, to } = await bucket();
    const upload = () => archiveAt(to).write("chain/part", { type: "BackupPart", bytes: randomBytes(10) });
    fault = ({ method }, response, relay) => (method === "PUT" ? response.writeHead(200, headers).end(body) : relay());
    await expect(upload()).rejects.toThrow("acknowledged but not stored");
    await admin.send(new sdk.PutObjectCommand({ Bucket, Key: "shop/chain/part", Body: "stored" }));
    await upload();
  });

  test("an error in the body of a 200 fails the upload, and an error that is labelled as HTML keeps its code", async () => {
    const archive = archiveAt((await bucket()).to);
    const body = "<Error><Code>QuotaExceeded</Code><Message>no</Message></Error>";
    for (const status of [200, 403]) {
      fault = (_, response) => response.writeHead(status, { "content-type": "text/html", etag: '"1"' }).end(body);
      const upload = archive.write("chain/part", { type: "BackupPart", bytes: randomBytes(10) });
      await expect(upload).rejects.toThrow("QuotaExceeded");
    }
  });

  test("a listing that is labelled as HTML is read, also if its declaration arrives alone", async () => {
    const { to } = await bucket();
    fault = async (_, response) => {
      response.writeHead(200, { "content-type": "text/html" }).write('<?xml version="1.0"?>\n');
      // The pause is the fault: it separates the pieces.
      await delay(100);
      response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
    };
    expect(await archiveAt(to).chains()).toEqual([]);
  });

  test("a restore outlasts error pages, cut answers and answers that stand still", async () => {
    const { to } = await bucket();
    await (await run(to, "a")).stop();
    Object.assign(limits, { archiveRequestTimeoutMs: 1_000 });
    const tries = new Map<string | undefined, number>();
    fault = (asked, response, relay) => {
      const count = (tries.get(asked.url) ?? 0) + 1;
      tries.set(asked.url, count);
      if (count === 1) return page(response, 504);
      if (count === 2) return relay((body, to) => to.write(body.subarray(0, 9), () => to.destroy()));
      return count === 3 && isRead(asked) ? relay((body, to) => to.write(body.subarray(0, 9))) : relay();
    };
    expect(await restore(to, "--data", at("restored"))).toEqual(saying(0, "trying again"));
    expect(await commandsIn("restored")).toBe("a");
  });

  test("after a silent connection the idle ones are not tried", async () => {
    const archive = archiveAt((await bucket()).to, () => {});
    const part = { type: "BackupPart", bytes: randomBytes(100) } as const;
    await archive.write("chain/1", part);
    const dead = new Set<unknown>();
    // The proxy answers itself, because some servers close each connection.
    fault = async ({ socket }, response) => {
      dead.add(socket);
      await until(() => dead.size >= 4);
      return refuse(response, 404, "NoSuchKey");
    };
    await Promise.allSettled([2, 3, 4, 5].map((number) => archive.read(`chain/${number}`, "BackupPart")));
    Object.assign(limits, { archiveRequestTimeoutMs: 1_000 });
    let silentCount = 0;
    fault = ({ socket }, _, relay) => (dead.has(socket) ? silentCount++ : relay());
    expect(part.bytes.equals((await archive.read("chain/1", "BackupPart")).bytes)).toBe(true);
    expect(silentCount).toBe(1);
  });

  test("a file arrives although each answer is cut", async () => {
    const archive = archiveAt((await bucket()).to, () => {});
    const bytes = randomBytes(1_000_000);
    await archive.write("chain/part", { type: "BackupPart", bytes });
    fault = (_, __, relay) =>
      relay((body, to) =>
        body.length <= 300_000 ? to.end(body) : to.write(body.subarray(0, 300_000), () => to.destroy()),
      );
    expect(bytes.equals((await archive.read("chain/part", "BackupPart")).bytes)).toBe(true);
  });

  test("a slow line may take longer than the limit of silence, in both directions", async () => {
    const archive = archiveAt((await bucket()).to);
    Object.assign(limits, { archiveRequestTimeoutMs: 3_000 });
    const bytes = randomBytes(24 * 2 ** 20);
    fault = async (asked, response, relay) => {
      if (asked.method === "PUT") {
        // The buffers of loopback take some megabytes at once, and the rest has to wait for the reader.
        for await (const piece of asked) await delay(piece.length / 5_000);
        return response.writeHead(200, { etag: '"1"' }).end();
      }
      return relay(async (body, to) => {
        for (let from = 0; from < body.length; from += 100) await delay(400, to.write(body.subarray(from, from + 100)));
        to.end();
      });
    };
    await archive.write("chain/long", { type: "BackupPart", bytes });
    const slowly = fault;
    fault = undefined;
    await archive.write("chain/part", { type: "BackupPart", bytes: bytes.subarray(0, 1_000) });
    fault = slowly;
    expect((await archive.read("chain/part", "BackupPart")).bytes).toHaveLength(1_000);
  });

  test("a new service waits for a missing bucket, until it exists", async () => {
    const to = `s3://later/shop?endpoint=http://127.0.0.1:${s3.port}`;
    const { server, started, problem } = await startWaiting("data", { to });
    expect([problem, server.appliedIndex]).toEqual([expect.stringContaining("NoSuchBucket"), 0]);
    await admin.send(new sdk.CreateBucketCommand({ Bucket: "later" }));
    await started;
    expect(await restore(to, "--check")).toMatchObject({ code: 0 });
  });

  test("a key that may read only the owner's record is no failure of the backup, but a warning", async () => {
    const { to } = await bucket();
    Object.assign(limits, { archiveLookMs: 20 });
    const isDenied = (asked: IncomingMessage) => isRead(asked) && !asked.url?.includes("/owner/");
    fault = (asked, response, relay) => (isDenied(asked) ? refuse(response, 403, "AccessDenied") : relay());
    const { server, stop } = await run(to, "a", { verifyBytesPerSecond: 2 ** 30 });
    const warnings = [{ kind: "unreadable", text: expect.stringContaining("AccessDenied") }];
    await expect.poll(() => server.status().continuousBackup).toEqual({ ageMs: 0, warnings });
    await stop();
  });
});
