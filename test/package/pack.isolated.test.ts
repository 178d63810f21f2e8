import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

/** Tests the npm package: packs it, runs the usual checkers, installs it and uses it. */
const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "hawser-package-"));
const consumer = join(folder, "consumer");
const {
  exports: exported,
  dependencies,
  peerDependencies,
}: Manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly peerDependencies: Readonly<Record<string, string>>;
}
interface Packed {
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

let tarball = "";
let files: readonly string[] = [];

beforeAll(() => {
  const output = execFileSync("npm", ["pack", "--json", "--silent", "--pack-destination", folder], {
    cwd: root,
    encoding: "utf8",
  });
  const [packed]: readonly Packed[] = JSON.parse(output.slice(output.indexOf("[")));
  if (packed === undefined) throw new Error("nothing was packed");
  tarball = join(folder, packed.filename);
  files = packed.files.map(({ path }) => path);
  // The size follows the manual and the features, so it has no limit. The full run before a release shows it.
  console.log(`the package has ${files.length} files, and ${(packed.unpackedSize / 1e6).toFixed(1)} MB unpacked`);
  install();
});

afterAll(() => rmSync(folder, { recursive: true }));

test("holds what its users need, and nothing else", () => {
  const meant =
    /^(bench|decisions|dist|docs|examples|generated|runtime|schema|templates)\/|^([A-Z]+\.md|LICENSE|package\.json)$/;
  expect(files.filter((file) => !meant.test(file))).toEqual([]);
  expect(files).toContain("dist/cli/main.js");
  expect(files).toContain("dist/chunks/page.js");
  // The package contains only compiled code. Source maps would refer to missing sources.
  expect(files.filter((file) => /^(codegen|runtime|generated)\/.*\.ts$|\.map$/.test(file))).toEqual([]);
  // The package contains figures and examples for readers, but no private formats.
  expect(files.filter((file) => /^bench\/(?!(?:README|TABLES)\.md$|charts\/.*\.svg$)/.test(file))).toEqual([]);
  expect(files.filter((file) => /^generated\/(?!protocol\/)/.test(file))).toEqual([]);
});

test("has only files of version control, and what the build makes", () => {
  const listed = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], { cwd: root });
  const known = new Set(listed.toString().split("\n"));
  expect(files.filter((file) => !known.has(file) && !file.startsWith("dist/"))).toEqual([
    "generated/protocol/zraft.lua",
  ]);
});

test("has the same files whatever lies in the clone", () => {
  const copy = join(folder, "littered");
  cpSync(join(consumer, "node_modules/hawser"), copy, { recursive: true });
  const { scripts: _, ...manifest } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  writeFileSync(join(copy, "package.json"), JSON.stringify(manifest));
  const outputs = ["generated", "dist", "node_modules", "venv", "__pycache__", "data", "shop-data", ".hawser"];
  const litter = ["docs", "examples/seats", "schema", "templates/python", "templates/react/src"].flatMap((place) =>
    [...outputs.map((name) => `${name}/deep/left.md`), "left.tgz", "left.backup"].map((name) => `${place}/${name}`),
  );
  for (const file of [...litter, "NOTES.md", "generated/protocol/left.html", "bench/.results/left.md"]) {
    mkdirSync(dirname(join(copy, file)), { recursive: true });
    writeFileSync(join(copy, file), "");
  }
  const listed = execFileSync("npm", ["pack", "--dry-run", "--json", "--silent"], { cwd: copy, encoding: "utf8" });
  const [packed]: readonly Packed[] = JSON.parse(listed);
  expect(packed?.files.map(({ path }) => path)).toEqual(files);
});

