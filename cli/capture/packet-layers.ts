import * as headers from "../../generated/packet-headers/codec.ts";
import type { Tcp } from "../../generated/packet-headers/messages.ts";
import { WireError } from "../../runtime/wire/index.ts";
import type { CapturedPacket } from "./capture-file.ts";
import type { Omissions, PacketRef, Route } from "./findings.ts";
import { IpFragments, unitBytes } from "./ip-fragments.ts";
import type { CaptureLimits } from "./limits.ts";

/** A datagram of UDP, or a segment of TCP. */
export interface Segment {
  readonly packetRef: PacketRef;
  readonly route: Route;
  readonly fromPort: number;
  readonly toPort: number;
  readonly payload: Uint8Array;
  /** The bytes at the end of the payload that the capture has cut off. */
  readonly missing: number;
  readonly tcp: Tcp | undefined;
}

/** Strips the headers from captured packets, down to TCP or UDP. */
export class PacketLayers {
  readonly #isSelected: (fromPort: number, toPort: number) => boolean;
  readonly #omissions: Omissions;
  readonly #limits: CaptureLimits;
  readonly #fragments: IpFragments;

  constructor(isSelected: (fromPort: number, toPort: number) => boolean, omissions: Omissions, limits: CaptureLimits) {
    this.#isSelected = isSelected;
    this.#omissions = omissions;
    this.#limits = limits;
    this.#fragments = new IpFragments(limits);
  }

  /** Returns `undefined` for a packet with something else, and for a fragment that does not complete its packet. */
  open({ packetRef, linkType, data, originalLength }: CapturedPacket): Segment | undefined {
    const packet: Opened = {
      packetRef,
      source: "",
      destination: "",
      missing: Math.max(0, originalLength - data.length),
    };
    try {
      let next: Layer | Segment | undefined = { kind: linkLayers[linkType] ?? `link type ${linkType}`, bytes: data };
      for (let count = 0; next !== undefined && "kind" in next; count++) {
        if (count === this.#limits.layersMax) return this.#ignore(`more than ${count} headers`);
        next = this.#openLink(next, packet);
      }
      return next;
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return this.#ignore(packet.missing > 0 ? "headers that the capture has cut off" : "damaged headers");
    }
  }

  end(): void {
    this.#fragments.end();
  }

  #openLink(layer: Layer, packet: Opened): Layer | Segment | undefined {
    const { bytes } = layer;
    switch (layer.kind) {
      case "ethernet":
        return behindEtherType(headers.decodeEthernetMessage(bytes));
      case "vlan":
        return behindEtherType(headers.decodeVlanMessage(bytes));
      case "cooked":
        return behindEtherType(headers.decodeCookedMessage(bytes));
      case "newCooked":
        return behindEtherType(headers.decodeNewCookedMessage(bytes));
      case "loopback":
        return { kind: "ip", bytes: headers.decodeLoopbackMessage(bytes).payload };
      case "mpls": {
        const { isLast, payload } = headers.decodeMplsMessage(bytes);
        return { kind: isLast ? "ip" : "mpls", bytes: payload };
      }
      case "pppoe": {
        const { protocol, payload } = headers.decodePppoeMessage(bytes);
        return { kind: protocol === 0x21 || protocol === 0x57 ? "ip" : "PPP without IP", bytes: payload };
      }
      case "ip":
        return (bytes[0] ?? 0) >> 4 === 6 ? openIpv6(bytes, packet) : this.#openIpv4(bytes, packet);
      default:
        return this.#openPayload(layer, packet);
    }
  }

