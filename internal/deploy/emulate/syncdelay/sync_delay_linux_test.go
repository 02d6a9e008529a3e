package syncdelay

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const content = "first second"

// ways write `content` to the file "data", and return how many syncs that took.
var ways = map[string]func() (syncs int, err error){
	"fsync":     afterWriting(unix.Fsync),
	"fdatasync": afterWriting(unix.Fdatasync),
	"syncfs":    afterWriting(unix.Syncfs),
	"msync": afterWriting(func(fd int) error {
		mapped, err := unix.Mmap(fd, 0, len(content), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		if err != nil {
			return err
		}
		return errors.Join(unix.Msync(mapped, unix.MS_ASYNC), unix.Msync(mapped, unix.MS_SYNC))
	}),
	"O_DSYNC": func() (int, error) {
		fd, err := unix.Open("data", unix.O_CREAT|unix.O_WRONLY|unix.O_DSYNC, 0o600)
		_, first := unix.Write(fd, []byte("first"))
		_, second := unix.Writev(fd, [][]byte{[]byte(" sec"), []byte("ond")})
		return 2, errors.Join(err, first, second)
	},
	"O_SYNC": func() (int, error) {
		path, _ := filepath.Abs("data")
		if _, err := os.OpenFile(filepath.Join(path, "absent"), os.O_WRONLY|os.O_SYNC, 0); !errors.Is(err, os.ErrNotExist) {
			return 0, fmt.Errorf("opened an absent file: %w", err)
		}
		f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY|os.O_SYNC, 0o600)
		_, second := f.WriteAt([]byte(" second"), 5)
		_, first := f.WriteAt([]byte("first"), 0)
		return 2, errors.Join(err, first, second)
	},
	"RWF_DSYNC": func() (int, error) {
		fd, err := unix.Open("data", unix.O_CREAT|unix.O_WRONLY, 0o600)
		_, first := unix.Pwritev2(fd, [][]byte{[]byte("first")}, 0, 0)
		_, second := unix.Pwritev2(fd, [][]byte{[]byte(" second")}, 5, unix.RWF_DSYNC)
		return 1, errors.Join(err, first, second)
	},
	"several fsyncs": func() (int, error) {
		_, err := afterWriting(func(fd int) error { return errors.Join(unix.Fsync(fd), unix.Fdatasync(fd), unix.Fsync(fd)) })()
		return 3, err
	},
	"no sync": func() (int, error) {
		if err := unix.Fsync(12345); !errors.Is(err, unix.EBADF) {
			return 0, fmt.Errorf("synced a closed descriptor: %w", err)
		}
		return 0, os.WriteFile("data", []byte(content), 0o600)
	},
}

func afterWriting(sync func(fd int) error) func() (int, error) {
	return func() (int, error) {
		fd, err := unix.Open("data", unix.O_CREAT|unix.O_RDWR, 0o600)
		_, written := unix.Write(fd, []byte(content))
		return 1, errors.Join(err, written, sync(fd))
	}
}

const wayVariable = "SYNCDELAY_TEST_WAY"

func TestMain(m *testing.M) {
	if text := os.Getenv(patternVariable); text != "" {
		if err := writePattern(text); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		return
	}
	way := os.Getenv(wayVariable)
	if way == "" {
		os.Exit(m.Run())
	}
	began := time.Now()
	if way == "io_uring" {
		_, _, _ = unix.Syscall(unix.SYS_IO_URING_SETUP, 0, 0, 0)
		return
	}
	syncs, err := ways[way]()
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	fmt.Println(syncs, int64(time.Since(began)))
}

func start(t testing.TB, delay Delay) *Supervisor {
	t.Helper()
	testenv.Need(t, testenv.Seccomp, func() error { return Check(t.TempDir()) })
	dir := filepath.Join(t.TempDir(), strings.Repeat("long", 40)) // too long for a socket's address
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	s, err := Start(dir, delay, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		err := s.Close()
		if left, _ := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Errorf("left %v: %v", left, err)
		}
	})
	return s
}

// execute runs a way of syncing in a child of a shell, and returns its directory and output.
func execute(t *testing.T, s *Supervisor, way string) (dir, said string, err error) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := s.Command("sh", "-c", `"$0"; exit`, self)
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), wayVariable+"="+way)
	output, err := cmd.CombinedOutput()
	return cmd.Dir, string(output), err
}

