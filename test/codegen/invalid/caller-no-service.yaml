# caller-no-service.yaml:13:1 D008 caller: caller is for services, and this schema has no commands, queries or jobs
#    |
# 13 | caller: Claims
#    | ^^^^^^ remove it
#
# caller-no-service.yaml:14:13 D010 status: no command or query has the refusal "Ping"
#    |
# 14 | statuses: { Ping: 404 }
#    |             ^^^^ list it under refusal in a flow
protocol: bad
doc: No service.
frame: { tag: u8 }
caller: Claims
statuses: { Ping: 404 }
types:
  Role: { type: u8, example: 1, doc: What a caller is. }
  Claims: { doc: What a token says., struct: { role: Role } }
messages:
  client: { Ping: { tag: 1, doc: Are you there? } }
