name: large
version: 1
summary: A few large creates
source: a test
params:
  ops: {default: 20, help: number of operations}
keys: {space: thread}
values: {size: 800}
phases:
  - {name: load, mix: {create: 1}, ops: $ops}
