import { jwtUsers } from "hawser/run";
import { SignJWT } from "jose";
import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "./project.ts";

const secret = "0123456789abcdef0123456789abcdef";

test("a claim's fallback is only for tokens that lack the claim, and ends with the releases that lack it", async () => {
  const project = await Project.released(`service: s
caller: { name: string? }
types: { Role: { enum: [Editor, Viewer] } }
queries: { Me: { returns: { role: Role } } }
`);
  const deployment = new Deployment();
  const rolesOf = async (given: readonly unknown[], claims?: string) => {
    const { service, api } = await project.build();
    const Me = (_: Untyped, { caller }: Untyped) => ({ role: caller.role });
    using users = await jwtUsers({ secret, issuer: "a", audience: "b", claims, definition: api.definition });
    await deployment.deploy(service({ allow: { Me: () => true }, queries: { Me } }), { api, user: users.user });
    const answers = given.map(async (role) => {
      const unsigned = new SignJWT({ iss: "a", aud: "b", sub: "ann", role }).setExpirationTime("1h");
      const token = await unsigned.setProtectedHeader({ alg: "HS256" }).sign(Buffer.from(secret));
      const { status, body } = await post(`${deployment.url}/queries/Me`, {}, { authorization: `Bearer ${token}` });
      return body?.["role"] ?? status;
    });
    return await Promise.all(answers);
  };
  await project.edit("string?", "string?, role: { type: Role, fallback: Editor }").release();
  expect(await rolesOf([undefined, ["Other", "Viewer"], ["Other"], []])).toEqual(["Editor", "Viewer", 403, 403]);
  expect(await rolesOf([["Other"]], "role?=role")).toEqual(["Editor"]);
  expect(await project.edit("release: 2", "release: 2\noldest: 2").release()).toContain("no longer get the fallbacks");
  expect(await rolesOf([undefined, "Viewer"])).toEqual([403, "Viewer"]);
});
