import { createSocket } from "node:dgram";
import { once } from "node:events";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { lengthPrefix } from "../../../runtime/wire/index.ts";
import { freePort } from "../../support/child-server.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { DecodingProxy } from "./decoding-proxy.ts";
import { lacks, run, startServer } from "./programs.ts";

const records = [
  "--host-record=www.example.test,192.0.2.1,2001:db8::1",
  "--cname=shop.example.test,www.example.test",
  "--mx-host=example.test,www.example.test,10",
  "--srv-host=_sip._udp.example.test,www.example.test,5060,1,2",
  `--txt-record=example.test,${"x".repeat(250)},second`,
  "--caa-record=example.test,0,issue,ca.example.test",
  "--naptr-record=example.test,100,10,S,SIP+D2U,,_sip._udp.example.test",
  // An MB record whose name is a pointer to the question.
  "--dns-rr=box.example.test,7,c00c",
  ...["a", "b", "c"].map((letter) => `--txt-record=long.example.test,${letter.repeat(250)}`),
  // A PTR record with the name Büro.local in UTF-8.
  "--dns-rr=office.example.test,12,0542c3bc726f056c6f63616c00",
];
const questions = [
  ...["A", "AAAA"].flatMap((type) => [`www.example.test ${type}`, `shop.example.test ${type}`]),
  ...["MX", "TXT", "CAA", "NAPTR"].map((type) => `example.test ${type}`),
  "_sip._udp.example.test SRV",
  "box.example.test MB",
  "-x 192.0.2.1",
  "none.example.test A",
  "www.example.test A +zflag +dnssec +nsid +subnet=192.0.2.0/24",
  "WwW.example.test A +noedns",
].flatMap((question) => question.split(" "));

describe.skipIf(lacks("dnsmasq", "dig", "nsupdate"))("dnsmasq, dig and nsupdate", () => {
  let serverPort = 0;
  beforeAll(async () => {
    serverPort = await freePort();
    const alone = ["--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/example.test/"];
    const listen = [`--port=${serverPort}`, "--listen-address=127.0.0.1", "--bind-interfaces"];
    const server = await startServer("dnsmasq", [...alone, ...listen, ...records], /started/);
    return () => server.stop();
  });

  async function proxied(transport: string) {
    const codecs = await shippedCodecs("dns");
    const end = lengthPrefix(2);
    const proxy = new DecodingProxy(serverPort, () => ({
      end: () => end,
      family: (_, frame) => codecs.named((((frame[2] ?? 0) >> 3) & 15) === 5 ? "update" : "message"),
    }));
    return { proxy, port: await (transport === "TCP" ? proxy.listenTcp() : proxy.listenUdp()) };
  }

  test.each(["UDP", "TCP"])("dig gets the same answers through the proxy as without, over %s", async (transport) => {
    const { proxy, port } = await proxied(transport);
    const options = ["-r", "+nocmd", "+nostats", "+nocookie", "+qid=7", transport === "TCP" ? "+tcp" : "+notcp"];
    const dig = (to: number) => run("dig", ["@127.0.0.1", "-p", String(to), ...options, ...questions]);
    const direct = await dig(serverPort);
    expect(direct).toMatch(/SRV\s+1 2 5060 www\.example\.test\./);
    expect(direct).toMatch(/MB\s+box\.example\.test\./);
    expect(await dig(port)).toBe(direct);
    expect([proxy.errors, proxy.messages.length]).toEqual([[], 28]);
  });

  test("a name in UTF-8 is read as its text, and reaches dig with the same bytes", async () => {
    const { proxy, port } = await proxied("UDP");
    const answer = await run("dig", ["@127.0.0.1", "-p", String(port), "-r", "+short", "office.example.test", "PTR"]);
    expect(answer).toBe("B\\195\\188ro.local.\n");
    expect(proxy.messages[1]).toMatchObject({ answers: [{ data: "Büro.local" }] });
  });

  test("an answer that did not fit shows its header, wherever it is cut", async () => {
    const codecs = await shippedCodecs("dns");
    const socket = createSocket("udp4");
    onTestFinished(() => void socket.close());
    const query = "\0\x07\0\0\0\x01\0\0\0\0\0\0\x04long\x07example\x04test\0\0\x10\0\x01";
    socket.send(Buffer.from(query, "latin1"), serverPort, "127.0.0.1");
    const [answer] = (await once(socket, "message")) as [Buffer];
    expect(() => codecs.named("message").decode(answer.subarray(0, -1))).toThrow(
      expect.objectContaining({ code: "ERR_WIRE_TRUNCATED" }),
    );
    for (let end = 12; end <= answer.length; end++)
      expect(codecs.named("truncated").decode(answer.subarray(0, end)).message).toMatchObject({ id: 7 });
    expect(() => codecs.named("truncated").decode(Buffer.from(query, "latin1"))).toThrow("Truncated.qr");
  });

  test.each(["UDP", "TCP"])("nsupdate gets its answer over %s", async (transport) => {
    const { proxy, port } = await proxied(transport);
    const script = `server 127.0.0.1 ${port}
zone example.test
prereq yxrrset example.test MX
prereq nxrrset example.test SOA
update delete www.example.test A
update delete www.example.test AAAA 2001:db8::1
update add www.example.test 60 A 192.0.2.9
send
`;
    // dnsmasq changes no zones.
    expect(await run("nsupdate", transport === "TCP" ? ["-v"] : [], script)).toMatch(
      /^update failed: (NOTIMP|REFUSED)\n$/,
    );
    expect(proxy.errors).toEqual([]);
    const withoutData = expect.not.objectContaining({ data: expect.anything() });
    expect(proxy.messages[0]).toMatchObject({
      prerequisites: [withoutData, withoutData],
      updates: [withoutData, { data: "2001:db8::1" }, { data: "192.0.2.9" }],
    });
  });
});