describe("the chunks of the build", () => {
  const entryPoints = Object.keys(exported).flatMap((name) =>
    typeof exported[name] === "string" ? [] : `hawser${name.slice(1)}`,
  );
  const run = (cwd: string, program: string, flags: readonly string[] = []) =>
    execFileSync(process.execPath, [...flags, "--input-type=module", "--eval", program], { cwd, encoding: "utf8" });
  /** Prints the URLs of all scripts that the process has loaded, when it exits. */
  // It writes once, because many short writes fill the pipe of a slow reader, and the exit drops the rest.
  const LIST_SCRIPTS = `import { Session } from "node:inspector";
    process.on("exit", () => {
      const session = new Session();
      session.connect();
      const urls = [];
      session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url)).post("Debugger.enable");
      console.log(urls.join(String.fromCharCode(10)));
    });`;
  const ownScripts = (output: string) => output.split("\n").filter((url) => url.includes("/hawser/dist/"));
  function scriptsOfCommand(...args: readonly string[]): string {
    const bin = join(consumer, "node_modules/hawser/dist/cli/main.js");
    const flags = ["--import", `data:text/javascript,${LIST_SCRIPTS}`];
    return execFileSync(process.execPath, [...flags, bin, ...args], { cwd: root, encoding: "utf8" });
  }

  test("export what the sources export, under the same names, and each class once", () => {
    const program = `const first = new Map();
      for (const entryPoint of ${JSON.stringify(entryPoints)}) {
        for (const [name, value] of Object.entries(await import(entryPoint))) {
          if (!first.has(value)) first.set(value, entryPoint + " " + name);
          // In a chunk for pages, a function that shares its name with another one has a number.
          const own = typeof value === "function" && (/^[a-z]/.test(name) ? value.name.replace(/[$]\\w+$/, "") : value.name);
          console.log(entryPoint, name, own, first.get(value));
        }
      }`;
    expect(run(root, program).split("\n")).toEqual(run(root, program, sourceFlags).split("\n"));
  });

  test("have each module once, and all that they import from each other", () => {
    const scripts = files.filter((file) => /^dist\/.*\.js$/.test(file));
    const texts = scripts.map((file) => readFileSync(join(root, file), "utf8"));
    const joined = texts.flatMap((text) => [...new Set(text.match(/(?<=^\/\/ )dist\/.*\.js$/gm))]);
    expect(joined.length).toBeGreaterThan(500);
    expect(new Set(joined).size).toBe(joined.length);
    const moved = joined.filter((file) => !texts[scripts.indexOf(file)]?.includes(`// ${file}\n`));
    const rests = moved.flatMap((file) => texts[scripts.indexOf(file)] ?? []);
    expect(rests.filter((text) => !/^(import \{[^}]*\} from "[^"]+";\n)+\nexport \{[^}]*\};$/.test(text))).toEqual([]);
    const contents = scripts.map((file) => `import("./${file}");`).join("\n");
    const options = { bundle: true, format: "esm", platform: "node", packages: "external", write: false } as const;
    expect(buildSync({ ...options, stdin: { contents, resolveDir: root }, logLevel: "silent" }).errors).toEqual([]);
  });

  test("give stack traces with real names, and lines that can be read", () => {
    const program = `import { createServer } from "hawser/server";
      try { createServer({ memberId: 7 }); } catch ({ stack }) { console.log(stack); }`;
    const [, file = "", line] = /at createServer \(file:\/\/(.*):(\d+):\d+\)/.exec(run(consumer, program)) ?? [];
    expect(file).toMatch(/runtime-server(-\d)?\.js$/);
    const lines = readFileSync(file, "utf8").split("\n").slice(0, Number(line));
    expect(lines.at(-1)?.length).toBeLessThan(200);
    expect(lines.findLast((each) => each.startsWith("// dist/"))).toBe("// dist/runtime/server/server.js");
  });

  test("are never logged as the place of a program's bug", () => {
    const program = `import { connect } from "hawser/client";
      import { startService } from "hawser/run";
      const stateMachine = { apply: async (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
      const logger = { debug() {}, info() {}, warn() {}, error: (fields) => console.log(JSON.stringify(fields.error)) };
      const started = await startService({ stateMachine, logger, settings: { data: "async-data", address: "tcp://127.0.0.1:0", adminAddress: "http://127.0.0.1:0" } });
      const client = await connect({ members: { a: started.server.address } });
      await client.submit(new Uint8Array(1)).catch(() => {});
      await client.close();
      await started.stop();`;
    const logged = run(consumer, program);
    expect(logged).toContain("must not be async");
    expect(logged).not.toContain("chunks");
  });

  test("let a server start from few files", () => {
    const program = `${LIST_SCRIPTS}
      import "hawser/client";
      import "hawser/service";
      import { startService } from "hawser/run";
      const stateMachine = { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
      const places = { address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "http://127.0.0.1:0" };
      await (await startService({ stateMachine, webSocket: true, settings: places })).stop();`;
    const { length } = ownScripts(run(consumer, program));
    expect(length).toBeGreaterThan(0);
    expect(length).toBeLessThanOrEqual(70);
  });

  test("let hawser check run from few files, with compiled validators and without Ajv's compiler", () => {
    const output = scriptsOfCommand("check", "examples/tickets/tickets.yaml");
    expect(ownScripts(output).length).toBeLessThanOrEqual(40);
    expect(output).toContain("/node_modules/yaml/");
    expect(output).toContain("/dist/codegen/generated/short-form.cjs");
    expect(output).not.toMatch(/\/node_modules\/ajv\/(?!dist\/runtime\/)/);
  });

  test.each(entryPoints)("give %s no package that its sources do not import", (entryPoint) => {
    const [built, sources] = [[], ["hawser-source"]].map((conditions) => {
      const options = { bundle: true, format: "esm", platform: "node", write: false, metafile: true } as const;
      const stdin = { contents: `export * from "${entryPoint}";`, resolveDir: root };
      const external = Object.keys({ ...dependencies, ...peerDependencies });
      const { inputs } = buildSync({ ...options, stdin, conditions, external }).metafile;
      const paths = Object.values(inputs).flatMap(({ imports }) => imports.map(({ path }) => path));
      return external.filter((name) => paths.includes(name));
    });
    expect(built).toEqual(sources);
  });

  test("give a command no package that it does not need", () => {
    expect(scriptsOfCommand("--version")).not.toContain("/node_modules/yaml/");
    expect(scriptsOfCommand("lint", "examples/key-value/kv.yaml")).not.toContain("/node_modules/esbuild/");
  });

  test("let a bundler make a server without the optional packages", () => {
    const stdin = { contents: 'export { runService } from "hawser";', resolveDir: consumer };
    const alias = Object.fromEntries(Object.keys(peerDependencies).map((name) => [name, "not-installed"]));
    const options = { bundle: true, platform: "node", logLevel: "silent", write: false } as const;
    expect(buildSync({ ...options, stdin, alias }).errors).toEqual([]);
  });

  test("let a bundler drop what a page does not use", () => {
    function page(names: string, entryPoint: string): string {
      const stdin = { contents: `export ${names} from "${entryPoint}";`, resolveDir: consumer };
      const options = { bundle: true, minify: true, format: "esm", target: "es2022", write: false } as const;
      return buildSync({ ...options, stdin, external: ["react"] }).outputFiles[0]?.text ?? "";
    }
    for (const entryPoint of ["hawser", "hawser/client"]) page("{ connect }", entryPoint);
    expect(page("{ WireError }", "hawser/wire")).not.toContain("ERR_WIRE_");
    // A module of Node would fail these builds.
    for (const name of ["react", "protocol", "transport/websocket"]) page("*", `hawser/${name}`);
  });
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
  const check = ["--yes", "@arethetypeswrong/cli@0.18.6", tarball, "--profile", "esm-only"];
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
import type { KeyPair } from "hawser/keys";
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
await fc.assert(fc.property(clientMessage(1), (any) => decodeClientMessage(encodeClientMessage(any, 1)).message.type === any.type));
try {
  decodeClientMessage(new Uint8Array(0));
} catch (error) {
  if (error instanceof WireError) console.log(answer[0], version, error.code);
}
await etcdEngine({ endpoints: ["http://127.0.0.1:2379"], memberId: "a" }).stop();
await connect({ members: { a: server.address }, transport: "zeromq" }).catch((error: Error) => console.log(error.message));
const keys: KeyPair = { publicKey: "rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7", secretKey: "JTKVSB%%)wK0E.X)V>+}o?pNmC{O&4W4b!Ni{Lh6" };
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
  const bare = mkdtempSync(join(folder, "bare-"));
  unpackInto(bare);
  for (const needed of ["sorted-btree", "@exodus"])
    symlinkSync(join(root, "node_modules", needed), join(bare, "node_modules", needed));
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
      "diff",
      "lint",
      "fmt",
      "release",
      "freeze",
      "expand",
      "adopt",
      "recover",
      "explain",
      "try",
      "decode",
      "encode",
      "conform",
      "status",
      "doctor",
      "rows",
      "jobs",
      "timers",
      "skipped",
      "upgrade",
      "leader",
      "clock",
      "keygen",
      "backup",
      "restore",
      "salvage",
      "log",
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
    // The generator finds the runtimes of other languages beside one of its modules.
    ["generate", schema, "--out", join(consumer, "python"), "--emit", "python"],
    // The drivers have source files too.
    ["conform", "--schema", schema, "--language", "python"],
    ["conform", "--schema", schema, "--language", "typescript"],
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
  for (const name of [...Object.keys(dependencies).map(withoutSubfolder), "@grpc", "fast-check", "@types"]) {
    symlinkSync(join(root, "node_modules", name), join(consumer, "node_modules", name));
  }
  writeFileSync(join(consumer, "package.json"), JSON.stringify({ name: "consumer", type: "module", private: true }));
}

/** A package with a scope is linked by the folder of its scope. */
function withoutSubfolder(name: string): string {
  return name.split("/")[0] ?? name;
}

function unpackInto(project: string): void {
  const target = join(project, "node_modules/hawser");
  mkdirSync(target, { recursive: true });
  execFileSync("tar", ["-xzf", tarball, "--strip-components=1", "-C", target]);
}
