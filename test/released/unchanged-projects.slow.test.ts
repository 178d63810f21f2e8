/** A project without edition 2 goes from 0.5.0 to today with the same files, which today's tools check by other rules. */

import { join } from "node:path";
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { claimsTypeOf } from "../../runtime/run/claims-type.ts";
import { ClaimMapping } from "../../runtime/run/jwt/claim-mapping.ts";
import { Deployment } from "../support/deployment.ts";
import { OldProject, runIn } from "../support/old-project.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import type { Project, Untyped } from "../support/short-project.ts";

const KEYS = ["", "strict: true"];

const agenda = (key: string) => `service: agenda
${key}
tables: { notes: { fields: { id: id, at: time, count: int } } }
commands: { Add: { args: { at: time } } }
jobs: { Remind: { args: { id: id } } }
`;

const agendaHandlers = {
  commands: {
    Add({ at }: Untyped, { id, tables, jobs }: Untyped) {
      tables.notes.put({ id, at, count: 1 });
      // Format 6 refuses this.
      if (at === 5) [jobs.add({ type: "Remind", id })].forEach(jobs.cancel);
    },
  },
  jobs: { Remind: {} },
};

/** Starts the agenda, and is killed after these statements. */
const agendaProgram = (statements: string) => `import { startServer } from "hawser/server";
  import { lmdbEngine } from "hawser/server/lmdb";
  import { connect } from "./generated/client.ts";
  import { service } from "./generated/server.ts";
  const stateMachine = service({ commands: { ${agendaHandlers.commands.Add} }, jobs: { Remind: {} } });
  const engine = lmdbEngine({ directory: "data" });
  const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine, onReport() {} });
  const client = await connect(server.address);
  ${statements};
  process.kill(process.pid, "SIGKILL");`;

describeWithReleasedSources(release050, "a project of 0.5.0", (sources) => {
  /** Kills the agenda after one command, and starts it with today's code. */
  async function expectToOpen(old: OldProject, edit = (_: Project) => {}): Promise<Project> {
    old.generate();
    expect(runIn(old.folder, agendaProgram("await client.add({ at: 5 })"))).toBe("");
    const project = old.upgraded();
    edit(project);
    await project.run("generate", "--out", project.path("generated"), "--import-extension", ".ts");
    const list =
      'console.log([...server.inspect().rows("notes")].map(({ at }) => at).join(), server.status().logFormat)';
    expect(runIn(project.folder, agendaProgram(list))).toBe("5 6");
    return project;
  }

  test.each(KEYS)("keeps its release and the priority of its roles until the next release, with %j", async (key) => {
    const old = new OldProject(
      sources(),
      `${agenda(key)}caller: { role: Role }\ntypes: { Role: { enum: [Admin, Guest] } }\n`,
    );
    old.release();
    old.edit("Admin, Guest", "Admin, Manager, Guest");
    old.release();
    const project = old.upgraded();
    async function outcome() {
      const service = (await project.build()).service({
        ...agendaHandlers,
        allow: { Add: () => true, Remind: () => true },
      });
      const claims = new ClaimMapping([], "", claimsTypeOf(service)).claimsOf({ role: ["Guest", "Manager"] });
      return { versions: service.definition.versions, ...Object(claims) };
    }
    expect(await outcome()).toEqual({ versions: [1, 2], role: "Guest" });
    expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0 });
    expect(await project.run("release")).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("another order"),
    });
    await project.release();
    expect(await outcome()).toEqual({ versions: [1, 2, 3], role: "Manager" });
  });

  test.each(KEYS)("opens its killed store if a number has got a named type since the release, with %j", async (key) => {
    const old = new OldProject(sources(), agenda(key));
    old.release();
    old.edit("count: int } } }", "count: Count } } }\ntypes: { Count: int }");
    await expectToOpen(old, (project) => project.edit("count: Count", "count: { type: Count, sameAs: int }"));
  });

  test("keeps the version that edition 1 has made for another unit", async () => {
    const old = new OldProject(
      sources(),
      agenda("strict: true").replace("count: int", "count: { type: int, unit: kg }"),
    );
    old.release();
    old.edit("unit: kg", "unit: kilo, sameAs: kg");
    await expectToOpen(old);
  });

  test.each(KEYS)("without a release, keeps a backup whose schema 0.5.0 reads, with %j", async (key) => {
    const old = new OldProject(sources(), agenda(key));
    const project = await expectToOpen(old);
    const rows = old.hawser("rows", project.path("data/kept/before-log-format-6.backup"), "notes");
    expect(JSON.parse(rows)).toMatchObject({ count: 1 });
  });

  test.each([...KEYS, "edition: 2"])("without a release, serves its deployed clients, with %j", async (key) => {
    const old = new OldProject(sources(), agenda(key));
    old.generate();
    const project = old.upgraded();
    if (key === "edition: 2") project.edit(key, "");
    const deployment = new Deployment();
    const { service, api } = await project.build();
    await deployment.deploy(service(agendaHandlers), { api });
    const { connect } = await import(join(old.folder, "generated/client.ts"));
    await using client = await connect(deployment.server.address);
    await client.add({ at: 6 });
    await expect(client.add({ at: 5 })).rejects.toThrow("the service has a bug");
    expect(inspect(deployment.reports, { depth: 4 })).toContain("the options of cancel");
    expect([...(deployment.server.inspect()?.rows("notes") ?? [])]).toMatchObject([{ at: 6 }]);
  });
});
