# yaml-language-server: $schema=../../../../schema/meta-schema.json
protocol: bank
doc: The transfers of the benchmark `stores`, for callers with claims.

imports:
  ../bank.yaml:
    - Account
    - command.Open
    - command.Transfer
    - result.Moved
    - result.Opened
    - result.Overdraft
    - query.ListBalances
    - queryResult.Balances

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8, maxSize: 64KiB }
caller: Claims

types:
  Tenant: { type: string<u8>, length: 1..36, example: acme, doc: "Names a tenant." }

  Role:
    doc: What a caller may do.
    enum: u8
    unknown: reject
    values:
      Teller: { tag: 1, doc: "Moves money." }
      Visitor: { tag: 2, doc: "May do nothing." }

  Claims: { doc: "What is proven about a caller.", struct: { role: Role, tenant: Tenant } }

tables:
  accounts: { tag: 1, row: Account, key: [id] }
