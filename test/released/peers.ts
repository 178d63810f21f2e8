import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { connect } from "hawser/client";
import type { Server } from "hawser/server";
import { onTestFinished } from "vitest";
import { ChildServer } from "../support/child-server.ts";
import { bytesOf, textOf } from "./programs/ledger.ts";
import type { Service } from "./programs/serving.ts";

/** Starts a server with the package in a folder, and ends it with the test. Rejects if the server does not start. */
export async function startServerIn(
  folder: string,
  service: Service,
): Promise<{ readonly child: ChildServer; readonly address: string }> {
  const child = new ChildServer(pathToFileURL(join(folder, "programs/serve.child.ts")), [JSON.stringify(service)]);
  const address = await child.start();
  onTestFinished(async () => void (await child.end("SIGKILL")));
  return { child, address };
}

export async function notesAt({ address }: Pick<Server, "address">): Promise<readonly string[]> {
  await using client = await connect({ members: { a: address } });
  return textOf(await client.query(bytesOf("all"))).split("\n");
}

const inBothVersions = [
  "the same session: true",
  "server request 1: hello",
  "server request 2: job N wall",
  "notes: 3",
];
/** What `converse` returns with every server, by the version of the protocol. */
export const inVersion1: readonly string[] = ["results: 1,2,3", ...inBothVersions];
export const inVersion2: readonly string[] = [
  "results: 1,2,3",
  "refused: ERR_INVALID_REQUEST, not-applied",
  ...inBothVersions,
];
