name: creates
version: 1
summary: A few creates
source: a test
params:
  ops: {default: 20, help: number of operations}
keys: {space: thread}
values: {size: 8}
phases:
  - {name: load, mix: {create: 1}, ops: $ops}
