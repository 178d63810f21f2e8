import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runbookLink } from "../../runtime/operations/monitoring/runbook.ts";
import { sharedDirectory } from "../support/directories.ts";
import { type AlertScenario, alertScenarios, SCRAPES_A_MINUTE, type SeriesOverTime } from "./alert-scenarios.ts";
import { alerts } from "./alerts.ts";
import { dashboard } from "./dashboard.ts";
import { alertRules, anchorOf } from "./documents.ts";

const PROGRAM = "promtool";
const folder = sharedDirectory();

test.each(alerts)("$name is heard in one scenario, and not before or after the trouble", ({ name }) => {
  const told = alertScenarios.filter(({ alert, heardAt }) => alert === name && heardAt.length > 0);
  expect(told.length).toBeGreaterThan(0);
  for (const { heardAt, silentAt } of told) {
    expect(Math.min(...silentAt)).toBeLessThan(Math.min(...heardAt));
    expect(Math.max(...silentAt)).toBeGreaterThan(Math.max(...heardAt));
  }
});

describeWithPromtool("Prometheus' own tool", () => {
  test("takes the rules", () => {
    expect(promtool(["check", "rules", written("alerts.yaml", alertRules())])).toMatchObject({ status: 0 });
  });

  test.each(alertScenarios)("$alert: $title", (scenario) => {
    written("alerts.yaml", alertRules(alerts.filter(({ name }) => name === scenario.alert)));
    const { status, output } = promtool(["test", "rules", written("scenario.yaml", JSON.stringify(testOf(scenario)))]);
    expect(status, output).toBe(0);
  });

  test("takes the query of every panel", () => {
    const { panels } = dashboard() as { panels: { targets?: { expr: string }[] }[] };
    const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
    const rules = queries.map((expr, index) => ({
      record: `panel:${index}`,
      expr: expr.replaceAll("$__rate_interval", "1m"),
    }));
    expect(queries.length).toBeGreaterThan(50);
    const { status, output } = promtool([
      "check",
      "rules",
      written("panels.yaml", JSON.stringify({ groups: [{ name: "panels", rules }] })),
    ]);
    expect(status, output).toBe(0);
  });
});

/** A scenario in the form that `promtool test rules` takes. */
function testOf({ alert, series, labels, detail, heardAt, silentAt }: AlertScenario): object {
  const { meaning, severity } = alerts.find(({ name }) => name === alert) ?? {};
  const description = detail === undefined ? meaning : `${meaning} ${detail}`;
  const heard = [
    {
      exp_labels: { ...labels, severity },
      exp_annotations: { description, runbook_url: runbookLink(anchorOf(alert) ?? String(labels["problem"])) },
    },
  ];
  const at = (minutes: number, expected: readonly object[]): object => ({
    eval_time: `${minutes * 60}s`,
    alertname: alert,
    exp_alerts: expected,
  });
  const interval = `${60 / SCRAPES_A_MINUTE}s`;
  return {
    rule_files: ["alerts.yaml"],
    evaluation_interval: interval,
    tests: [
      {
        interval,
        input_series: Object.entries(series).map(([name, values]) => ({ series: name, values: notationOf(values) })),
        alert_rule_test: [...heardAt.map((time) => at(time, heard)), ...silentAt.map((time) => at(time, []))],
      },
    ],
  };
}

/** If a server does not answer, its series ends. */
function notationOf(values: SeriesOverTime): string {
  return values.map((value) => (value === null ? "stale" : String(value))).join(" ");
}

function written(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

function promtool(args: readonly string[]): { readonly status: number | null; readonly output: string } {
  const { status, stdout, stderr } = spawnSync(PROGRAM, args, { encoding: "utf8" });
  return { status, output: stdout + stderr };
}

/**
 * Defines tests that need promtool. Without it they are skipped with advice how to install it. On CI this is a failure.
 */
function describeWithPromtool(title: string, tests: () => void): void {
  if (spawnSync(PROGRAM, ["--version"]).status === 0) {
    describe(title, tests);
    return;
  }
  const problem = "promtool is missing: apt-get install prometheus";
  if (process.env["CI"] !== undefined) throw new Error(problem);
  console.warn(`skipped: tests of the alerts. ${problem}`);
  describe.skip(title, tests);
}
