# yaml-language-server: $schema=../../../schema/meta-schema.json

## The accounts of several tenants: the main workload of the benchmark `stores`.
service: accounts
release: 3
caller: { role: Role, tenant: Tenant }

types:
  Role: { enum: [Teller, Viewer] }
  Tenant: { type: string, length: 1..36, example: acme }
  Amount: { type: int, range: 1.., example: 50 }
  Count: { type: int, range: 1..1000, example: 20 }

tables:
  accounts:
    row: Account
    fields: { id: id, tenant: Tenant, name: string, balance: int, currency: { type: string, fallback: EUR } }
    indexes: { byTenant: [tenant, id] }

commands:
  Open: { args: { first: id, count: Count } } ## Adds accounts to the caller's tenant.
  Transfer: ## Moves money from an account of the caller's tenant to any other.
    args: { from: id, to: id, amount: Amount }
    returns: { Moved: { balance: int } }
    refuses: Refused

queries:
  GetAccount: { args: { id: id }, returns: { account: Account? } }
  ListAccounts: { args: { from: id, limit: Count }, returns: { accounts: list<Account> } } ## Of the caller's tenant.
