/** The program of the watching thread. `npm run codegen` bundles it into a text, because a program's bundler would not copy a file. */
import { parentPort, workerData } from "node:worker_threads";
import { SharedCall } from "../shared-call.ts";
import { SharedQuery } from "../shared-query.ts";
import type { MemberFacts, ThreadData, ThreadRequest } from "../thread-messages.ts";
import { CallWatch } from "./call-watch.ts";
import { MainThread } from "./main-thread.ts";
import { NoteWriter } from "./note-writer.ts";
import { QueryWatch } from "./query-watch.ts";

const TICK_MS = 50;

const data: ThreadData = workerData;
const shared = new SharedCall(data.callMemory);
const sharedQuery = new SharedQuery(() => {}, data.queryMemory);
const main = new MainThread(data.entries);
const members = new Map<number, { facts: MemberFacts; readonly notes: NoteWriter }>();
const queries = new QueryWatch(sharedQuery, (member) => members.get(member)?.notes);
let watch: CallWatch | undefined;

parentPort?.on("message", receive);
setInterval(tick, TICK_MS);

function tick(): void {
  // The time is counted in ticks and not by a clock, so that a pause of the whole process does not count against a
  // call.
  shared.addAwakeTime(TICK_MS);
  queries.tick(TICK_MS);
  const number = shared.running;
  if (number === watch?.number) watch.tick(TICK_MS);
  else watch = number === 0 ? undefined : newWatch(number);
}

function newWatch(number: number): CallWatch | undefined {
  // The call may end during this read. That does no harm, because the watch acts only if the next tick finds the same
  // number.
  const asked = shared.read();
  const call = { ...asked, isInterruptible: asked.isInterruptible && data.entries !== undefined };
  const member = members.get(call.member);
  return member && new CallWatch(number, call, member, { data, shared, main, queries });
}

function receive(request: ThreadRequest): void {
  switch (request.type) {
    case "member":
      setMember(request.member, request.facts);
      return;
    case "templates":
      members.get(request.member)?.notes.setTemplates(request.templates);
      return;
    case "write":
      void Promise.resolve(members.get(request.member)?.notes.write(request.write)).then(() => signal(request.isOver));
      return;
    case "queryBytes":
      sharedQuery.bytes = request.bytes;
      return;
    case "terminate":
      main.terminate();
      signal(request.isPosted);
      return;
  }
}

function setMember(number: number, facts: MemberFacts | undefined): void {
  const known = members.get(number);
  if (facts === undefined) {
    known?.notes.close();
    members.delete(number);
  } else if (known === undefined) members.set(number, { facts, notes: new NoteWriter() });
  else known.facts = facts;
}

function signal(flag: Int32Array): void {
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
}
