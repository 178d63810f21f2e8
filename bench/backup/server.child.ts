/** Runs the bank with or without a continuous backup: `server.child.ts DIRECTORY plain|shipping`. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { bankOnTables } from "../stores/hawser/machines.ts";
import { answerQuestions } from "../transport/question.ts";

const [, , directory = "", mode] = process.argv;
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory: join(directory, "data") }),
  stateMachine: bankOnTables(),
  continuousBackup: mode === "shipping" ? { to: join(directory, "archive"), key: randomUUID() } : undefined,
  onReport(report) {
    if (report.type !== "backupFailed") return;
    console.error(report.problem);
    process.exit(1);
  },
});
answerQuestions({ port: Number(new URL(server.address).port) }, async () => {
  do await sleep(250);
  while (mode === "shipping" && server.status().continuousBackup?.ageMs !== 0);
  const { user, system } = process.cpuUsage();
  return user + system;
});
