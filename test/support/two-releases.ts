import { type Build, Project } from "./short-project.ts";

export interface TwoReleases {
  readonly project: Project;
  readonly first: Build;
  readonly second: Build;
  /** What `hawser release` has printed for the second. */
  readonly notes: string;
}

/** Releases a schema, and then its edits. */
export async function twoReleases(schema: string, ...edits: readonly string[]): Promise<TwoReleases> {
  const project = await Project.released(schema);
  const first = await project.build();
  const notes = await project.edit(...edits).release();
  return { project, first, second: await project.build(), notes };
}
