name: paced
version: 1
summary: Creates at a fixed rate
source: a test
keys: {space: thread}
values: {size: 8}
phases:
  - {name: load, mix: {create: 1}, rate: 100, for: 200ms}
