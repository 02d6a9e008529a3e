package syncdelay

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/slowdevice"
)

// pattern is a way to write a log.
type pattern struct {
	layout string // append, fallocated, sparse, overwrite, or scattered (which overwrites 8 places)
	call   string // fdatasync, fsync, twice (two fsyncs), O_DSYNC or O_SYNC
	bytes  int    // of a record
	files  int    // written concurrently
}

const (
	patternVariable = "SYNCDELAY_TEST_PATTERN"
	records         = 64
)

func (p pattern) String() string {
	return fmt.Sprintf("%s %s %d %d", p.layout, p.call, p.bytes, p.files)
}

// create creates an empty log, and syncs it.
func (p pattern) create(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "log")
	if err != nil {
		return nil, err
	}
	defer f.Close()
	size := int64(max(records*p.bytes, 1<<20))
	switch p.layout {
	case "fallocated":
		err = unix.Fallocate(int(f.Fd()), 0, 0, size)
	case "sparse":
		_, err = f.WriteAt([]byte{0}, size)
	case "overwrite", "scattered":
		_, err = f.Write(make([]byte, size))
	}
	if err := errors.Join(err, f.Sync()); err != nil {
		return nil, err
	}
	return os.OpenFile(f.Name(), os.O_RDWR|map[string]int{"O_DSYNC": unix.O_DSYNC, "O_SYNC": unix.O_SYNC}[p.call], 0)
}

func (p pattern) write(f *os.File, record []byte) (err error) {
	if p.layout != "scattered" {
		_, err = f.Write(record)
	}
	for i := int64(0); p.layout == "scattered" && i < 8 && err == nil; i++ {
		_, err = f.WriteAt(record, i<<17)
	}
	switch p.call {
	case "fdatasync":
		return errors.Join(err, unix.Fdatasync(int(f.Fd())))
	case "fsync":
		return errors.Join(err, f.Sync())
	case "twice":
		return errors.Join(err, f.Sync(), f.Sync())
	}
	return err
}

// writePattern is the child process of [pattern.measure].
func writePattern(text string) error {
	var p pattern
	if _, err := fmt.Sscan(text, &p.layout, &p.call, &p.bytes, &p.files); err != nil {
		return err
	}
	var logs []*os.File
	for range p.files {
		f, err := p.create(".")
		if err != nil {
			return err
		}
		logs = append(logs, f)
	}
	var writers errgroup.Group
	record := make([]byte, p.bytes)
	began := time.Now()
	for _, f := range logs {
		writers.Go(func() (err error) {
			for i := 0; i < records && err == nil; i++ {
				err = p.write(f, record)
			}
			return err
		})
	}
	err := writers.Wait()
	fmt.Println(time.Since(began) / records)
	return err
}

// measure returns the mean time of a record in a child process, which `wrapper` starts.
func (p pattern) measure(t testing.TB, dir string, wrapper ...string) time.Duration {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	wrapper = append(wrapper, self)
	cmd := exec.CommandContext(t.Context(), wrapper[0], wrapper[1:]...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), patternVariable+"="+p.String(), "GOMAXPROCS=8")
	output, err := cmd.CombinedOutput()
	took, errParse := time.ParseDuration(strings.TrimSpace(string(output)))
	if err != nil || errParse != nil {
		t.Fatalf("%v: %v: %s", p, err, output)
	}
	return took
}

// BenchmarkBlockDevice compares the emulated disk with ext4 on a slow block device, for the ways in
// which stores write their logs.
// With device writes of 1.2 ms, an emulated sync takes 0.90 to 1.18 times as long as on the device.
func BenchmarkBlockDevice(b *testing.B) {
	device := slowdevice.Mount(b)
	disk := slowdevice.FioMean(b, device)
	s := start(b, Delay{Disk: disk})
	patterns := []pattern{{"scattered", "fdatasync", 4096, 1}, {"append", "twice", 100, 1}}
	for _, layout := range []string{"append", "fallocated", "sparse", "overwrite"} {
		for _, bytes := range []int{100, 2300, 65536} {
			patterns = append(patterns, pattern{layout, "fdatasync", bytes, 1})
		}
		patterns = append(patterns, pattern{layout, "fsync", 100, 1}, pattern{layout, "O_DSYNC", 1000, 1},
			pattern{layout, "fdatasync", 2300, 2}, pattern{layout, "fdatasync", 2300, 4})
	}
	// Sub-benchmarks would reset the GOMAXPROCS that the device needs.
	onDevice := make([]time.Duration, len(patterns))
	emulated := make([]time.Duration, len(patterns))
	for b.Loop() {
		for i, p := range patterns {
			onDevice[i] += p.measure(b, device)
			emulated[i] += p.measure(b, b.TempDir(), s.Command()...)
		}
	}
	fmt.Printf("fio's mean: %v\n%-30s %9s %11s %6s\n", disk, "layout, call, bytes, files", "device µs", "emulated µs", "ratio")
	for i, p := range patterns {
		n := int64(b.N)
		fmt.Printf("%-30v %9d %11d %6.2f\n", p, onDevice[i].Microseconds()/n, emulated[i].Microseconds()/n, float64(emulated[i])/float64(onDevice[i]))
	}
	b.ReportMetric(0, "ns/op")
}