func TestEveryKindOfSyncIsDelayed(t *testing.T) {
	const minimum = 30 * time.Millisecond
	for way := range ways {
		t.Run(way, func(t *testing.T) {
			s := start(t, Delay{})
			if err := s.SetDelay(Delay{Fixed: minimum}); err != nil {
				t.Fatal(err)
			}
			dir, said, err := execute(t, s, way)
			var syncs int64
			var took time.Duration
			if _, scanned := fmt.Sscan(said, &syncs, &took); err != nil || scanned != nil {
				t.Fatal(said, err)
			}
			if data, err := os.ReadFile(filepath.Join(dir, "data")); string(data) != content {
				t.Errorf("the file holds %q: %v", data, err)
			}
			c, err := s.Counters()
			if err != nil || c.Syncs != syncs || c.Missed != 0 {
				t.Errorf("counted %+v, want %d syncs: %v", c, syncs, err)
			}
			if each := minimum - handOver; took < time.Duration(syncs)*each || c.Took < time.Duration(c.Timed)*each || c.Real > c.Took {
				t.Errorf("%d syncs ended early, after %v: %+v", syncs, took, c)
			}
		})
	}
}

// Without a delay, the supervisor counts every sync, but executes only a sample.
func TestSyncsWithoutADelayAreSampled(t *testing.T) {
	s := start(t, Delay{})
	_, said, err := execute(t, s, "several fsyncs")
	var syncs int64
	if _, scanned := fmt.Sscan(said, &syncs); err != nil || scanned != nil || syncs < 2 {
		t.Fatal(said, err)
	}
	if c, err := s.Counters(); err != nil || c.Syncs != syncs || c.Timed != (syncs+timeEvery-1)/timeEvery {
		t.Errorf("counted %+v of %d syncs: %v", c, syncs, err)
	}
}

func TestAsynchronousIOIsReported(t *testing.T) {
	s := start(t, Delay{})
	if _, said, err := execute(t, s, "io_uring"); err != nil {
		t.Fatal(said, err)
	}
	if c, err := s.Counters(); err != nil || c.Missed != 1 {
		t.Errorf("%+v: %v", c, err)
	}
}

func TestALostSupervisorIsAnError(t *testing.T) {
	s := start(t, Delay{})
	if err := s.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.cmd.Process.Wait(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Counters(); err == nil {
		t.Error("the counters could be read")
	}
	if _, said, err := execute(t, s, "fsync"); err == nil {
		t.Errorf("a server ran without a delay: %s", said)
	}
}

// BenchmarkFio reports the median time of a sync, as fio measures it.
// From 0.5 to 10 ms, it is within 2 % of the requested time.
func BenchmarkFio(b *testing.B) {
	fio, err := exec.LookPath("fio")
	if err != nil {
		b.Skip(err)
	}
	for _, option := range []string{"fdatasync=1", "fsync=1", "sync=dsync"} {
		for _, minimum := range []time.Duration{0, 500 * time.Microsecond, time.Millisecond, 3 * time.Millisecond, 10 * time.Millisecond} {
			b.Run(fmt.Sprintf("%s/%v", option, minimum), func(b *testing.B) {
				command := start(b, Delay{Fixed: minimum}).Command(fio, "--name=sync", "--rw=write", "--ioengine=psync", "--bs=2300", "--size=22m", "--runtime=1", "--output-format=json",
					"--"+option, "--directory="+b.TempDir())
				output, err := exec.CommandContext(b.Context(), command[0], command[1:]...).Output()
				type latency struct{ Percentile map[string]float64 }
				var report struct {
					Jobs []struct {
						Sync struct {
							Latency latency `json:"lat_ns"`
						}
						Write struct {
							Latency latency `json:"clat_ns"`
						}
					}
				}
				if err := errors.Join(err, json.Unmarshal(output, &report)); err != nil {
					b.Fatal(err)
				}
				const median = "50.000000"
				b.ReportMetric(max(report.Jobs[0].Sync.Latency.Percentile[median], report.Jobs[0].Write.Latency.Percentile[median])/1e3, "median-µs")
				b.ReportMetric(0, "ns/op")
			})
		}
	}
}
