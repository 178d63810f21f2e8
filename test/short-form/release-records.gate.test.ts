/** What a release asks, and what the record of a release protects. */

import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { withAnswer } from "../../codegen/schema/short/write-answer.ts";
import { claimsTypeOf } from "../../runtime/run/claims-type.ts";
import { ClaimMapping } from "../../runtime/run/jwt/claim-mapping.ts";
import { Deployment } from "../support/deployment.ts";
import { root } from "../support/run-program.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

function shop(price = "int", more = ""): string {
  return `service: shop
types: { Euros: int, Cents: int, Role: { enum: [Member, Owner] } }
tables:
  items: { row: Item, fields: { id: id, price: ${price} } }
  orders: { fields: { id: id } }
commands: { Put: { args: { id: id, price: ${price} } } }
queries: { List: { returns: { items: list<Item> } } }
${more}
`;
}

const handlers = {
  commands: { Put: ({ id, price }: Untyped, { tables }: Untyped) => void tables.items.put({ id, price }) },
  queries: { List: (_: unknown, { tables }: Untyped) => ({ items: tables.items.range() }) },
};

function deploy(deployment: Deployment, build: Build, more: object = {}): Promise<void> {
  return deployment.deploy(build.service({ ...handlers, ...more }), { api: build.api });
}

async function connect(build: Build, deployment: Deployment): Promise<Untyped> {
  const client = await build.connect(deployment.server.address);
  onTestFinished(() => client.$client.disconnect());
  return client;
}

/** Gives each open question its first answer, as `hawser release` writes it in a terminal. */
function answerAll(project: Project): void {
  for (let tries = 0; tries < 10; tries++) {
    const loaded = loadSchema(project.read(), project.schema, undefined, { release: "asking" });
    const choice = loaded.ok ? undefined : loaded.questions?.[0]?.choices[0];
    if (choice === undefined) return;
    project.write(withAnswer(project.read(), choice, String(choice.value)) ?? "");
  }
}

describe("the lock and the history", () => {
  test("generate refuses a history that its lock refuses", async () => {
    const project = await Project.released(shop());
    project.write(project.read("schema.history.yaml").replace(/(Put:\n\s+tag: )\d+/, "$17"), "schema.history.yaml");
    const outcome = await project.run("generate", "--out", project.path("out"));
    expect(outcome).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("differs from schema.lock.json") });
  });

  test("a history of hawser 0.4.0 is unchanged until its next release", async () => {
    const wallet = join(root, "test/released/programs/wallet");
    const project = new Project(readFileSync(join(wallet, "schema.yaml"), "utf8"));
    for (const name of ["schema.history.yaml", "schema.lock.json"])
      copyFileSync(join(wallet, name), project.path(name));
    const digestsOf = async () => (await project.build()).api.definition.layoutDigests ?? [];
    const digests = await digestsOf();
    expect(await project.release()).toContain("unchanged");
    expect(project.read("schema.history.yaml")).not.toContain("records:");
    await project.release("--bump");
    expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, stderr: "" });
    expect(await digestsOf()).toEqual(expect.arrayContaining([...digests]));
  });
});

describe("a history without records, as hawser 0.4.0 has written it", () => {
  async function released(price: string): Promise<Project> {
    const project = await Project.released(
      shop(price)
        .replace(/^queries.*/m, "")
        .replace(`, price: ${price} } } }`, " } } }"),
    );
    project.write(project.read("schema.history.yaml").replace(/^ {2}records:[\s\S]*/m, ""), "schema.history.yaml");
    return project;
  }

  test.each([
    ["Euros", "Cents"],
    ["{ type: int, unit: kg }", "{ type: int, unit: g }"],
  ])("protects a row's %s", async (before, after) => {
    const project = await released(before);
    const { stderr } = await project.edit(`price: ${before}`, `price: ${after}`).run("release", "--yes");
    expect(stderr).toMatch(/H004.*Item.price was released/);
  });

  test("lets a row's unit be respelt, and the store start", async () => {
    const [project, deployment] = [await released("{ type: int, unit: kg }"), new Deployment()];
    const Put = ({ id }: Untyped, { tables }: Untyped) => void tables.items.put({ id, price: 7 });
    const first = await project.build();
    await deploy(deployment, first, { commands: { Put }, queries: {} });
    await (await connect(first, deployment)).put({ id: 1 });
    expect(await project.edit("unit: kg", "unit: kilo, sameAs: kg").release()).toContain(
      "had the unit kg and has kilo",
    );
    await deploy(deployment, await project.build(), { commands: { Put }, queries: {} });
    expect(deployment.server.status().version).toBe(2);
  });
});

