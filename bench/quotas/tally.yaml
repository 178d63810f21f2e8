# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: tally
doc: A counter for each tenant, for the benchmarks of quotas and reads.

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8, maxSize: 1MiB }
caller: Claims

types:
  Tenant: { type: string<u8>, example: acme, doc: "Names a tenant." }
  Count: { type: u53, example: 1, doc: "A number of commands." }
  Claims: { doc: "What a token says.", struct: { tenant: Tenant } }
  Counter: { doc: "The commands of one tenant.", struct: { tenant: Tenant, count: Count } }

tables:
  counters: { tag: 1, row: Counter, key: [tenant] }

messages:
  command:
    Raise: { tag: 1, doc: "Raises the counter of the caller's tenant." }
  result:
    Raised: { tag: 1, doc: "The new value.", fields: { count: Count } }
  query:
    Read: { tag: 1, doc: "Reads the counter of the caller's tenant." }
  queryResult:
    Counted: { tag: 1, doc: "The value.", fields: { count: Count } }

flows:
  raise: { ask: Raise, answer: [Raised] }
  read: { ask: Read, answer: [Counted] }
