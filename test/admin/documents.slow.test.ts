import { readFileSync } from "node:fs";
import { join } from "node:path";
import { limits } from "hawser/server";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { ask, authorization, serve, token } from "../support/admin-stage.ts";

const read = (page: string) => readFileSync(join(import.meta.dirname, `../../docs/${page}.md`), "utf8");
const text = read("operating/monitoring");
const [scrape] = [...text.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, yaml = ""]) => parse(yaml));

test("the request of the Prometheus in docs/operating/monitoring.md is answered", async () => {
  const { admin } = await serve({ token });
  const [job] = scrape.scrape_configs;
  // Without a type, `authorization` means Bearer.
  expect(Object.keys(job.authorization)).toEqual(["credentials_file"]);
  expect(await ask(admin, job.metrics_path, { headers: authorization })).toMatchObject({ status: 200 });
});

test("the pages on the endpoint have the numbers of the limits", () => {
  const prose = [text, read("operating/security"), read("reference/metrics")].join(" ").replace(/\s+/g, " ");
  const { adminTokenCharactersMin, adminTokenCharactersMax } = limits;
  for (const said of [
    `all but \`limits.adminReadyLagEntriesMax\` (${limits.adminReadyLagEntriesMax}) of the committed entries`,
    `longer than ${limits.adminRequestTimeoutMs / 1_000} s to arrive, or its headers are longer than ${limits.adminHeaderBytesMax / 1_024} KiB`,
    `in steps of ${limits.adminScanBurstMs} ms`,
    `at most ${limits.adminSessionsDepthMax.toLocaleString("en")} rows`,
    `${adminTokenCharactersMin} to ${adminTokenCharactersMax} characters`,
    `at most ${limits.adminConnectionsMax} connections`,
    `At ${limits.serverRequestsPendingMax.toLocaleString("en")} it shows \`full\``,
    `charts of the last ${limits.adminSamplesMax * limits.adminSampleIntervalMs === 600_000 ? "ten minutes" : "?"}`,
  ]) {
    expect(prose).toContain(said);
  }
});
