/**
 * The parts of the repository that checks name as their inputs. Areas are declared and not derived from imports, because
 * nearly every test imports nearly all of the runtime, and imports miss child processes. If the nightly run fails where
 * `changed` has passed, an input is missing here.
 */

/** Files and folders. `!` before a folder leaves it out, unless another entry names it. */
export type Paths = readonly string[];

/** A check with `"everything"` runs after any change, but does not count as naming a file. */
export type Inputs = Paths | "everything";

/** Inputs of every check. So is each file that no check names. */
export const sharedInputs: Paths = [
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  "vitest.config.ts",
  ...within(
    "test/support",
    "node-flags.ts typescript-hooks.mjs untracked-imports.mjs seed.ts seeded-properties.ts effort.ts",
  ),
];

const commandLine = within(
  "cli",
  "main.ts all-commands.ts command.ts discreet-command.ts describe.ts input-file.ts process-output.ts progress.ts",
);
const otherOutputs = [...within("codegen/emit", "c dissector go java kaitai manual python rust"), "codegen/drivers"];
/** The generator as far as TypeScript needs it. */
export const generator: Paths = [
  "codegen",
  ...without(otherOutputs),
  "schema",
  "runtime/wire",
  ...within("cli", "generate schema short-form"),
  ...commandLine,
];
const toolkit: Paths = [...generator, ...otherOutputs, ...within("cli", "frames conform project")];
export const conformance: Paths = [...toolkit, "verify/conformance", "test/codegen", "test/protocols"];

export const etcd: Paths = ["runtime/storage/engine/etcd", "examples/cluster"];
const backups = ["runtime/operations/archive", "runtime/operations/backup", "cli/backup"];
/** What every client and server runs. It depends on the generated text, and not on the generator. */
export const core: Paths = [
  "generated",
  ...within(
    "runtime",
    "index.ts browser.ts limits.ts wire protocol shell security network access transport engine client server",
  ),
  ...without(["runtime/storage/engine/etcd", "runtime/operations/archive"]),
];
export const services: Paths = [
  ...core,
  ...generator,
  "runtime/service/machine",
  "runtime/service/testing",
  "runtime/service/app",
];
const http = [...services, "runtime/service/http", "runtime/run", "runtime/shared/telemetry"];
const admin = [...within("runtime", "admin telemetry run"), ...within("cli", "cluster state store")];
export const servers: Paths = [...http, ...admin, ...etcd, ...backups];
const projects = [...http, "runtime/client/react", "templates", ...within("cli", "init dev project")];
const product = [
  "cli",
  "codegen",
  "generated",
  "runtime",
  "schema",
  "templates",
  "examples",
  "tsconfig.build.json",
  "tsconfig.declarations.json",
];

/**
 * The inputs of test files, by the beginning of their paths. The longest match counts, and a test without one has
 * everything as its input. Each test also depends on its folder, and on the files that it and its helpers mention.
 */
