# system-tables.yaml:10:1 D007 system tables: systemTables is for services, and this schema has no commands, queries, jobs, tables or timers
#    |
# 10 | systemTables: { since: 1 }
#    | ^^^^^^^^^^^^ remove it
protocol: bad
doc: No service.
versions:
  1: { status: draft, packing: byte, doc: First. }
frame: { tag: u8 }
systemTables: { since: 1 }
messages:
  client: { Ping: { tag: 1, doc: Are you there? } }
