import { type Command, parseOptions, usageError } from "../command.ts";
import { inputFile } from "../input-file.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import { parseTrafficOptions, trafficOptions, trafficOptionsHelp } from "./traffic-options.ts";

export const decodeCommand: Command = {
  name: "decode",
  summary: "print the messages of a capture or a stream as JSON lines",
  usage: `Prints one line of JSON for each message of a pcap, a pcapng or a raw stream, which may be gzipped. It reassembles
TCP segments and IP fragments. Standard error says what was skipped and why.

Usage:
  hawser decode INPUT|- --schema FILE [--family NAME] [--port N]

Options:
  --schema FILE        the schema of the protocol
  --text               print bytes that are text as text, and others as {"$bytes":"00ff"}
${trafficOptionsHelp}

Without a family, servers send the family named server, response, reply or backend, and clients the others. The client
is the side that sends the SYN, or else the side without --port, or else the side with the higher port. A raw stream
stays with the side that its frames indicate. Standard error says if a family was guessed. If the schema gives a family
openings, they are read before its first frame.

A line has the keys time, packet, transport, from and to if the input is a capture; offset in a stream; family; version
if frames have one; and message. hawser encode turns such lines into frames again.

It reads Ethernet with VLAN tags, PPPoE or MPLS, Linux cooked, loopback and raw IP, in IP versions 4 and 6. It does not
read TLS, Wi-Fi, or tunnels other than IP-in-IP, and checks no checksums of IP, TCP or UDP. A capture filter such as
"port 53" keeps only the first fragment of a datagram. A damaged file is read up to the damage.

It waits for a missing segment until the receiver acknowledges it, or for 32 MiB. Above 32,768 open connections or
256 MiB of unfinished frames it drops the quietest connections, and reports their unfinished frames.

Exits with 1 if bytes were skipped or missing, or if the input has bytes but no message. Ctrl+C ends a pipe like the
end of a file.

Examples:
  hawser decode --schema mqtt.yaml --port 1883 broker.pcapng
  hawser decode --schema modbus-tcp.yaml --client request --server response --port 502 plant.pcap.gz
  tcpdump -U -w - port 53 | hawser decode --schema dns.yaml - | jq .message.questions`,

  async run(args, output) {
    const { values, positionals } = parseOptions("decode", args, {
      schema: { type: "string" },
      text: { type: "boolean" },
      ...trafficOptions,
    });
    const [path, ...more] = positionals;
    if (values.schema === undefined || path === undefined || more.length > 0)
      throw usageError("decode", "decode needs --schema FILE and one input, or - for standard input");
    const options = { ...parseTrafficOptions(values), isText: values.text === true };
    const document = await loadSchemaFile(values.schema, output);
    if (document === undefined) return 1;
    const { FamilyCodecs } = await import("./family-codecs.ts");
    const { printMessages } = await import("./decode-lines.ts");
    const codecs = await FamilyCodecs.load(document, values.schema);
    const file = inputFile(path, { endsAtInterrupt: true });
    return printMessages(file, codecs, options, output).finally(file.close);
  },
};