export const testInputs: Readonly<Record<string, Inputs>> = {
  "test/admin/": servers,
  "test/app/": http,
  "test/archive/": servers,
  "test/bench": [...product, "bench"],
  "test/browser/": [...projects, "examples/tickets", "docs/services"],
  "test/build-recipes": [...toolkit, "examples/builds"],
  "test/calls/": [...core, ...generator, "runtime/calls", "examples/postgresql"],
  "verify/calls/": [...core, ...generator, "runtime/calls"],
  "test/calls/go/": [...conformance, "examples", "templates", "verify/calls", "bench/calls"],
  "test/calls/java/": [...generator, "codegen/emit/java", "codegen/drivers", "examples/device", "verify/calls"],
  "test/calls/generated-code": [...core, ...toolkit, "runtime/calls", "templates"],
  "test/calls/languages/": [...toolkit, "runtime/calls", "examples/device"],
  "test/calls/python/": [...conformance, "examples", "bench/calls"],
  "test/capture/": [...generator, "generated", "cli/capture", "cli/frames"],
  "test/cluster-example": [...servers, "examples"],
  "test/codegen/": [...toolkit, "cli", "generated", "runtime/security/keys", "examples", "templates"],
  "test/codegen/init": [...toolkit, ...projects, ...admin],
  "test/codegen/payload-codecs": services,
  "test/conform/": [...toolkit, "examples/python-client"],
  "test/dev/": [...projects, ...admin],
  "test/device-example": [...toolkit, "runtime/calls", "examples/device"],
  "test/disk/": servers,
  "test/dissector/": [...toolkit, "generated", "runtime/transport"],
  "test/dissector/traffic": [...toolkit, ...core],
  "test/doctor/": [...core, ...commandLine, "cli/doctor"],
  "test/engine/": [...services, ...etcd, ...admin],
  "test/engine/own-": [...servers, "examples/own-engine"],
  "test/evolution/": [...toolkit, "examples", "templates"],
  "test/examples": [...http, "examples"],
  "test/export-example": [...http, "examples/export"],
  "test/go-client": [...http, "codegen/emit/go", "examples/go-client", "examples/key-value"],
  "test/handlers/": servers,
  "test/http/": [...http, ...etcd, "runtime/operations/admin"],
  "test/java-client": [...http, "codegen/emit/java", "examples/java-client", "examples/key-value"],
  "test/java/": [...generator, "codegen/emit/java"],
  "test/java/lint": "everything",
  "test/jobs/": http,
  "test/key-value-command-line": [...http, "examples/key-value"],
  "test/limits-page": ["runtime", "docs/reference"],
  "test/log/": [...services, ...etcd, "cli/store"],
  "test/operations/": [...product, "docs/operating"],
  "test/package/": product,
  "test/package/init-react": [...projects, "docs/services/nextjs.md"],
  "test/package/install": [
    "scripts",
    "cli/init",
    "templates",
    "tsconfig.build.json",
    "tsconfig.declarations.json",
    ".npmrc",
    ".gitignore",
  ],
  "test/package/links": "everything",
  "test/peers/": [...core, ...etcd],
  "test/postgresql-example": ["runtime/wire", "examples/postgresql"],
  "test/property/": http,
  "test/protocol-change/": [...core, ...toolkit],
  "test/protocol-change/all-checks": ["scripts", "schema/messages.yaml", "schema/log.yaml"],
  "test/protocols/": [...toolkit, "cli/capture"],
  "test/python-client": [...http, "codegen/emit/python", "examples/python-client"],
  "test/readme": [...projects, ...toolkit, "README.md", "examples"],
  "test/released/": [...product, "api"],
  "test/released/recovery-bugs": ["verify/recovery"],
  "test/released/release-bugs": [...servers, "verify/releases"],
  "test/runtimes/": [...http, "test/service"],
  "test/rust-guide": [...generator, "codegen/emit/rust"],
  "test/service/": [...services, ...etcd, "runtime/shared/telemetry"],
  "test/session-clients": [...servers, ...toolkit, "examples", "test/example-clients"],
  "test/short-form/": [...http, ...admin],
  "test/system-tables/": [...services, ...admin],
  "test/tables/": [...services, ...etcd, "runtime/run"],
  "test/telemetry/": [...servers, "docs"],
  "test/testing/": services,
  "test/transcript/": services,
  "test/transport/": core,
  "test/tutorials/": [...projects, ...toolkit, "runtime/calls", "docs/services"],
  "test/unit/": ["runtime", "generated"],
  "test/zeromq-examples": [
    ...servers,
    ...toolkit,
    "runtime/calls",
    ...within("examples", "zeromq java-client key-value"),
  ],
  "verify/conformance/": [...conformance, "docs/protocols"],
  "verify/conformance/codecs/shared-answers": [...conformance, ...http],
  "verify/conformance/http-": [...conformance, ...http, ...etcd, "templates"],
  "verify/conformance/openapi-clients/": [...http, "templates", "docs/services"],
  "verify/coverage/": [],
  "verify/etcd-simulation/": [...core, ...etcd],
  "verify/fuzz/": product,
  "verify/nemesis/": servers,
  "verify/releases/": servers,
  "verify/shared/": [],
  "verify/simulator/": services,
};

function within(folder: string, names: string): Paths {
  return names.split(" ").map((name) => `${folder}/${name}`);
}

function without(folders: Paths): Paths {
  return folders.map((folder) => `!${folder}`);
}
