import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";

/**
 * `npm run verify -- newer-etcd` builds the etcd version in `go.mod` and runs the engine's tests with it. Go caches the
 * build. Other tests use the installed etcd.
 */
const folder = import.meta.dirname;
const root = join(folder, "../..");
const cache = join(root, "node_modules/.cache/hawser");
const program = join(cache, "etcd");

// Go adds all modules that etcd needs to this copy, and their checksums to a file beside it.
const modules = join(cache, "etcd.mod");
mkdirSync(cache, { recursive: true });
copyFileSync(join(folder, "go.mod"), modules);
// The tests use this etcd only briefly, so it is not optimized. Go's own library is compiled as usual, because other tests share it.
const unoptimized = ["-gcflags=all=-N -l -dwarf=false", "-gcflags=std="];
const options = ["-mod=mod", `-modfile=${modules}`, "-buildvcs=false", ...unoptimized, "-ldflags", "-s -w"];
run("go", ["build", ...options, "-o", program, "."], folder);
run(program, ["--version"], root);
const tests = ["test/engine/etcd-", "test/engine/conformance"];
// Skips the tests with copied stores. The installed etcdctl makes those copies, and the newer etcd cannot start from
// what an older one restores.
const withoutCopies = "^(?!an endpoint that answers for another cluster)";
run("npx", ["vitest", "run", ...tests, "--testNamePattern", withoutCopies], root);

/** Runs a command. If it fails, this process ends too. */
function run(command: string, args: readonly string[], cwd: string): void {
  const { status, error } = spawnSync(command, args, { cwd, stdio: "inherit", env: { ...process.env, ETCD: program } });
  if (error !== undefined) console.error(`${command}: ${error.message}. The newer etcd is built by Go 1.27 or later`);
  if (status !== 0) process.exit(status ?? 1);
}
