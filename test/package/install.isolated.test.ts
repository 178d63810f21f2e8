import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { projectFiles } from "../../cli/init/project-files.ts";
import { outputOfSmallService, runSmallService } from "./small-service.ts";

/**
 * Runs every command of docs/install.md like a user with a clone in `../hawser`. A local repository with the files of
 * this checkout replaces the original one.
 */
const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "hawser-install-"));
const clone = join(folder, "hawser");
const tools = join(folder, "tools");
const blocks = [...readFileSync(join(root, "docs/install.md"), "utf8").matchAll(/```sh\n([\s\S]*?)```/g)].map(
  ([, block = ""]) => block,
);
const [byNpm = "", byPnpm = "", byYarn = "", findUrl = "", fromGit = "", upgrade = "", ...untested] = blocks;
const inProjects = [
  byNpm,
  byPnpm,
  byYarn,
  ...fromGit
    .trim()
    .split("\n")
    .map((line) => findUrl + line),
];
const pack = "npm pack ../hawser";
const somebody = ["-c", "user.name=somebody", "-c", "user.email=somebody@example.org"];

/** All packages come from a registry. */
const minutes = 20 * 60_000;

beforeAll(() => {
  const repository = join(folder, "repository.git");
  execFileSync("git", ["init", "--quiet", "--bare", repository]);
  const files = ["--git-dir", repository, "--work-tree", root, "-c", "core.bare=false"];
  execFileSync("git", [...files, "add", "--all"], { cwd: root });
  execFileSync("git", [...files, ...somebody, "commit", "--quiet", "--message", "All files"], { cwd: root });
  execFileSync("git", ["clone", "--quiet", repository, clone]);
  mkdirSync(tools);
  type(`npm install --prefix ${tools} pnpm@${PNPM} yarn@${YARN}`, tools);
  type("npm ci", clone);
  type(pack, tools);
}, minutes);

afterAll(() => rmSync(folder, { recursive: true, force: true }), minutes);

test("in the clone", { timeout: minutes }, () => {
  expect(runSmallService(join(clone, "small-service"), ["npm", "run", "--silent", "hawser", "--"])).toEqual(
    outputOfSmallService,
  );
});

const ways = inProjects.map((block, index) => ({ block, index, command: block.trim().split("\n").at(-1) }));

test.each(ways)("in a project, by $command", { timeout: minutes }, ({ block, index }) => {
  const project = join(folder, `project-${index}`);
  mkdirSync(project);
  type("npm init --yes", project);
  // Several ways begin with the same command, which builds the package. It has run once for all of them.
  type(block.replace(pack, `cp ${tools}/hawser-*.tgz .`), project);
  expect(runSmallService(project, ["npx", "--no-install", "hawser"])).toEqual(outputOfSmallService);
});

// The build relies on variables that package managers do not promise, so a small package asks the real ones.
test.each(fromGit.trim().split("\n"))(
  "the build knows that only the package is needed, by %s",
  { timeout: minutes },
  (line) => {
    const probe = mkdtempSync(join(folder, "probe-"));
    const answers = `${probe}.answers`;
    const contents = `import { appendFileSync } from "node:fs";
    import { isForPackage } from "./scripts/is-for-package.ts";
    appendFileSync(${JSON.stringify(answers)}, isForPackage(process.env) + "\\n");`;
    buildSync({
      stdin: { contents, resolveDir: root },
      bundle: true,
      platform: "node",
      outfile: join(probe, "ask.cjs"),
    });
    const manifest = { name: "hawser", version: "0.0.0", scripts: { prepare: "node ask.cjs" } };
    writeFileSync(join(probe, "package.json"), JSON.stringify(manifest));
    type("npm install", probe);
    expect(readFileSync(answers, "utf8")).toBe("false\n");
    rmSync(answers);

    type(`git init --quiet && git add --all && git ${somebody.join(" ")} commit --quiet --message Probe`, probe);
    const project = mkdtempSync(join(folder, "asking-"));
    type(`npm init --yes && URL=git+file://${probe}#$(git -C ${probe} rev-parse HEAD) && ${line}`, project);
    expect(readFileSync(answers, "utf8")).toMatch(/^(true\n)+$/);
  },
);