  #openIpv4(bytes: Uint8Array, packet: Opened): Layer | undefined {
    const header = headers.decodeIpv4Message(bytes);
    const { totalLength, payload } = header;
    packet.source = header.source;
    packet.destination = header.destination;
    const size = totalLength - (bytes.length - payload.length);
    if (totalLength !== 0 && size < 0) return this.#ignore("damaged headers");
    return this.#joined({ ...header, payload: totalLength === 0 ? payload : sized(payload, size, packet) }, packet);
  }

  #openPayload({ kind, bytes }: Layer, packet: Opened): Layer | Segment | undefined {
    switch (kind) {
      case "extension":
        return behindProtocol(headers.decodeExtensionMessage(bytes));
      case "authentication":
        return behindProtocol(headers.decodeAuthenticationMessage(bytes));
      case "fragment":
        return this.#joined(headers.decodeFragmentMessage(bytes), packet);
      case "tcp": {
        const tcp = headers.decodeTcpMessage(bytes);
        return segmentOf(packet, tcp, tcp.payload, tcp);
      }
      case "udp": {
        const udp = headers.decodeUdpMessage(bytes);
        const size = udp.totalLength - (bytes.length - udp.payload.length);
        return segmentOf(packet, udp, size < 0 ? udp.payload : sized(udp.payload, size, packet), undefined);
      }
      default:
        return this.#ignore(kind);
    }
  }

  #joined(header: FragmentHeader, packet: Opened): Layer | undefined {
    const { protocol, identification, fragmentOffset, hasMoreFragments, payload } = header;
    if (fragmentOffset === 0 && !hasMoreFragments) return behindProtocol(header);
    const whole = this.#fragments.add({
      key: `${packet.source} ${packet.destination} ${protocol} ${identification}`,
      packetRef: packet.packetRef,
      offset: fragmentOffset * unitBytes,
      bytes: payload,
      isLast: !hasMoreFragments && packet.missing === 0,
      onLoss: (start) => this.#reportLoss(packet, protocol, start),
    });
    return whole === undefined ? undefined : behindProtocol({ protocol, payload: whole });
  }

  /**
   * Reports a packet with lost fragments. TCP is exempt, because it notices its own losses and may resend the bytes. A
   * datagram without its start may belong to any port.
   */
  #reportLoss(packet: Opened, protocol: number, start: Uint8Array): void {
    const udp = ipProtocols[protocol] === "udp" && start.length > 0 ? headers.decodeUdpMessage(start) : undefined;
    const what = "the capture lacks some of its IP fragments, or has cut them";
    if (ipProtocols[protocol] !== "udp") this.#ignore("IP fragments whose other parts are missing");
    else if (udp === undefined)
      this.#omissions.skipped(
        { packetRef: packet.packetRef },
        `skipped a datagram from ${packet.source} to ${packet.destination}: ${what}`,
      );
    else if (!this.#isSelected(udp.sourcePort, udp.destinationPort)) this.#ignore("other ports");
    else {
      const { packetRef, route } = segmentOf(packet, udp, udp.payload, undefined);
      this.#omissions.skipped(
        { packetRef, route },
        `skipped a datagram: ${what}. A filter by port takes only the first fragment`,
      );
    }
  }

  #ignore(reason: string): undefined {
    this.#omissions.ignored(reason);
  }
}

/** Bytes that begin with a header. `kind` is a family of packet-headers.yaml, `ip`, or the name of something else. */
interface Layer {
  readonly kind: string;
  readonly bytes: Uint8Array;
}

/** What the headers so far have said. In a tunnel the innermost addresses count. */
interface Opened {
  readonly packetRef: PacketRef;
  source: string;
  destination: string;
  missing: number;
}

interface FragmentHeader {
  readonly protocol: number;
  readonly identification: number;
  readonly fragmentOffset: number;
  readonly hasMoreFragments: boolean;
  readonly payload: Uint8Array;
}

function openIpv6(bytes: Uint8Array, packet: Opened): Layer {
  const { source, destination, protocol, payloadLength, payload } = headers.decodeIpv6Message(bytes);
  packet.source = `[${source}]`;
  packet.destination = `[${destination}]`;
  return behindProtocol({ protocol, payload: payloadLength === 0 ? payload : sized(payload, payloadLength, packet) });
}

/** A payload without the padding and the checksum of the link. Notes how much of it the capture lacks. */
function sized(payload: Uint8Array, size: number, packet: Opened): Uint8Array {
  packet.missing = Math.max(0, size - payload.length);
  return payload.subarray(0, size);
}

function behindEtherType({ etherType, payload }: { readonly etherType: number; readonly payload: Uint8Array }): Layer {
  // Smaller numbers are lengths, in frames of IEEE 802.3.
  const kind = etherType < 0x600 ? "IEEE 802.3" : etherTypes[etherType];
  return { kind: kind ?? `EtherType 0x${etherType.toString(16).padStart(4, "0")}`, bytes: payload };
}

function behindProtocol({ protocol, payload }: { readonly protocol: number; readonly payload: Uint8Array }): Layer {
  return { kind: ipProtocols[protocol] ?? `IP protocol ${protocol}`, bytes: payload };
}

function segmentOf(
  { packetRef, source, destination, missing }: Opened,
  { sourcePort: fromPort, destinationPort: toPort }: Pick<Tcp, "sourcePort" | "destinationPort">,
  payload: Uint8Array,
  tcp: Tcp | undefined,
): Segment {
  const transport = tcp === undefined ? "udp" : "tcp";
  const route = { transport, from: `${source}:${fromPort}`, to: `${destination}:${toPort}` } as const;
  return { packetRef, route, fromPort, toPort, payload, missing, tcp };
}

const linkLayers: Readonly<Record<number, string>> = {
  0: "loopback",
  1: "ethernet",
  // Some systems write their own numbers for raw IP, which are 12 and 14.
  12: "ip",
  14: "ip",
  101: "ip",
  108: "loopback",
  113: "cooked",
  228: "ip",
  229: "ip",
  276: "newCooked",
};

const etherTypes: Readonly<Record<number, string>> = {
  [0x0800]: "ip",
  [0x0806]: "ARP",
  [0x8100]: "vlan",
  [0x86dd]: "ip",
  [0x8847]: "mpls",
  [0x8864]: "pppoe",
  [0x88a8]: "vlan",
  [0x9100]: "vlan",
};

const ipProtocols: Readonly<Record<number, string>> = {
  0: "extension",
  1: "ICMP",
  4: "ip",
  6: "tcp",
  17: "udp",
  41: "ip",
  43: "extension",
  44: "fragment",
  51: "authentication",
  58: "ICMP",
  60: "extension",
};
