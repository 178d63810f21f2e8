import { expect, test } from "vitest";
import { lacks } from "../../../verify/conformance/codecs/language.ts";
import { newDirectory } from "../../support/directories.ts";
import { GoModule } from "./go-module.ts";

// The gate has no libzmq, so only schemas.slow.test.ts vets the files for ZeroMQ.
test.skipIf(lacks("go", "version"))("Go's calls, their adapter and their tests pass gofmt and go vet", async () => {
  const module = new GoModule(newDirectory(), false);
  module.addPackageWithAdapter("test/calls/go/awkward.yaml");
  module.addTests();
  // These are the settings with which the codecs are vetted, so both share the compiled standard library.
  expect(await module.complaints(["test/calls/go", "bench/calls/go"], { GOOS: "linux", GOARCH: "386" })).toEqual([]);
});
