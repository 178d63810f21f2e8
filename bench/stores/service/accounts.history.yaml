# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: accounts
doc: "The accounts of several tenants: the main workload of the benchmark `stores`."
versions:
  1: { status: frozen, packing: byte, doc: "-" }
  2: { status: frozen, packing: byte, doc: "-" }
  3: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
strict: { since: 3 }
caller: Claims
types:
  Account:
    doc: "-"
    struct:
      balance: { type: i53, example: 1, doc: "-" }
      id: { type: u53, example: 1, doc: "-" }
      name: { type: string<v32>, example: text, doc: "-" }
      tenant: { type: Tenant }
      currency: { type: string<v32>, since: 2, default: EUR, ignorable: true, example: text, doc: "-" }
  Amount:
    type: i53
    range: 1..
    example: 50
    doc: "-"
  Claims:
    doc: "-"
    struct:
      role: { type: Role }
      tenant: { type: Tenant }
  Count:
    type: i53
    range: 1..1000
    example: 20
    doc: "-"
  Role:
    doc: "-"
    enum: u16
    values:
      Teller: { tag: 1, doc: "-" }
      Viewer: { tag: 2, doc: "-" }
  Tenant:
    type: string<v32>
    length: 1..36
    example: acme
    doc: "-"
tables:
  accounts: { tag: 21058, row: Account, key: [ id ], indexes: { byTenant: [ tenant, id ] }, doc: "-" }
messages:
  command:
    Open:
      tag: 11518
      doc: Adds accounts to the caller's tenant.
      fields:
        count: { type: Count }
        first: { type: u53, example: 1, doc: "-" }
    Transfer:
      tag: 17976
      doc: Moves money from an account of the caller's tenant to any other.
      fields:
        amount: { type: Amount }
        from: { type: u53, example: 1, doc: "-" }
        to: { type: u53, example: 1, doc: "-" }
  result:
    Moved:
      tag: 29176
      doc: "-"
      fields:
        balance: { type: i53, example: 1, doc: "-" }
    OpenResult:
      tag: 29160
      doc: "-"
    Refused:
      tag: 14181
      doc: "-"
  query:
    GetAccount:
      tag: 21553
      doc: "-"
      fields:
        id: { type: u53, example: 1, doc: "-" }
    ListAccounts:
      tag: 7110
      doc: Of the caller's tenant.
      fields:
        from: { type: u53, example: 1, doc: "-" }
        limit: { type: Count }
  queryResult:
    GetAccountResult:
      tag: 18744
      doc: "-"
      fields:
        account: { type: Account? }
    ListAccountsResult:
      tag: 10359
      doc: "-"
      fields:
        accounts: { type: "list<v32, Account>", doc: "-" }
flows:
  getAccount: { ask: GetAccount, answer: [ GetAccountResult ] }
  listAccounts: { ask: ListAccounts, answer: [ ListAccountsResult ] }
  open: { ask: Open, answer: [ OpenResult ] }
  transfer: { ask: Transfer, answer: [ Moved ], refusal: [ Refused ] }
shortForm:
  format: 1
