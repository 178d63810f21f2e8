import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { useRegistry } from "../support/registry.ts";

/** Tests the npm package: packs it, runs the usual checkers, installs it and uses it. */
useRegistry();
const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "hawser-package-"));
const consumer = join(folder, "consumer");
const { exports: exported, dependencies }: Manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
  readonly dependencies: Readonly<Record<string, string>>;
}
interface Packed {
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

let tarball = "";
let files: readonly string[] = [];
let unpackedSize = 0;

beforeAll(() => {
  // On CI `npm ci` has just built the package.
  const built = process.env["CI"] === undefined ? [] : ["--ignore-scripts"];
  const output = execFileSync("npm", ["pack", "--json", "--silent", "--pack-destination", folder, ...built], {
    cwd: root,
    encoding: "utf8",
  });
  const [packed]: readonly Packed[] = JSON.parse(output.slice(output.indexOf("[")));
  if (packed === undefined) throw new Error("nothing was packed");
  tarball = join(folder, packed.filename);
  files = packed.files.map(({ path }) => path);
  unpackedSize = packed.unpackedSize;
  install();
});

afterAll(() => rmSync(folder, { recursive: true }));

test("holds what its users need, and nothing else", () => {
  const meant = /^(bench|dist|docs|examples|generated|runtime|schema|templates)\/|^([A-Z]+\.md|LICENSE|package\.json)$/;
  expect(files.filter((file) => !meant.test(file))).toEqual([]);
  expect(files).toContain("dist/cli/main.js");
  expect(files).toContain("dist/runtime/admin/generated/page.js");
  // The package contains only compiled code. Source maps would refer to missing sources.
  expect(files.filter((file) => /^(codegen|runtime|generated)\/.*\.ts$|\.map$/.test(file))).toEqual([]);
  // The package contains figures and examples for readers, but no private formats.
  expect(files.filter((file) => /^bench\/(?!README\.md$|charts\/.*\.svg$)/.test(file))).toEqual([]);
  expect(files.filter((file) => /^generated\/(?!protocol\/)/.test(file))).toEqual([]);
});

test("is small", () => {
  expect(files.length).toBeLessThanOrEqual(2_040);
  expect(unpackedSize).toBeLessThanOrEqual(10_600_000);
});

test("holds nothing that an example has left in the clone", () => {
  const left = join(root, "examples/python-client/venv/left-by-a-test.py");
  mkdirSync(dirname(left), { recursive: true });
  writeFileSync(left, "");
  try {
    const args = ["pack", "--dry-run", "--ignore-scripts", "--json"];
    const listed = execFileSync("npm", args, { cwd: root, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
    const [packed]: readonly Packed[] = JSON.parse(listed);
    expect(packed?.files.filter(({ path }) => path.includes("/venv/"))).toEqual([]);
  } finally {
    rmSync(left);
    if (readdirSync(dirname(left)).length === 0) rmSync(dirname(left), { recursive: true });
  }
});

test("has an existing file behind each of its entry points", () => {
  const targets = Object.entries(exported).map(([name, target]) => [
    name,
    typeof target === "string" ? target : target.default,
  ]);
  expect(targets.filter(([, target = ""]) => !files.includes(target.replace("./", "")))).toEqual([]);
});

test("publint has nothing to say", () => {
  const result = spawnSync("npx", ["--yes", "publint@0.3.25", "run", tarball, "--strict"], {
    cwd: root,
    encoding: "utf8",
  });
  expect(result.stdout).toContain("All good!");
  expect(result.status).toBe(0);
});

test("types resolve for every consumer", () => {
  const schemas = ["./messages.yaml", "./meta-schema.json", "./model-schema.json", "./vectors-schema.json"];
  const check = ["--yes", "@arethetypeswrong/cli@0.18.5", tarball, "--profile", "esm-only"];
  const args = [...check, "--exclude-entrypoints", "./etcd.proto", ...schemas, "./package.json"];
  const result = spawnSync("npx", args, { cwd: root, encoding: "utf8" });
  expect(result.stdout).toContain('"hawser/server/lmdb"');
  expect(result.stdout).toContain('"hawser/server/etcd"');
  expect(result.status).toBe(0);
});

test("the declarations of all entry points compile without skipLibCheck", () => {
  // The build leaves out what has the tag @internal, and does not notice if another declaration names it.
  const entryPoints = Object.values(exported).flatMap((target) =>
    typeof target === "string" ? [] : [target.default.replace(/\.js$/, ".d.ts")],
  );
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const flags = ["--ignoreConfig", "--noEmit", "--strict", "--module", "nodenext", "--types", "node"];
  const compiled = spawnSync(process.execPath, [tsc, ...flags, ...entryPoints], { cwd: root, encoding: "utf8" });
  expect(compiled).toMatchObject({ stdout: "", status: 0 });
});

test("a program in strict TypeScript compiles against it and runs", () => {
  writeFileSync(
    join(consumer, "program.ts"),
    `import { connect } from "hawser";
import { generateKeyPair } from "hawser/keys";
import { encodeClientMessage, decodeClientMessage, type ClientMessage } from "hawser/protocol";
import { startServer, type StateMachine } from "hawser/server";
import { clientMessage } from "hawser/protocol/arbitraries";
import { startAdminEndpoint } from "hawser/admin";
import { prometheus } from "hawser/prometheus";
import { etcdEngine } from "hawser/server/etcd";
import { memoryEngine } from "hawser/server/memory";
import { WireError } from "hawser/wire";
import * as fc from "fast-check";

const echo: StateMachine = { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
const telemetry = prometheus();
const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: echo, telemetry });
const client = await connect({ members: { a: server.address } });
const answer: Uint8Array = await client.submit(new Uint8Array([7]));
await client.close();
const admin = await startAdminEndpoint({ server, telemetry });
const page = await (await fetch(admin.address)).text();
const metrics = await (await fetch(admin.address + "/metrics")).text();
console.log(page.startsWith("<!doctype html>"), page.includes("</script>"), metrics.includes("hawser_server_leader{member=\\"a\\"} 1"));
await server.stop();
const message: ClientMessage = { type: "KeepAlive", timestamp: 1 };
const { version } = decodeClientMessage(encodeClientMessage(message, 1));
fc.assert(fc.property(clientMessage(1), (any) => decodeClientMessage(encodeClientMessage(any, 1)).message.type === any.type));
try {
  decodeClientMessage(new Uint8Array(0));
} catch (error) {
  if (error instanceof WireError) console.log(answer[0], version, error.code);
}
await etcdEngine({ endpoints: ["http://127.0.0.1:2379"], memberId: "a" }).stop();
await connect({ members: { a: server.address }, transport: "zeromq" }).catch((error: Error) => console.log(error.message));
const keys = generateKeyPair();
const curve = { keys, serverKey: keys.publicKey };
await connect({ members: { a: server.address }, curve }).catch((error: Error) => console.log(error.message));
`,
  );
  const compilerOptions = { target: "es2022", module: "nodenext", strict: true, types: ["node"], skipLibCheck: false };
  writeFileSync(join(consumer, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["program.ts"] }));
  const compiled = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", consumer], {
    encoding: "utf8",
  });
  expect(compiled.stdout).toBe("");
  const ran = spawnSync(process.execPath, ["program.js"], { cwd: consumer, encoding: "utf8" });
  expect(ran).toMatchObject({
    stdout:
      "true true true\n" +
      "7 1 ERR_WIRE_TRUNCATED\n" +
      'the transport "zeromq" needs the package zeromq, which is not installed: npm install zeromq\n' +
      'CURVE over the transport "zmtp" needs the package sodium-native, which is not installed: npm install sodium-native\n',
    stderr: "",
    status: 0,
  });
});

