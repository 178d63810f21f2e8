import { growingShop } from "../../bench/long-history.ts";
import { Project } from "./short-project.ts";

/** A project that has made this many releases of `growingShop`. */
export async function longHistory(releases: number): Promise<Project> {
  const project = new Project("");
  for (let release = 1; release <= releases; release++) {
    project.rewrite(growingShop(release));
    await project.release();
  }
  return project;
}
