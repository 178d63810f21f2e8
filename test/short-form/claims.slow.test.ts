import { jwtUsers } from "hawser/run";
import { SignJWT } from "jose";
import { expect, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const secret = "0123456789abcdef0123456789abcdef";

test("a claim's fallback is only for tokens that lack the claim, and ends with the releases that lack it", async () => {
  const project = await Project.released(`service: s
caller: { name: string? }
types: { Role: { enum: [Editor, Viewer] } }
queries: { Me: { returns: { role: Role } } }
`);
  const deployment = new Deployment();
  const rolesOf = async (given: readonly unknown[], claims?: string, more = {}) => {
    const { service, api } = await project.build();
    const Me = (_: Untyped, { caller }: Untyped) => ({ role: caller.role });
    using users = await jwtUsers({ secret, issuer: "a", audience: "b", claims, definition: api.definition });
    await deployment.deploy(service({ allow: { Me: () => true }, queries: { Me } }), { api, user: users.user });
    const answers = given.map(async (role) => {
      const unsigned = new SignJWT({ iss: "a", aud: "b", sub: "ann", role, ...more }).setExpirationTime("1h");
      const token = await unsigned.setProtectedHeader({ alg: "HS256" }).sign(Buffer.from(secret));
      const { status, body } = await post(`${deployment.url}/queries/Me`, {}, { authorization: `Bearer ${token}` });
      return body?.["role"] ?? status;
    });
    return await Promise.all(answers);
  };
  await project.edit("string?", "string?, role: { type: Role, fallback: Editor }").release();
  expect(await rolesOf([undefined, ["Other", "Viewer"], ["Other"], []])).toEqual(["Editor", "Viewer", 403, 403]);
  expect(await rolesOf([["Other"]], "role?=role")).toEqual(["Editor"]);
  expect(await rolesOf([undefined], undefined, { _claim_names: { role: "src1" } })).toEqual([403]);
  expect(await project.edit("release: 2", "release: 2\noldest: 2").release()).toContain("no longer get the fallbacks");
  expect(await rolesOf([undefined, "Viewer"])).toEqual([403, "Viewer"]);
});

test("the claims of a program's own user get fallbacks for as long as those of a JWT", async () => {
  const project = await Project.released(`service: s
caller: { org: Org }
types: { Org: { fields: { name: string } } }
queries: { Me: { returns: { text: string } } }
`);
  const deployment = new Deployment();
  const seenAs = async (claims: unknown) => {
    const { service, api } = await project.build();
    const Me = (_: Untyped, { caller }: Untyped) => ({ text: `${caller.plan} ${caller.org.seats}` });
    const user = () => ({ name: "ann", claims });
    await deployment.deploy(service({ allow: { Me: () => true }, queries: { Me } }), { api, user });
    const { status, body } = await post(`${deployment.url}/queries/Me`, {}, { authorization: "Bearer a" });
    return body?.["text"] ?? status;
  };
  project.edit("org: Org", "org: Org, plan: { type: string, fallback: free }");
  await project.edit("name: string", "name: string, seats: { type: int, fallback: 3 }").release();
  const org = { name: "a" };
  expect(await seenAs({ org })).toBe("free 3");
  expect(await seenAs({ org, plan: "paid" })).toBe("paid 3");
  expect(await seenAs({ org, plan: null })).toBe(403);
  expect(await seenAs({ org: [] })).toBe(403);
  await project.edit("release: 2", "release: 2\noldest: 2").release("--bump");
  expect(await seenAs({ org })).toBe(403);
});
