/**
 * From format 4 of the log on, each job type has a reserve, so that a backlog of one type does not refuse all others. The
 * reserves lie beyond the limits of all jobs, because a single type has always been able to use those limits in full.
 */

/** A number of jobs, and the bytes of their payloads. */
export interface JobUsage {
  readonly count: number;
  readonly bytes: number;
}

/** The most that all job types take together with their reserves, as a multiple of a limit. */
export const WITH_RESERVES = 2;

/** Whether the reserve of a job type covers its jobs. `all` and `ofType` include the new job. */
export function fitsReserve(all: number, ofType: number, limit: number): boolean {
  return ofType <= reserveOf(limit) && all <= WITH_RESERVES * limit;
}

export function reserveOf(limit: number): number {
  return limit / RESERVES_PER_LIMIT;
}

const RESERVES_PER_LIMIT = 10;
