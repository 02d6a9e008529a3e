// Package sqlext extends SQLite, in C, with aggregate functions and with a virtual table of the samples
// in an archive's chunks:
//
//	samples(run_id, phase, thread, seq, op, status, intended_ns, start_ns, latency_ns, warmup)
//
// The table exists on every connection that this process opens after calling [RegisterSamplesTable].
// It is read-only, and reads its data from the `chunks` and `phases` tables of the
// connection's database. Equality conditions on run_id, phase and thread use the indexes
// of those two tables. Other conditions are evaluated for every sample.
//
// The table also has four hidden columns that summarize a chunk. chunk_count is the number
// of samples, and chunk_min, chunk_max and chunk_sum are the minimum, maximum and sum of
// latency_ns. A query that uses a hidden column gets one row per chunk instead of one row
// per sample. Such a query can also use run_id, phase, thread and warmup.
package sqlext

import (
	"fmt"
	"sync"
	"unsafe"

	_ "github.com/mattn/go-sqlite3" // links the SQLite library that table.c calls

	"github.com/benchctl/benchctl/core/sample"
)

// #cgo CFLAGS: -std=gnu11 -O2 -DMAX_COUNT=65536
// #cgo darwin LDFLAGS: -Wl,-undefined,dynamic_lookup
// #include "table.h"
import "C"

// Samples are decoded directly into C memory, so the Go and C sizes must match at compile
// time.
const (
	_ = uint(unsafe.Sizeof(sample.Sample{}) - C.sizeof_benchctl_sample)
	_ = uint(C.sizeof_benchctl_sample - unsafe.Sizeof(sample.Sample{}))
	_ = uint(unsafe.Sizeof(sample.Latencies{}) - C.sizeof_benchctl_latencies)
	_ = uint(C.sizeof_benchctl_latencies - unsafe.Sizeof(sample.Latencies{}))
	_ = uint(sample.MaxCount - C.MAX_COUNT)
	_ = uint(C.MAX_COUNT - sample.MaxCount)
)

// RegisterSamplesTable adds the table to every connection opened afterwards. Further calls do nothing.
var RegisterSamplesTable = sync.OnceValue(func() error {
	ops, statuses := &C.benchctl_op_names, &C.benchctl_status_names
	for i := range ops {
		ops[i] = C.CString(sample.Op(i).String())
		statuses[i] = C.CString(sample.Status(i).String())
	}
	if rc := C.benchctl_samples_register(); rc != 0 {
		return fmt.Errorf("register the table samples: SQLite error %d", rc)
	}
	return nil
})

// benchctlImpossible returns the error message for an out-of-range sample count.
//
//export benchctlImpossible
func benchctlImpossible(count C.int64_t) *C.char {
	return C.CString(fmt.Sprintf("%v: invalid sample count %d", sample.ErrDamaged, int64(count)))
}

var decoders = sync.Pool{New: func() any { return sample.NewDecoder() }}

// benchctlDecode decodes a chunk of count samples into out. It returns nil, or an error
// message that the caller must free.
//
//export benchctlDecode
func benchctlDecode(data unsafe.Pointer, size C.int, out *C.benchctl_sample, count C.int) *C.char {
	d := decoders.Get().(*sample.Decoder)
	defer decoders.Put(d)
	// The capacity is exactly `count`, so a larger chunk is decoded into Go memory instead
	// of overflowing the C buffer.
	room := unsafe.Slice((*sample.Sample)(unsafe.Pointer(out)), int(count))
	samples, err := d.Decode(room[:0], unsafe.Slice((*byte)(data), int(size)))
	if err != nil {
		return C.CString(err.Error())
	}
	return checkCount(len(samples), count)
}

// benchctlAddUp writes the latency totals of a chunk of count samples to out. It returns
// errors like benchctlDecode.
//
//export benchctlAddUp
func benchctlAddUp(data unsafe.Pointer, size C.int, out *C.benchctl_latencies, count C.int) *C.char {
	d := decoders.Get().(*sample.Decoder)
	defer decoders.Put(d)
	latencies, err := d.Latencies(unsafe.Slice((*byte)(data), int(size)))
	if err != nil {
		return C.CString(err.Error())
	}
	*(*sample.Latencies)(unsafe.Pointer(out)) = latencies
	return checkCount(int(latencies.Count), count)
}

func checkCount(holds int, should C.int) *C.char {
	if holds == int(should) {
		return nil
	}
	return C.CString(fmt.Sprintf("%v: contains %d samples, want %d", sample.ErrDamaged, holds, should))
}
