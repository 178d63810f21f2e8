import { beforeAll, expect, test } from "vitest";
import { commandNamed } from "../../cli/all-commands.ts";
import { type Surface, surfaceOfServer } from "./programs/surface.ts";
import { type Release, runReleased } from "./released-code.ts";

/** Defines the tests that everything of a release that scripts, probes, dashboards and alerts use still exists. */
export function surfaceTests({ command: program }: Release, sources: () => string): void {
  let released: Surface;
  let today: Surface;
  beforeAll(async () => {
    released = JSON.parse(runReleased(sources(), "programs/print-surface.child.ts"));
    today = await surfaceOfServer();
  });

  test("today's commands have its options", () => {
    const help = runReleased(sources(), program, "--help");
    const names = [...help.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name = ""]) => name);
    expect(names).toContain("doctor");
    const gone = names.flatMap((name) => {
      const terms = termsIn(runReleased(sources(), program, name, "--help"));
      const command = commandNamed(name);
      return missing(terms, termsIn(command?.usage ?? ""), `scripts use it with hawser ${name}`);
    });
    expect(gone).toEqual([]);
  });

  test("today's admin endpoint answers on its routes", () => {
    expect(Object.keys(released.routes)).toContain("/metrics");
    for (const [path, { keys = [], ...route }] of Object.entries(released.routes)) {
      expect(today.routes[path], `${path}: probes ask for it`).toMatchObject(route);
      expect(missing(keys, today.routes[path]?.keys ?? [], `programs read it in ${path}`)).toEqual([]);
    }
  });

  test("Prometheus and OpenTelemetry still get its metrics, in the same units", () => {
    for (const kind of ["series", "instruments"] as const) {
      expect(released[kind].length).toBeGreaterThan(20);
      expect(missing(released[kind], today[kind], "dashboards and alerts use it")).toEqual([]);
    }
  });
}

/** The terms in a help text: options, with the word VALUE if they take one, and the possible values. */
function termsIn(help: string): readonly string[] {
  const explained = [...help.matchAll(/^ {2}(\w\S*)(?: \S+)? {2,}\S/gm)].map(([, word = ""]) => word);
  const valued = [...help.matchAll(/(--[a-z-]+) (?=[A-Z.]\S)/g)].map(([, option = ""]) => option);
  const options = [...help.matchAll(/--[a-z-]+/g)].map(([option]) => option);
  const described = options.map((option) => (valued.includes(option) ? `${option} VALUE` : option));
  return [...new Set([...explained, ...described])].filter((term) => term !== "--help");
}

function missing(released: readonly string[], today: readonly string[], because: string): readonly string[] {
  return released.filter((one) => !today.includes(one)).map((one) => `${one} is gone: ${because}`);
}