test("in a project, by a link to the clone", { timeout: minutes }, () => {
  const project = join(folder, "linked");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ dependencies: { hawser: "file:../hawser" } }));
  type("npm install", project);
  expect(runSmallService(project, ["npx", "--no-install", "hawser"])).toEqual(outputOfSmallService);
});

test.each(["service", "protocol"] as const)(
  "pnpm installs a new %s, and its tests pass",
  { timeout: minutes },
  async (kind) => {
    const project = join(folder, `new-${kind}`);
    // These are the files of `hawser init`, which would pack the package once more.
    const choice = {
      kind,
      languages: [],
      parts: kind === "service" ? (["react", "cluster"] as const) : [],
      directoryName: "shop",
      hawser: "file:hawser.tgz",
    };
    for (const { path, content } of await projectFiles(clone, choice)) {
      mkdirSync(dirname(join(project, path)), { recursive: true });
      writeFileSync(join(project, path), content);
    }
    type(`cp ${tools}/hawser-*.tgz hawser.tgz`, project);
    expect(type("pnpm install && pnpm test", project)).toMatch(/ pass [1-9]/);
  },
);

test("the manual has a way for each package manager, by a file and from git", () => {
  const managers = ways.map(({ command = "" }) => /^(npm install|pnpm add|yarn add) /.exec(command)?.[1]);
  expect(untested).toEqual([]);
  expect(managers).toEqual(["npm install", "pnpm add", "yarn add", "npm install", "pnpm add", "yarn add"]);
});

test("a project of an earlier hawser init is upgraded, and keeps the packages that it lists itself", {
  timeout: minutes,
}, () => {
  const project = join(folder, "upgraded");
  mkdirSync(join(project, "vendor"), { recursive: true });
  type(`tar -xzf ${join(root, "test/released/fixtures/8c7fee1/project/project.tar.gz")}`, project);
  // npm replaces the old package without running it, so its name and version are enough.
  const old = join(folder, "old");
  mkdirSync(old);
  writeFileSync(join(old, "package.json"), JSON.stringify({ name: "hawser", version: "0.1.0" }));
  type(`npm pack ${old} --pack-destination vendor && npm install`, project);
  type(upgrade.replace(`${pack} --pack-destination`, `cp ${tools}/hawser-*.tgz`), project);
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  expect(type("npx --no-install hawser --version", project)).toBe(`${version}\n`);
  // The upgrade notes have this step.
  const worker = join(project, "src/worker.ts");
  writeFileSync(worker, readFileSync(worker, "utf8").replace("  work: {", "  jobs: {"));
  expect(type("npm ci && npm test", project)).toMatch(/ pass [1-9]/);
});

/** Runs commands like a terminal. A failed command is repeated once, because the registry may not have answered. */
function type(commands: string, directory: string): string {
  const PATH = [join(tools, "node_modules/.bin"), process.env["PATH"]].join(delimiter);
  // The checkout was installed from the same packages, so npm need not ask the registry about each of them again.
  // Yarn 1 would take an earlier build with the same name and version from its usual cache.
  const env = { ...process.env, PATH, YARN_CACHE_FOLDER: join(tools, "yarn-cache"), npm_config_prefer_offline: "true" };
  const run = () => spawnSync("bash", ["-euc", commands], { cwd: directory, env, encoding: "utf8" });
  const first = run();
  const { status, stdout, stderr } = first.status === 0 ? first : run();
  if (status !== 0) throw new Error(`${commands}\nended with ${status}:\n${stdout}\n${stderr}`);
  return stdout;
}

const PNPM = "12.29.0";
const YARN = "1.22.22";
