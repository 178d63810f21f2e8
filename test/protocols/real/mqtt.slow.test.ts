import { beforeAll, describe, expect, test } from "vitest";
import { freePort } from "../../support/child-server.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { DecodingProxy, endOf } from "./decoding-proxy.ts";
import { lacks, run, startMosquitto } from "./programs.ts";

describe.skipIf(lacks("mosquitto", "mosquitto_pub", "mosquitto_sub"))("Mosquitto and its clients", () => {
  let serverPort = 0;
  beforeAll(async () => {
    serverPort = await freePort();
    const server = await startMosquitto(serverPort);
    return () => server.stop();
  });

  async function proxied(schema: string, version: string) {
    const family = (await shippedCodecs(schema)).named("packet");
    const proxy = new DecodingProxy(serverPort, () => ({ end: () => endOf(family), family: () => family }));
    const common = [
      "-h",
      "127.0.0.1",
      "-p",
      String(await proxy.listenTcp()),
      "-V",
      version,
      "-u",
      "ann",
      "-P",
      "secret",
    ];
    const client = (program: string, args: readonly string[], input?: string) =>
      run(program, [...common, ...args], input);
    return { proxy, client };
  }

  test.each([
    ["mqtt", "mqttv31"],
    ["mqtt", "mqttv311"],
    ["mqtt5", "mqttv5"],
  ])("talk through %s.yaml in %s", async (schema, version) => {
    const { proxy, client } = await proxied(schema, version);
    const topic = `${version}/rooms`;
    const will = ["--will-topic", "gone", "--will-payload", "lost", "--will-qos", "1"];
    const received = client("mosquitto_sub", [
      "-t",
      `${topic}/#`,
      "-U",
      "old",
      "-q",
      "2",
      "-C",
      "4",
      "-k",
      "5",
      ...will,
    ]);
    // The subscriber pings after five seconds of silence.
    await expect.poll(() => [...proxy.errors, ...proxy.types]).toContain("Pingresp");
    const payloads = ["at most once", "at least once", "x".repeat(300_000)];
    for (const [qos, payload] of payloads.entries())
      await client("mosquitto_pub", ["-t", `${topic}/küche`, "-q", String(qos), "-s"], payload);
    await client("mosquitto_pub", ["-t", `${topic}/end`, "-r", "-m", "end"]);
    expect((await received).trim().split("\n").sort()).toEqual([...payloads, "end"].sort());
    expect([proxy.errors, proxy.changed]).toEqual([[], []]);
    const types =
      "Connack Connect Disconnect Pingreq Pingresp Puback Pubcomp Publish Pubrec Pubrel Suback Subscribe Unsuback Unsubscribe";
    expect([...proxy.types].sort().join(" ")).toBe(types);
  });

  test("the properties of MQTT 5 arrive", async () => {
    const { proxy, client } = await proxied("mqtt5", "mqttv5");
    const properties = (packet: string, ...all: readonly string[]) =>
      all.flatMap((one) => ["-D", packet, ...one.split(" ")]);
    const received = client("mosquitto_sub", [
      ...["-t", "ask", "-C", "1", "-F", "%C|%R|%D|%F|%P|%S|%p", "--will-topic", "gone"],
      ...properties(
        "connect",
        "session-expiry-interval 5",
        "receive-maximum 9",
        "maximum-packet-size 9999",
        "user-property a b",
      ),
      ...properties("will", "will-delay-interval 3", "content-type text"),
      ...properties("subscribe", "subscription-identifier 20000"),
    ]);
    await expect.poll(() => [...proxy.errors, ...proxy.types]).toContain("Suback");
    await client("mosquitto_pub", ["-t", "nobody", "-q", "1", "-n"]);
    await client("mosquitto_pub", [
      ...["-t", "ask", "-m", "21.5"],
      ...properties(
        "publish",
        "content-type text/plain",
        "response-topic answer",
        "correlation-data 17",
        "topic-alias 1",
      ),
      ...properties("publish", "payload-format-indicator 1", "message-expiry-interval 600", "user-property room 3"),
      ...properties("disconnect", "user-property why done"),
    ]);
    expect(await received).toBe("text/plain|answer|17|1|room:3|20000|21.5\n");
    expect([proxy.errors, proxy.changed]).toEqual([[], []]);
    expect(proxy.messages).toContainEqual(
      expect.objectContaining({ type: "Puback", reasonCode: "NoMatchingSubscribers" }),
    );
  });
});