describe("the meaning of a number", () => {
  test.each([
    ["int", "time", "was released as int, so its old values could be misread as time"],
    ["list<int>", "list<time>", "was released as int, so its old values could be misread as time"],
    ["time", "int", "was released with the unit ms, so its old values would be misread as int"],
    ["Euros", "int", "was released as Euros, so its old values could be misread as int"],
    ["int", "Cents?", "was released as int, so its old values could be misread as Cents"],
    ["{ type: int, unit: '%' }", "{ type: int, unit: percent }", "was released with the unit %"],
  ])("a release asks when %s becomes %s, and takes the answer", async (before, after, text) => {
    const project = await Project.released(shop(before));
    project.rewrite(shop(after));
    expect(await project.run("release", "--yes")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`Item.price ${text}`),
    });
    answerAll(project);
    expect(await project.release()).toContain("Release 2 of shop\n");
    project.rewrite(shop(after));
    expect(await project.release()).toContain("unchanged");
  });

  test("a timer's key is asked about too", async () => {
    const project = await Project.released(shop("int", "timers: { due: int }"));
    expect((await project.edit("due: int", "due: time").run("check")).stderr).toContain("due was released as int");
    answerAll(project);
    expect(await project.release()).toContain("Release 2");
  });

  test("the sameAs of a type does not excuse a field that gets this type later", async () => {
    const project = await Project.released(shop());
    project.rewrite(shop("Cents").replace("Cents: int", "Cents: { type: int, sameAs: int }"));
    expect((await project.run("check")).stderr).toContain("Item.price was released as int");
  });

  test("a respelt unit keeps the store and the old clients", async () => {
    const project = await Project.released(shop("{ type: int, unit: ct }"));
    const [first, deployment] = [await project.build(), new Deployment()];
    await deploy(deployment, first);
    const old = await connect(first, deployment);
    await old.put({ id: 1, price: 250 });
    project.rewrite(shop("{ type: int, unit: cent, sameAs: ct }"));
    expect(await project.release()).not.toContain("warning");
    await deploy(deployment, await project.build());
    await old.put({ id: 2, price: 5 });
    expect((await old.list()).items.map(({ price }: Untyped) => price)).toEqual([250, 5]);
  });

  test("a client of a draft with another unit is refused", async () => {
    const project = new Project(shop("{ type: int, unit: EUR }"));
    const draft = await project.build();
    project.write(shop("{ type: int, unit: cent }"));
    const corrected = await project.build();
    await project.release();
    const deployment = new Deployment();
    await deploy(deployment, await project.build());
    await expect((await connect(draft, deployment)).put({ id: 1, price: 2 })).rejects.toMatchObject({
      cause: "Outdated",
      outcome: "not-applied",
    });
    await (await connect(corrected, deployment)).put({ id: 1, price: 200 });
  });
});

