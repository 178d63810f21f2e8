service: kiosk ## A service without an edition. Its unreleased changes remove one field, and replace another by a migration.
release: 1

tables:
  sales: { fields: { id: id, cents: { type: int, fallback: 0, was: null } } }

migrations: { parsePrices: sales }

commands:
  Sell: { args: { euros: int }, returns: { id: id } }
