import { coap } from "./coap.ts";
import type { Protocol } from "./contest.ts";
import { dns } from "./dns.ts";
import { mqtt } from "./mqtt.ts";
import { postgresql } from "./postgresql.ts";

export const protocols: readonly Protocol[] = [mqtt, postgresql, dns, coap];
