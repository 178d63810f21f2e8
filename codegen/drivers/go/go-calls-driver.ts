import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CallsDriver } from "../calls-driver.ts";
import { copySources } from "../copy-sources.ts";
import { glueText } from "./go-calls-glue.ts";

export const goCallsDriver: CallsDriver = {
  write(folder, calls) {
    const { hasZeromq } = calls;
    const sources = ["steer_calls.go", "steer_client.go", "steer_server.go", ...(hasZeromq ? ["steer_zeromq.go"] : [])];
    copySources("go", sources, folder);
    writeFileSync(join(folder, "steer_glue.go"), glueText(calls));
    writeFileSync(join(folder, "go.mod"), `module check\n\ngo 1.27\n${hasZeromq ? `\nrequire ${zeromqModule}\n` : ""}`);
    // With -mod=mod, the build fetches the library and writes go.sum.
    return [
      ["go", "build", "-mod=mod", "-buildvcs=false", "-trimpath", "-gcflags=-dwarf=false", "-o", "steer.exe", "."],
    ];
  },

  command: (folder) => [join(folder, "steer.exe")],
};

/** The library of the output `zeromq`, as `go.mod` requires it. */
export const zeromqModule = "github.com/pebbe/zmq4 v1.4.0";