test("hawser/prometheus needs no other package, and hawser/opentelemetry names the one that it needs", () => {
  const program = `
    import { openTelemetry } from "hawser/opentelemetry";
    import { prometheus } from "hawser/prometheus";
    console.log(prometheus().contentType);
    try { openTelemetry(); } catch ({ code, message }) { console.log(code, message); }`;
  const ran = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: consumer,
    encoding: "utf8",
  });
  expect(ran).toMatchObject({
    stdout:
      "text/plain; version=0.0.4; charset=utf-8\n" +
      "ERR_INVALID_ARGUMENT openTelemetry needs the package @opentelemetry/api, which is not installed: npm install @opentelemetry/api\n",
    stderr: "",
  });
});

test("a server with JWTs names the package that it needs", () => {
  const program = `
    import { startService } from "hawser";
    const stateMachine = { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
    const places = { address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "off" };
    const settings = { ...places, httpJwtSecret: "s".repeat(32), httpJwtIssuer: "a", httpJwtAudience: "b" };
    await startService({ stateMachine, onRequest() {}, settings }).catch(({ message }) => console.log(message));`;
  const ran = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: consumer,
    encoding: "utf8",
  });
  expect(ran.stdout).toBe("settings.httpJwtSecret needs the package jose, which is not installed: npm install jose\n");
});

