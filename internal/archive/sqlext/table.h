#ifndef BENCHCTL_SAMPLES_TABLE_H
#define BENCHCTL_SAMPLES_TABLE_H

#include <stdint.h>

// One decoded sample, laid out as sample.Sample is in Go.
typedef struct {
    int64_t intended;
    int64_t start;
    int64_t latency;
    uint8_t op;
    uint8_t status;
} benchctl_sample;

// The latency totals of a chunk, with the layout of Go's sample.Latencies.
typedef struct {
    int64_t count, least, most, sum;
} benchctl_latencies;

// Names of operations and statuses by number, filled before registration.
extern char *benchctl_op_names[256];
extern char *benchctl_status_names[256];

// Registers the table for every connection opened afterwards.
int benchctl_samples_register(void);

#endif
