import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { post, startBank, user } from "./stage.ts";

/** Public tools judge the OpenAPI document, and the server by it. */
const TOOLS = ["openapi-spec-validator==0.9.0", "schemathesis==4.32.5", "openapi-python-client==0.29.1"];
const file = join(import.meta.dirname, "generated/openapi.json");
const folder = mkdtempSync(join(tmpdir(), "hawser-openapi-"));

beforeAll(async () => {
  await run("python3", "-m", "venv", "tools");
  await run("pip", "install", "--quiet", "--disable-pip-version-check", ...TOOLS);
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(program: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PATH: `${join(folder, "tools/bin")}:${process.env["PATH"]}`, NO_COLOR: "1" };
  return new Promise((resolve, reject) => {
    execFile(program, args, { cwd: folder, env }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout + stderr);
      else reject(new Error(`${program} has failed:\n${stdout}${stderr}`));
    });
  });
}

test("a validator accepts the generated document and the served one", async () => {
  const { url } = await startBank();
  writeFileSync(join(folder, "served.json"), await (await fetch(`${url}/openapi.json`)).text());
  expect(await run("openapi-spec-validator", file, "served.json")).toMatch(/OK\n.*OK\n$/);
});

test("each example of a request is accepted, and the docs of the schema are there", async () => {
  const { url } = await startBank();
  const { paths } = JSON.parse(readFileSync(file, "utf8"));
  expect(paths["/commands/Deposit"].post.description).toBe("Adds money to an account.");
  for (const path of Object.keys(paths).filter((one) => /^\/(commands|queries)/.test(one))) {
    const examples = Object.values<{ value: unknown }>(
      paths[path].post.requestBody.content["application/json"].examples,
    );
    expect(examples).not.toEqual([]);
    for (const { value } of examples) expect([200, 409]).toContain((await post(url + path, value)).status);
  }
});

// A reused key is valid by its form and refused all the same. JSON Schema counts characters, and a schema's lengths count bytes.
const SETTINGS = `
headers = { Authorization = "Bearer token-of-ann" }
generation.codec = "ascii"
checks.positive_data_acceptance.expected-statuses = [200, 204, 409, 422]
parameters.waitMs = 0

# A wrong item of a batch gets a problem of its own, within an answer that has the status 200.
[[operations]]
include-path-regex = "/(batch|begin|report)$"
checks.negative_data_rejection.expected-statuses = [200, 400, 401, 405, 413, 415, 421]
checks.positive_data_acceptance.expected-statuses = [200, 421]
`;

test("schemathesis finds no mismatch", async () => {
  const { url } = await startBank({ user, workers: ["ann"] });
  for (let count = 0; count < 3; count += 1)
    await post(`${url}/commands/Post`, { account: "a" }, { authorization: "Bearer token-of-ann" });
  writeFileSync(join(folder, "schemathesis.toml"), SETTINGS);
  const check = (...options: readonly string[]) =>
    run("schemathesis", "run", `${url}/openapi.json`, "--checks", "all", "--seed", "1", ...options);
  expect(await check("--exclude-tag", "watches", "--max-examples", "50")).toContain("Tested: 16");
  // A watch ends only by the time limit, so each case takes that long.
  expect(
    await check(
      "--include-tag",
      "watches",
      "--phases",
      "examples,fuzzing",
      "--max-examples",
      "2",
      "--request-timeout",
      "3",
    ),
  ).toContain("Tested: 3");
});

const PROGRAM = `
import sys
from bank import AuthenticatedClient
from bank.api.commands import batch_of_commands, submit_deposit, submit_post, submit_withdraw
from bank.api.queries import query_list
from bank.api.work import begin_letter, finish_letter, report_letter, reserve_letter, take_letter
from bank.models import BatchCommand, Beginning, CommandBatch, Deposit, LetterReport, LetterReports, List, Order, Post, Sent, Withdraw

client = AuthenticatedClient(base_url=sys.argv[1], token="token-of-ann")
for _ in range(2):
    print(submit_deposit.sync(client=client, body=Deposit(account="a", amount=5), idempotency_key="k").balance)
print(submit_withdraw.sync(client=client, body=Withdraw(account="a", amount=6)).refusal.type_)
print(submit_deposit.sync(client=client, body=Deposit(account="", amount=5)).field)
submit_post.sync(client=client, body=Post(account="a"))
job = take_letter.sync_detailed(client=client)
ids = int(job.headers["work-id"]), int(job.headers["work-attempt"])
finish_letter.sync(*ids, client=client, body=Sent(postage=2))
commands = [BatchCommand(command=one) for one in (Post(account="a"), Withdraw(account="a", amount=6))]
posted, refused = batch_of_commands.sync(client=client, body=CommandBatch(commands)).outcomes
print(posted.answer.type_, refused.problem.refusal.balance)
taken = reserve_letter.sync(client=client, count=9)
(job,) = taken.jobs
(begun,) = begin_letter.sync(client=client, body=Beginning(taken.reservation, [job.work_id])).outcomes
reports = LetterReports([LetterReport(job.work_id, job.attempt, result=Sent(postage=1))])
print(job.job.account, begun.status, report_letter.sync(client=client, body=reports).outcomes[0].status)
print([(one.name, one.balance) for one in query_list.sync(client=client, body=List(order=Order.UP, limit=9)).accounts])
`;

test("a client that a public generator makes from the document works", async () => {
  const { url } = await startBank({ user, workers: ["ann"] });
  const said = await run(
    "openapi-python-client",
    "generate",
    "--path",
    file,
    "--meta",
    "none",
    "--output-path",
    "bank",
  );
  expect(said).not.toMatch(/warning/i);
  expect(await run("python3", "-c", PROGRAM, url)).toBe(
    "5\n5\nNoFunds\naccount\nPosted 5\na 200 204\n[('a', 5), ('postage', 3)]\n",
  );
});