test.each([
  {
    entryPoint: "hawser/server/lmdb",
    program: `const { lmdbEngine } = await import("hawser/server/lmdb");
      const { startServer } = await import("hawser/server");
      const engine = lmdbEngine({ directory: "data" });
      const stateMachine = { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
      await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine });`,
    name: "lmdb",
    toInstall: "lmdb",
  },
  {
    entryPoint: "hawser/server/etcd",
    program: `await import("hawser/server/etcd");`,
    name: "@grpc/grpc-js",
    toInstall: "@grpc/grpc-js @grpc/proto-loader",
  },
])("$entryPoint names the package that it needs", ({ entryPoint, program, name, toInstall }) => {
  const bare = join(folder, "bare");
  unpackInto(bare);
  const text = `try { ${program} } catch ({ code, message }) { console.log(code, message); }`;
  const ran = spawnSync(process.execPath, ["--input-type=module", "--eval", text], { cwd: bare, encoding: "utf8" });
  expect(ran).toMatchObject({
    stdout: `ERR_INVALID_ARGUMENT ${entryPoint} needs the package ${name}, which is not installed: npm install ${toInstall}\n`,
    stderr: "",
  });
  expect(readdirSync(bare)).toEqual(["node_modules"]);
});

describe("hawser", () => {
  const schema = join(root, "examples/key-value/kv.yaml");

  test("--help lists the commands", () => {
    const { stdout, status } = hawser("--help");
    expect(stdout.match(/(?<=^ {2})[a-z]+(?= {2})/gm)).toEqual([
      "init",
      "dev",
      "generate",
      "watch",
      "check",
      "release",
      "expand",
      "adopt",
      "recover",
      "freeze",
      "diff",
      "lint",
      "fmt",
      "explain",
      "try",
      "decode",
      "encode",
      "keygen",
      "doctor",
      "status",
      "rows",
      "jobs",
      "timers",
      "log",
      "upgrade",
      "leader",
      "clock",
      "backup",
      "restore",
      "compact",
    ]);
    expect(status).toBe(0);
  });

  test("generate writes types and codecs", () => {
    expect(hawser("generate", schema, "--out", join(consumer, "generated"))).toMatchObject({ status: 0, stderr: "" });
    expect(readdirSync(join(consumer, "generated")).sort()).toEqual([
      "codec.ts",
      "json.ts",
      "messages.ts",
      "stream.ts",
    ]);
  });

  test("code from the shipped schemas with functions runs after tsc", () => {
    const [project, names] = [join(consumer, "shipped"), ["bitcoin", "coap", "dns", "ntp"]];
    for (const name of names) {
      const shipped = `node_modules/hawser/schema/protocols/${name}.yaml`;
      expect(hawser("generate", shipped, "--out", join(project, name))).toMatchObject({ status: 0, stderr: "" });
    }
    const program = `${names.map((name) => `import * as ${name} from "./${name}/codec.js";`).join("\n")}
console.log(dns.decodeMessageMessage(Buffer.from("00070100000100000000000001610000010001", "hex")).questions[0].name);
export { ${names.join(", ")} };
`;
    writeFileSync(join(project, "main.ts"), program);
    const compilerOptions = { target: "es2022", module: "nodenext", strict: true, types: ["node"], outDir: "dist" };
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["main.ts"] }));
    const node = (...args: string[]) => spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" });
    expect(node(join(root, "node_modules/typescript/bin/tsc")).stdout).toBe("");
    expect(node("dist/main.js")).toMatchObject({ stdout: "a\n", stderr: "", status: 0 });
  });

  test.each([
    ["check", schema],
    ["lint", schema],
    ["fmt", "--check", schema],
    ["diff", schema, schema],
    ["explain", "--schema", schema, "57 00000001 61"],
    // hawser's own protocol is part of the package.
    ["explain", "7a72616674 01 03 000000000000002a"],
    ["keygen", "server", "--directory", join(consumer, "keys")],
    [
      "generate",
      join(consumer, "node_modules/hawser/schema/messages.yaml"),
      "--out",
      join(consumer, "zraft"),
      "--emit",
      "vectors",
    ],
  ])("%s works", (...args) => expect(hawser(...args)).toMatchObject({ status: 0, stderr: "" }));
});

function hawser(...args: readonly string[]): {
  readonly stdout: string;
  readonly stderr: string;
  status: number | null;
} {
  const bin = join(consumer, "node_modules/hawser/dist/cli/main.js");
  return spawnSync(process.execPath, [bin, ...args], { cwd: consumer, encoding: "utf8" });
}

/** Installs the package like npm, with the dependencies of this checkout. */
function install(): void {
  unpackInto(consumer);
  for (const name of [...Object.keys(dependencies), "@grpc", "fast-check", "@types"]) {
    symlinkSync(join(root, "node_modules", name), join(consumer, "node_modules", name));
  }
  writeFileSync(join(consumer, "package.json"), JSON.stringify({ name: "consumer", type: "module", private: true }));
}

function unpackInto(project: string): void {
  const target = join(project, "node_modules/hawser");
  mkdirSync(target, { recursive: true });
  execFileSync("tar", ["-xzf", tarball, "--strip-components=1", "-C", target]);
}
