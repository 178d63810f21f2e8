/** Runs three members of a service on the example's Raft, and moves the leadership between two commands. */
import { startService } from "hawser/run";
import { freePorts } from "../free-ports.ts";
import { connect } from "../seats/generated/client.ts";
import { api } from "../seats/generated/http.ts";
import { LocalCluster } from "./local-cluster.ts";
import { seats } from "./seats.ts";

const memberIds = ["a", "b", "c"];
const addresses = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
const members = memberIds.map((memberId, position) => `${memberId}=${addresses[position]}`).join();
const settings = { members, httpAddress: "http://127.0.0.1:0", adminAddress: "http://127.0.0.1:0", logLevel: "error" };

const cluster = new LocalCluster(memberIds);
const start = (member: string) =>
  startService({
    stateMachine: seats(),
    api,
    engine: ({ memberId }) => cluster.engine(memberId),
    settings: { ...settings, member },
  });
const services = await Promise.all([start("a"), start("b"), start("c")]);

try {
  await using client = await connect(services[0].address);
  console.log("ann:", (await client.hold({ seat: "A1", user: "ann" })).type);
  const leader = services.find(({ server }) => server.leadership.role === "leader");
  console.log("moved:", await leader?.server.moveLeadership());
  console.log("bob:", (await client.hold({ seat: "A1", user: "bob" })).type);
} finally {
  await Promise.all(services.map((service) => service.stop()));
}
