import { readFileSync } from "node:fs";
import { join } from "node:path";
import { limits } from "hawser/server";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { settingOf } from "../../runtime/run/setting-table.ts";
import { ask, authorization, serve, token } from "../support/admin-stage.ts";

const read = (page: string) => readFileSync(join(import.meta.dirname, `../../docs/${page}.md`), "utf8");
const text = read("operating/monitoring");
const [pod, scrape] = [...text.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, yaml = ""]) => parse(yaml));

test("the probes that docs/operating/monitoring.md shows are answered", async () => {
  const { admin } = await serve({ token });
  const [container] = pod.containers;
  for (const probe of ["startupProbe", "livenessProbe", "readinessProbe"]) {
    const { path, port } = container[probe].httpGet;
    expect(container.ports).toContainEqual({ name: port, containerPort: 7_001 });
    expect(await ask(admin, path)).toMatchObject({ status: 200 });
  }
});

test("its pod has the variables that open the endpoint of runService", () => {
  const [{ env }] = pod.containers;
  const [address, secret] = [settingOf("adminAddress").variable, settingOf("adminToken").variable];
  expect(env).toMatchObject([{ name: address, value: "http://0.0.0.0:7001" }, { name: secret }]);
});

test("the request of its Prometheus is answered", async () => {
  const { admin } = await serve({ token });
  const [job] = scrape.scrape_configs;
  // Without a type, `authorization` means Bearer.
  expect(Object.keys(job.authorization)).toEqual(["credentials_file"]);
  expect(await ask(admin, job.metrics_path, { headers: authorization })).toMatchObject({ status: 200 });
});

test("the pages on the endpoint have the numbers of the limits", () => {
  const prose = [text, read("operating/security"), read("reference/admin-endpoint")].join(" ").replace(/\s+/g, " ");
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
