name: steady-locks
version: 1
keys: {space: shared, count: 4}
values: {size: 8}
phases:
  - {name: contend, mix: {lock: 1}, rate: 100, for: 4s}
