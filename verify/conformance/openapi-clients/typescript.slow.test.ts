import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { api as stockApi } from "../../../templates/typescript/src/generated/http.ts";
import { warehouse } from "../../../templates/typescript/src/warehouse.ts";
import { root } from "../codecs/schemas.ts";
import { run } from "../run-command.ts";
import { apiOf, printed, sent, startProbe } from "./probe.ts";
import { compile, generate, installGenerators } from "./typescript-project.ts";

/** Does for TypeScript what clients.slow.test.ts does. The compiler also checks the generated types, and the examples of the manual run. */
const apis = { 1: await apiOf(1), 2: await apiOf(2) };
let folder = "";

beforeAll(async () => {
  folder = await installGenerators();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function projectWith(name: string, openApi: string, file = "openapi.json"): string {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, file), openApi);
  return project;
}

test.each([
  ["openapi-fetch", ["openapi-typescript", "openapi.json", "-o", "api.ts"]],
  ["hey-api", ["openapi-ts", "-i", "./openapi.json", "-o", "api"]],
])("a client of %s narrows its unions and carries extreme values, also to the next release", async (name, command) => {
  const project = projectWith(name, apis[1].openApi);
  await generate(project, command);
  cpSync(join(import.meta.dirname, "typescript/main.ts.template"), join(project, "main.ts"));
  cpSync(join(import.meta.dirname, `typescript/${name}.ts.template`), join(project, "client.ts"));
  const argv = await compile(project, "main.ts");
  const calls = ([1, 2] as const).map(async (release) => {
    await using probe = await startProbe(apis[release], release);
    const { status, output, errors } = await run(project, [...argv, probe.url], { NO_COLOR: "1" });
    expect({ status, lines: output.trimEnd().split("\n") }, errors).toEqual({ status: 0, lines: printed[release] });
    expect(probe.received).toEqual(sent);
  });
  await Promise.all(calls);
});

const sections = readFileSync(join(root, "examples/openapi-clients/README.md"), "utf8").split(/^## /m);

test.each(["hey-api", "openapi-typescript"])("the manual's example for %s works", async (name) => {
  const section = sections.find((text) => text.startsWith(`${name}\n`)) ?? "";
  const [, command = ""] = /^npx (.*)$/m.exec(section) ?? [];
  const [, program = ""] = /```typescript\n(.*?)```/s.exec(section) ?? [];
  const stateMachine = warehouse();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine,
  });
  const admin = { name: "ann", claims: { role: "Admin" } } as const;
  const http = httpApi({ server, api: stockApi, user: ({ token }) => (token === "secret" ? admin : undefined) });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const url = await http.listen({ address: "http://127.0.0.1:0" });

  const project = projectWith(
    `manual-${name}`,
    await (await fetch(`${url}/openapi.v1.json`, { headers: { authorization: "Bearer secret" } })).text(),
    "openapi.v1.json",
  );
  await generate(project, command.split(" "));
  writeFileSync(join(project, "main.ts"), program.replace("http://127.0.0.1:8080", url));
  const ending = await run(project, await compile(project, "main.ts"), { TOKEN: "secret" });
  expect(ending).toEqual({ status: 0, errors: "", output: "only 0 left\n0 in stock\n" });
});
