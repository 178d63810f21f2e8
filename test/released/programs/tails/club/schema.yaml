service: club ## A service of edition 1 whose second release has no migration, and fills its new field in versionChanged.
release: 2
edition: 1
caller: { name: { type: string, length: ..40 } }

tables:
  members: { fields: { id: id, rank: { type: int, fallback: 0 } } }
  ranks: { fields: { id: id, seen: int } }

commands:
  Join: { returns: { id: id } }
