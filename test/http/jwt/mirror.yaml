# yaml-language-server: $schema=../../../schema/meta-schema.json

protocol: mirror
doc: Tells callers what the server has made of their tokens.

versions:
  1: { status: draft, packing: byte, doc: "The first release." }

frame: { version: u8, tag: u8 }

caller: Claims

types:
  Text: { type: string<u8>, example: acme, doc: "A name." }

  Role:
    doc: What a caller is.
    enum: u8
    values:
      TenantAdmin: { tag: 1, doc: "Runs a tenant." }
      Member: { tag: 2, doc: "Belongs to a tenant." }

  Claims:
    doc: What a token says.
    struct:
      role: Role?
      roles: { type: "list<u8, Role>", doc: "Several roles." }
      tenant: Text?
      groups: { type: "list<u8, Text>", doc: "Names that the schema does not list." }
      account: { type: u64?, example: 7, doc: "A number that JSON has as a text." }

messages:
  query:
    WhoAmI: { tag: 1, doc: "Asks for the caller." }

  queryResult:
    You: { tag: 1, doc: "The caller.", fields: { user: Text, claims: Claims } }

flows:
  whoAmI: { ask: WhoAmI, answer: [You] }
