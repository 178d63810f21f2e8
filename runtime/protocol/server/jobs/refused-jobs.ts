/** How the dispatchers of all log formats treat a job that a worker without named versions cannot decode. */
import { backoffMs } from "../../shared/doubling.ts";

/** How soon the job is offered again. */
export function retryPauseMs(refusalCount: number): number {
  return backoffMs(refusalCount, 1_000, 300_000);
}

/** To how many further polls the job is offered before a pause. */
export const otherPollsMax = 8;
/** If half of the workers are old, one job in 65,000 meets one of them this often in a row. */
export const overtakenMax = 16;
/** Such workers must refuse this many different jobs before the leader concludes anything about other jobs. */
export const refusedJobsMin = 3;
