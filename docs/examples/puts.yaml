name: puts
version: 1
summary: Every thread creates keys
source: example
params:
  duration: {default: 2s, help: measured time}
  warmup: {default: 1s, help: warm-up time}
keys: {space: thread}
values: {size: 100}
phases:
  - {name: warm-up, warmup: true, mix: {create: 1}, for: $warmup}
  - {name: create, mix: {create: 1}, for: $duration}
