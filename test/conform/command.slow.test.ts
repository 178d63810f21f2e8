import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sharedDirectory } from "../support/directories.ts";
import { type Outcome, runHawser } from "../support/run-hawser.ts";

const folder = sharedDirectory();
const schema = join(folder, "p.yaml");
const list = join(folder, "failures.txt");
const message = "M: { tag: 7, doc: Any., fields: { n: { type: u8, example: 5, doc: Any. } } }";
writeFileSync(schema, `protocol: p\ndoc: Any.\nframe: { tag: u8 }\nmessages: { m: { ${message} } }`);

/** Runs a correct adapter, which executes `change` before it prints each answer. */
function conform(change: string, ...options: string[]): Promise<Outcome> {
  const adapter = `require("node:readline").createInterface(process.stdin).on("line", (line) => {
    const { id, action, hex, message } = JSON.parse(line);
    let answer = { error: "invalid" };
    if (action === "encode" && message.n >= 0 && message.n < 256)
      answer = { hex: Buffer.from([7, message.n]).toString("hex") };
    else if (/^07..$/.test(hex)) answer = { message: { type: "M", n: parseInt(hex.slice(2), 16) } };
    ${change};
    console.log(JSON.stringify({ id, ...answer }));
  });`;
  return runHawser([
    "conform",
    "--schema",
    schema,
    "--timeout",
    "600",
    ...options,
    "--",
    process.execPath,
    "-e",
    adapter,
  ]);
}

const outcome = (exitCode: number, text: string) => ({ exitCode, printed: expect.stringContaining(text) });
const onEncode = (code: string) => `if (id === "v1/encode/m.M") { ${code} }`;

test.each([
  ["if (id === 'v1/decode/m.M') answer.message.n++", "M.n is 6, expected 5"],
  ["if (hex === '07') answer = { message: {} }", "expected an error at M.n, got {}"],
  ["if (hex === '07') process.exit(3)", "the adapter exited with code 3"],
  [onEncode("answer.hex = '0706'"), "differ at offset 1\n  got      0706\n  expected 0705"],
  [onEncode("answer = { error: 'no' }"), 'expected a frame, got the error "no"'],
  [onEncode("process.kill(process.pid, 'SIGKILL')"), "was killed by SIGKILL"],
  [onEncode("answer.id = 'other'"), 'does not repeat the "id"'],
  [onEncode("answer.hex = '070'"), "two hexadecimal digits"],
  [onEncode("answer.error = ''"), "needs exactly one of"],
  [onEncode("console.log('{')"), "is not one line of JSON"],
  [onEncode("process.stdout.write(Buffer.from([255]))"), "not UTF-8"],
])("only one test fails after %s", async (change, text) => {
  const run = await conform(change);
  expect(run).toMatchObject(outcome(1, text));
  expect(run.stdout).toContain(" passed, 1 failed, 0 known failures, 0 skipped");
});

test("other error codes fail only with --exact-errors", async () => {
  expect(await conform("answer.code = 22")).toMatchObject({ exitCode: 0 });
  expect(await conform("answer.code = 22", "--exact-errors")).toMatchObject(
    outcome(1, 'error.code is 22, expected "ERR_'),
  );
});

test("noise is shown up to a limit, and fails nothing", async () => {
  const run = await conform("console.log('building\\r\\n'.repeat(50))");
  expect(run.exitCode).toBe(0);
  expect(run.stderr).toMatch(/^(adapter: building\n){20}adapter: ….*\n$/);
});

test("a banner in Latin-1, and a colour code before an answer, fail nothing", async () => {
  const run = await conform("process.stdout.write(Buffer.from('gr\\xfc\\xdf dich\\n\\x1b[0m', 'latin1'))");
  expect(run).toMatchObject(outcome(0, "adapter: gr\ufffd\ufffd dich"));
});

test("a skip fails the run unless the file lists it", async () => {
  const skip = onEncode("answer = { skip: 'later' }");
  expect(await conform(skip)).toMatchObject(outcome(1, "FAIL no file lists 1 skipped test, such as v1/encode/m.M"));
  writeFileSync(list, "");
  expect(await conform(skip, "--known-failures", list)).toMatchObject({ exitCode: 1 });
  expect(await conform(skip, "--known-failures", list, "--update")).toMatchObject({ exitCode: 0 });
  expect(readFileSync(list, "utf8")).toBe("v1/encode/m.M\n");
  expect(await conform(skip, "--known-failures", list)).toMatchObject(outcome(0, "skipped 1: later"));
});

test("--only leaves tests out, and a run that tests nothing fails", async () => {
  expect(await conform("", "--only", "*code/m.M")).toMatchObject(outcome(0, "by --only\np: 2 passed"));
  expect(await conform("answer = { skip: 'later' }")).toMatchObject(outcome(1, "no test passed"));
});

test("an adapter must exit cleanly", async () => {
  expect(await conform("process.exitCode = 23")).toMatchObject(
    outcome(1, "end of its input, the adapter exited with code 23"),
  );
});

test("an adapter that never answers stops the run, unless its hang is known", async () => {
  expect(await conform("return", "--timeout", "0.2")).toMatchObject(outcome(2, "flush"));
  expect(await conform("process.exit(1)")).toMatchObject(outcome(2, "no valid answer to its first request"));
  writeFileSync(list, "*");
  const run = await conform("return", "--timeout", "0.2", "--only", "*code/m.M", "--known-failures", list);
  expect(run.stdout).toContain("0 failed, 2 known failures");
});

test.each([
  [["--", join(folder, "missing")], "cannot start"],
  [["adapter"], "-- and the command"],
  [["--language", "go", "--", "adapter"], "either --language NAME or"],
  [["--language", "cobol"], "--language takes one of typescript, python, go, rust, java, c, not cobol"],
  [["--language", "go", "--language", "c"], "--language takes one of"],
  [["--generated", folder, "--", "adapter"], "--generated needs --language"],
  [["--language", "typescript", "--generated", folder], "has no messages.ts: --generated takes the --out"],
  [["--update", "--", "adapter"], "--update needs"],
  [["--timeout", "soon", "--", "adapter"], "--timeout is soon"],
  [["--only", "v9/*", "--", "adapter"], "matches no test"],
  [["--known-failures", join(folder, "missing"), "--", "adapter"], "cannot read"],
])("cannot run with %j", async (args, text) => {
  expect(await runHawser(["conform", "--schema", schema, ...args])).toMatchObject(outcome(2, text));
});

describe("known failures", () => {
  const crash = onEncode("process.exit(1)");

  test.each(["utf8", "utf16le"] as const)("are read as Windows saves them in %s", async (encoding) => {
    writeFileSync(list, "\ufeffv1/encode/m.M  # crashes \r\n\r\n", encoding);
    expect(await conform(crash, "--known-failures", list)).toMatchObject(outcome(0, "0 failed, 1 known failure,"));
  });

  test("must exist and fail, and --update repairs the list", async () => {
    writeFileSync(list, "# ours\nv1/gone\n*code/m.M # crashes\nv1/refuse/*\n");
    const options = ["--known-failures", list, "--only", "*/decode/*", "--only", "*/encode/*"];
    const run = await conform(crash, ...options);
    expect(run).toMatchObject(outcome(1, "failures.txt:2: v1/gone matches no test"));
    expect(run.stdout).toContain("failures.txt:3: v1/decode/m.M passes now");
    expect(await conform(crash, ...options, "--update")).toMatchObject({ exitCode: 0 });
    expect(readFileSync(list, "utf8")).toBe("# ours\nv1/encode/m.M # crashes\nv1/refuse/*\n");
  });
});