describe("two branches that have made the same release", () => {
  const backfill = { migrations: { backfill: (row: Untyped) => row } };

  test.each([
    [
      "migrations: { backfill: items }",
      "migrations: { backfill: orders }",
      "changed the table of the migration",
      backfill,
    ],
    [
      "timers: { due: Euros }",
      "timers: { due: Cents }",
      "is stored as Euros, and this code reads it as Cents",
      { timers: { due() {} } },
    ],
  ])("a store of the one with %s refuses the other", async (one, other, problem, more) => {
    const builds: Build[] = [];
    for (const change of [one, other]) {
      const project = await Project.released(shop());
      project.rewrite(shop("int", change));
      await project.release();
      builds.push(await project.build());
    }
    const deployment = new Deployment();
    await deploy(deployment, builds[0]!, more);
    await (await connect(builds[0]!, deployment)).put({ id: 1, price: 2 });
    await expect(deploy(deployment, builds[1]!, more)).rejects.toThrow(problem);
  });
});

describe("a rename on one side of a spread", () => {
  const club = `service: club
tables: { members: { row: Member, fields: { id: id, phone: string? } } }
queries: { Card: { args: { phone: string? }, returns: { id: id, phone: string? } } }
jobs: { Sms: { args: { phone: string? } } }
`;
  const RENAMED = "mobile: { type: string?, was: phone }";

  test("a release asks about the job and the answer, and takes both cures", async () => {
    const project = await Project.released(club);
    const { exitCode, stderr } = await project.edit("phone: string?", RENAMED).run("release", "--yes");
    expect(exitCode).toBe(1);
    expect(stderr.match(/but \S+ is not/g)?.toSorted()).toEqual([
      "but CardResult.phone is not",
      "but Sms.phone is not",
    ]);
    project.edit("Sms: { args: { phone: string?", `Sms: { args: { ${RENAMED}`);
    answerAll(project);
    expect(await project.release()).toContain("Release 2");
  });

  test("it also asks if only the job is renamed", async () => {
    const project = await Project.released(club);
    project.edit("Sms: { args: { phone: string?", `Sms: { args: { ${RENAMED}`);
    expect((await project.run("check")).stderr).toContain("Sms.phone is now mobile, but Member.phone is not");
  });

  test("it also asks if a migration replaces the field", async () => {
    const project = await Project.released(club);
    project.edit(
      "phone: string?",
      "mobile: { type: string?, was: null }",
      "jobs:",
      "migrations: { copy: members }\njobs:",
    );
    expect((await project.run("check")).stderr).toContain("Member.phone is now mobile, but Sms.phone is not");
  });
});

describe("roles", () => {
  const withRoles = shop("Role", "caller: { role: Role }");
  const allow = { Put: () => true, List: () => true };

  async function roleOf(project: Project, roles: readonly string[]): Promise<unknown> {
    const type = claimsTypeOf((await project.build()).service({ ...handlers, allow }));
    return Object(new ClaimMapping([], "", type).claimsOf({ role: roles })).role;
  }

  test("the file's order decides, and a release asks before it changes", async () => {
    const project = await Project.released(withRoles);
    expect(await roleOf(project, ["owner", "member"])).toBe("Member");
    expect(await project.edit("[Member, Owner]", "[Owner, Member]").run("release")).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("Role has another order"),
    });
    expect(await project.release()).toContain("Release 2 of shop\n");
    expect(await roleOf(project, ["member", "owner"])).toBe("Owner");
  });

  test("the hint for a new role names no other role, and works", async () => {
    const project = await Project.released(withRoles);
    const { stderr } = await project.edit("Owner]", "Owner, Guest]").run("release", "--yes");
    const [hint = "", cure = ""] = /write (Guest: \{.*?\}).*/.exec(stderr) ?? [];
    expect(hint).not.toMatch(/Member|Owner/);
    expect(await project.edit("Guest", cure).release()).toContain("FAIL if their answer has it");
  });
});

test("oldest can pass a release that has replaced the only field of a list's items", async () => {
  const project = await Project.released(`service: shop
types: { Line: { fields: { euros: int } } }
commands: { Put: { args: { lines: list<Line> } } }
`);
  await project.edit("euros: int", "cents: { type: int, from: euros, via: toCents }").release();
  await project.edit("commands:", "oldest: 2\ncommands:").release();
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, stderr: "" });
});
