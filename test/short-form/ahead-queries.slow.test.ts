import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project } from "../support/short-project.ts";

test("before the upgrade, a JSON query is served although its answer has lost a field", async () => {
  const project = await Project.released(
    "service: shop\nqueries:\n  Get: { returns: { name: string, hint: string } }\n",
  );
  const deployment = new Deployment();
  const deploy = async () => {
    const { service, api } = await project.build();
    await deployment.deploy(service({ queries: { Get: () => ({ name: "Ann" }) } }, { upgrade: "manual" }), { api });
  };
  await deploy();
  // A store without entries would start in the newest release.
  await deployment.server.upgrade();
  await project.edit(", hint: string", "").release();
  await deploy();
  expect(deployment.server.status().version).toBe(1);
  expect((await post(`${deployment.url}/queries/v2/Get`)).body).toEqual({ type: "GetResult", name: "Ann" });
  expect((await post(`${deployment.url}/queries/v1/Get`)).status).toBe(410);
});
