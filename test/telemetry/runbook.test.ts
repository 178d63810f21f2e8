import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { reportOf, type StatusAnswer } from "../../cli/cluster/service-report.ts";
import { problemKinds } from "../../runtime/operations/monitoring/problems.ts";
import { runbookRows } from "../../scripts/runbook-rows.ts";
import { root } from "../support/run-program.ts";

const rows = runbookRows();
const read = (path: string) => readFileSync(join(root, path), "utf8");
const found = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, name = ""]) => name);

/** The words of the symptom that a link reaches. */
function wordsAt(link: string): readonly string[] {
  const anchor = link.slice(link.indexOf("#") + 1);
  return rows.find(({ anchors }) => anchors.includes(anchor))?.symptom.split(/\W+/) ?? [];
}

test("each row has a risk and an action, and no anchor is used twice", () => {
  expect(rows.filter(({ risk, action }) => risk === "" || action === "")).toEqual([]);
  const anchors = rows.flatMap((row) => row.anchors);
  expect(anchors).toEqual([...new Set(anchors)]);
});

test("each alert links to a row that names it, or to that of its problem", () => {
  for (const { alert, expr, annotations } of parse(read("docs/prometheus-alerts.yaml")).groups[0].rules) {
    if (annotations.runbook_url.endsWith("#{{ $labels.problem }}")) expect(expr).toContain("status_problems");
    else expect(wordsAt(annotations.runbook_url)).toContain(alert);
  }
});

test("hawser status links each problem of a member to a row that names it", () => {
  for (const kind of problemKinds()) {
    const member = { memberId: "a", role: "leader", appliedIndex: 1 };
    const answer = { member, readiness: { ready: kind.severity !== "unready" }, problems: [{ ...kind, text: "" }] };
    const [problem] = reportOf([{ url: "", answer: answer as unknown as StatusAnswer }], true).problems;
    const [path = "", anchor] = problem?.runbook.replace("node_modules/hawser/", "").split("#") ?? [];
    expect(read(path)).toContain(`<a id="${anchor}">`);
    expect(wordsAt(`#${anchor}`)).toContain(kind.name);
  }
});

test.each([
  ["cli/cluster/service-report.ts", /code: "(\w+)"/g],
  ["runtime/operations/admin/page/problem-list.ts", /(?:row: |#row\()"(\w+)"/g],
])("the problems that %s finds itself have rows", (path, pattern) => {
  const anchors = found(read(path), pattern);
  expect(anchors).not.toEqual([]);
  expect(anchors.filter((anchor) => wordsAt(anchor).length === 0)).toEqual([]);
});

test.each([
  ["runtime/protocol/member/engine-errors.ts", /type EngineErrorCode =([^;]*)/g],
  ["runtime/protocol/shared/errors.ts", /type ListenErrorCode =([^;]*)/g],
])("each error of %s that refuses a start has a row", (path, union) => {
  const codes = found(found(read(path), union).join(), /"(\w+)"/g);
  expect(codes).not.toEqual([]);
  for (const code of codes) expect(wordsAt(code)).toContain(code);
});
