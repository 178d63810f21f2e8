/** The guides to files and to search, with the code that they show. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startService } from "hawser";
import { testService } from "hawser/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import { describeWithS3, s3Server } from "../support/s3-server.ts";

/** Writes the schema and the named programs of a guide into a folder, and checks their types. */
async function follow(guide: string) {
  const folder = mkdtempSync(join(root, "test/tmp-guide-"));
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 5 }));
  const text = readFileSync(join(root, "docs/services", guide), "utf8");
  for (const [, name = "schema.yaml", code = ""] of text.matchAll(/```(?:yaml|ts (\S+))\n([\s\S]*?)```/g))
    writeFileSync(join(folder, name), code);
  const generate = [
    "generate",
    join(folder, "schema.yaml"),
    "--out",
    join(folder, "generated"),
    "--import-extension",
    ".ts",
  ];
  expect(await runHawser(generate)).toMatchObject({ exitCode: 0, stderr: "" });
  const compilerOptions = { isolatedDeclarations: false, declaration: false, incremental: false };
  const config = { extends: "../../tsconfig.json", compilerOptions, include: ["."], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);
  expect(`${tsc.stdout}${tsc.stderr}`).toBe("");
  return { folder, load: (name: string) => import(join(folder, name)) };
}

/** The compiler does not know the schemas of the guides here. */
// biome-ignore lint/suspicious/noExplicitAny: see above.
type Untyped = any;

test("a search finds the notes with all its words, and follows their changes", async () => {
  const { notes } = await (await follow("search.md")).load("notes.ts");
  const machine: Untyped = await testService(notes);
  const session = await machine.session();
  const watch = await session.watch({ type: "Search", text: "CAFE, bill" });
  const found = () => watch.latest.rows.map(({ id }: Untyped) => id);
  for (const [at, text] of ["Pay the café's bill", "A bill", "bill bill Café"].entries())
    await session.submit({ type: "Save", note: { id: at + 1, text } });
  expect(found()).toEqual([3, 1]);
  await session.submit({ type: "Save", note: { id: 2, text: "cafe bill" } });
  await session.submit({ type: "Save", note: { id: 1, text: "paid" } });
  await session.submit({ type: "Remove", id: 3 });
  expect([found(), machine.tables.words.size]).toEqual([[2], 3]);
  expect((await session.query({ type: "Search", text: "?!" })).rows).toEqual([]);
  for (let id = 10; id < 30; id++) await session.submit({ type: "Save", note: { id, text: "long".padEnd(60_000) } });
  expect(await session.query({ type: "Search", text: "long" })).toMatchObject({
    rows: { length: 4 },
    next: expect.any(String),
  });
});

describeWithS3("files", () => {
  test("go to S3 by signed URLs, only for their owner, and leave it with their rows", async () => {
    const { folder, load } = await follow("files.md");
    const { port } = await s3Server("SeaweedFS", join(folder, "s3"));
    const variables = {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
      AWS_REGION: "us-east-1",
      FILES_BUCKET: "backups",
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    const names = ["drive.ts", "objects.ts", "upload.ts", "generated/client.ts", "generated/http.ts"];
    const { drive, signUrl, RemoveObject, upload, connect, api } = Object.assign(
      {},
      ...(await Promise.all(names.map(load))),
    );
    const local = "://127.0.0.1:0";
    const started = await startService({
      stateMachine: drive(),
      api,
      webSocket: true,
      user: ({ token }) => (token ? { name: token, claims: { role: "User" } } : undefined),
      onRequest: (request, response): unknown => signUrl(started.httpAddress, request, response),
      settings: {
        data: join(folder, "data"),
        address: `tcp${local}`,
        httpAddress: `http${local}`,
        adminAddress: "off",
        logLevel: "error",
      },
    });
    onTestFinished(() => started.stop());
    const origin = started.httpAddress;
    const ann = await connect(origin, { token: "ann" });
    const urlFor = (id: number, user: string) =>
      fetch(`${origin}/files/${id}`, { headers: { authorization: `Bearer ${user}` } });

    const content = "x".repeat(2_500_000);
    const id = await upload(ann, origin, "ann", new File([content], `ann's "ü".html`));
    const download = await (await urlFor(id, "ann")).text();
    const got = await fetch(download);
    expect(got.headers.get("content-disposition")).toBe("attachment; filename*=UTF-8''ann%27s%20%22%C3%BC%22.html");
    expect(await got.text()).toBe(content);
    expect([(await urlFor(id, "bob")).status, (await urlFor(id, "")).status]).toEqual([403, 401]);

    const small = await ann.beginUpload({ name: "small", size: 2 });
    const url = await (await urlFor(small.id, "ann")).text();
    const put = async (body: string) =>
      (await fetch(url, { method: "PUT", headers: { "if-none-match": "*" }, body })).status;
    expect([await put("too long"), await put("ok"), await put("no")]).toEqual([403, 200, 412]);
    await ann.$close();

    // A server cannot skip an hour, so a test's machine plays the rest.
    const rows = { files: [{ id, owner: "ann", name: "a", size: 1, isReady: true }] };
    const machine: Untyped = await testService(drive, { rows } as Untyped);
    const [owner, worker] = [
      await machine.session({ user: "ann", claims: { role: "User" } }),
      await machine.session({ claims: { role: "Worker" } }),
    ];
    await owner.submit({ type: "Remove", id });
    const abandoned = await owner.submit({ type: "BeginUpload", name: "b", size: 1 });
    expect(await worker.takeJob("RemoveObject")).toBeUndefined();
    await machine.advance(2 * 3_600_000);
    for (const expected of [id, abandoned.id]) {
      const job = await worker.takeJob("RemoveObject");
      expect(job.piece.id).toBe(expected);
      await job.done(await RemoveObject(job.piece));
    }
    expect([(await fetch(download)).status, machine.tables.files.size, machine.jobs()]).toEqual([404, 0, []]);
  });
}, ["SeaweedFS"]);
