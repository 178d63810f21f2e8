import { availableParallelism } from "node:os";
import { defineConfig, type ViteUserConfig } from "vitest/config";

/**
 * `npm test` runs the project `heart`: what most changes can break, on a real disk and real sockets, in two minutes. The
 * project `thorough` has the rest: whatever takes long, or starts programs of others, such as etcd, a browser or compilers.
 */
const thorough = [
  "test/{admin,browser,dissector,operations,package,peers,released,runtimes,telemetry}/**/*.test.ts",
  "test/codegen/{arbitraries,browser,cli,commands,explain,fmt,init,init-service,keygen,manual,many-messages,vectors,watch,zmtp-schemas}.test.ts",
  "test/codegen/manual/*.test.ts",
  "test/doctor/{command,session}.test.ts",
  "test/engine/{cluster-conformance,etcd-*,lmdb-*}.test.ts",
  "test/evolution/random-edits.test.ts",
  "test/property/codec-heap.test.ts",
  "test/service/{client-restart,libzmq-keys,scenarios/*,server-cleanup,server-limits,server-standstill,websocket}.test.ts",
  "test/transport/**/*.test.ts",
  "test/{charts,cluster-example,examples,go-client,key-value-command-line,postgresql-example,python-client,readme}.test.ts",
  "verify/**/*.test.ts",
];
/** Tests of the heart that count executed code or measure memory, and so need a process of their own. */
const measuring = [
  "test/codegen/growth.test.ts",
  "test/property/zmtp-{framing,outbox}.test.ts",
  "test/unit/protocol/{client-burst,client-memory,work-queue}.test.ts",
];
const all = "{test,verify}/**/*.test.ts";

const config: ViteUserConfig = defineConfig({
  resolve: { conditions: ["hawser-source", "node"] },
  ssr: { resolve: { conditions: ["hawser-source", "node"] } },
  test: {
    // These times only end a test that hangs. They are long, so that a busy machine fails no test.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 120_000 } },
    setupFiles: ["test/support/seeded-properties.ts"],
    // Tests often wait for a timer or a program, so one worker more than processors keeps them all busy.
    maxWorkers: availableParallelism() + 1,
    projects: [
      // The files share their processes, because loading the same modules for each would take a third of the time.
      { extends: true, test: { name: "heart", include: [all], exclude: [...thorough, ...measuring], isolate: false } },
      { extends: true, test: { name: "heart-measuring", include: measuring } },
      { extends: true, test: { name: "thorough", include: thorough } },
    ],
  },
});

export default config;
