import { expect, onTestFinished } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { handlers, issue, tracker } from "./tracker.ts";

interface Deployed {
  readonly project: Project;
  readonly deployment: Deployment;
  readonly first: Build;
  readonly old: Untyped;
  deploy(build: Build, own: object, options?: { upgrade: "manual" }): Promise<void>;
  connect(build: Build, options?: object): Promise<Untyped>;
  /** Releases these edits of the schema. */
  next(...edits: string[]): Promise<Build>;
}

/** A store with one issue, and a client of the first release. */
export async function deployed(text: string = tracker): Promise<Deployed> {
  const project = await Project.released(text);
  const deployment = new Deployment();
  const first = await project.build();
  const deploy = async (build: Build, own: object, options?: { upgrade: "manual" }) => {
    await deployment.deploy(build.service({ ...handlers, ...own }, options), { api: build.api });
    await expect.poll(() => deployment.server.status().isRewriting).toBeFalsy();
  };
  const connect = async (build: Build, options?: object) => {
    const client = await build.connect(deployment.server.address, options);
    onTestFinished(() => client.$client.disconnect());
    return client;
  };
  const next = async (...edits: string[]) => {
    await project.edit(...edits).release();
    return project.build();
  };
  await deploy(first, {});
  const old = await connect(first);
  expect(await old.put({ issue })).toEqual({ type: "PutResult" });
  return { project, deployment, first, old, deploy, connect, next };
}
