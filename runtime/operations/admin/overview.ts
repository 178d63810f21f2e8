import type { Inspection, JobSummary, TimerSummary } from "../../protocol/replicated/system-port.ts";
import type { ServiceAnswer } from "./answers.ts";
import { limits } from "./limits.ts";

/** The JSON of an `OverviewAnswer`. `service` must be from the same turn, so that the counts fit the lists. */
export function overviewText(inspection: Inspection, service: ServiceAnswer): string {
  const json = inspection.json();
  const jobs = (items: readonly JobSummary[], count: number) => {
    const texts = items.map((job) => json.jobText(job, { hasIsoTimes: true }));
    return listText(texts, count);
  };
  const timers = (items: readonly TimerSummary[], count: number) => {
    const texts = items.map((timer) => json.timerText(timer));
    return listText(texts, count);
  };
  const lists = inspection.overview(ITEMS_MAX);
  const { failedJobs = 0, handledJobs = 0, failedTimers = 0 } = service.systemTables ?? {};
  const parts = [
    `"failedJobs":${jobs(lists.failedJobs, failedJobs)}`,
    `"handledJobs":${jobs(lists.handledJobs, handledJobs)}`,
    `"unfinishedJobs":${jobs(lists.unfinishedJobs, service.workUnfinished)}`,
    `"failedTimers":${timers(lists.failedTimers, failedTimers)}`,
    `"pendingTimers":${timers(lists.pendingTimers, service.timers - failedTimers)}`,
  ];
  return `{${parts}}\n`;
}

/** The list ends early if its items are long. */
function listText(texts: readonly string[], count: number): string {
  let characters = 0;
  const fitting = texts.filter((text) => {
    const fits = characters <= limits.adminPageCharactersMax;
    characters += text.length;
    return fits;
  });
  return `{"items":[${fitting}],"count":${count}}`;
}

const ITEMS_MAX = 25;
