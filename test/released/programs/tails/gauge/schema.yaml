service: gauge ## A service that was deployed without any release.

tables:
  ratios: { fields: { id: id, value: number } }

commands:
  Divide: { args: { dividend: int, divisor: int }, returns: { id: id, workId: id } }

jobs:
  Plot: { args: { id: id } }
