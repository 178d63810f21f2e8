# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: vault
doc: The simulator's service with callers. Its rules depend on claims and on rows.

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8, maxSize: 64KiB }

caller: Claims

types:
  Tenant: { type: u8, example: 1, doc: "Owns a box." }
  User: { type: string<u8>, example: ann, doc: "The name in a token." }
  Serial: { type: u32, example: 7, doc: "Names a command, and all its repetitions." }
  Switch: { type: bool, doc: "Whether the row is put or deleted." }

  Role:
    doc: What a caller is.
    enum: u8
    unknown: reject
    values:
      Admin: { tag: 1, doc: "Changes the box of its tenant, and reads it even while it is locked." }
      Reader: { tag: 2, doc: "Reads the box of its tenant." }
      Payer: { tag: 3, doc: "Does the job Charge." }
      Clerk: { tag: 4, doc: "Does the job Export." }

  Claims: { doc: "What a token says.", struct: { role: Role, tenant: Tenant } }
  Box: { doc: "Has the last command that has changed it.", struct: { tenant: Tenant, serial: Serial } }
  Lock: { doc: "Keeps readers from a box.", struct: { tenant: Tenant } }
  Suspension: { doc: "Shuts a user out.", struct: { user: User } }

  Action:
    doc: What a command does.
    union: u8
    cases:
      Store: { tag: 1, doc: "Changes the box." }
      SetLock: { tag: 2, doc: "Locks or opens the box.", fields: { isOn: Switch } }
      Suspend: { tag: 3, doc: "Shuts a user out, or lets it in.", fields: { user: User, isOn: Switch } }
      AddJobs: { tag: 4, doc: "Adds a job of each kind. Everybody may, so its key outlives a change of role." }

tables:
  boxes: { tag: 1, row: Box, key: [tenant], doc: "One for each tenant." }
  locks: { tag: 2, row: Lock, key: [tenant], doc: "Only rules read these." }
  suspensions: { tag: 3, row: Suspension, key: [user], doc: "Only the function caller reads these." }

messages:
  command:
    Act: { tag: 1, doc: "Is mostly for the admins of its tenant.", fields: { serial: Serial, tenant: Tenant, action: Action } }

  result:
    Acted: { tag: 1, doc: "Names its command.", fields: { serial: Serial } }

  query:
    GetBox: { tag: 1, doc: "Has the same answer for all who may ask.", fields: { tenant: Tenant } }
    GetOwnBox: { tag: 2, doc: "Asks for the box of the caller's tenant." }

  queryResult:
    Content: { tag: 1, doc: "What a box has, or 0.", fields: { tenant: Tenant, serial: Serial } }

  work:
    Charge: { tag: 1, doc: "Is for payers." }
    Export: { tag: 2, doc: "Is for clerks." }

  workResult:
    Done: { tag: 1, doc: "Ends a job of either kind." }

flows:
  act: { ask: Act, answer: [Acted] }
  box: { ask: GetBox, answer: [Content] }
  ownBox: { ask: GetOwnBox, answer: [Content] }
  charge: { ask: Charge, answer: [Done] }
  export: { ask: Export, answer: [Done] }
