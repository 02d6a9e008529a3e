name: gets
version: 1
summary: A few reads
source: test
keys: {space: shared, count: 1}
values: {size: 10}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - {name: load, mix: {get: 1}, ops: 25}
