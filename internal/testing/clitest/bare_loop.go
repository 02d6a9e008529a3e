package clitest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sys/unix"
)

// BareLoopCommand names a command with the arguments ENDPOINT THREADS. The command makes
// the same ZooKeeper calls as create-set-delete without any harness, and prints each
// operation's rate as JSON.
const BareLoopCommand = "bare-zookeeper-loop"

func runBareLoopCommand() {
	threads, err := strconv.Atoi(os.Args[2])
	must(err)
	l := newBareLoop(os.Args[1], threads)
	l.warmUp()
	must(json.NewEncoder(os.Stdout).Encode(l.run()))
	l.close()
}

// must exits on an error, because a measurement with failures is invalid.
func must(err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", BareLoopCommand, err)
		os.Exit(1)
	}
}

var bareACL = zk.WorldACL(zk.PermAll)

// bareLoop holds go-zookeeper connections, each with its own key prefix.
type bareLoop struct {
	conns        []*zk.Conn
	completeDirs []string
	value        []byte
}

func newBareLoop(endpoint string, threads int) *bareLoop {
	l := &bareLoop{value: make([]byte, PeerValue)}
	run := fmt.Sprintf("0-%08x", time.Now().UnixNano()&0xffffffff) // a new prefix, of the same length as benchctl's
	for thread := range threads {
		conn, _, err := zk.Connect([]string{endpoint}, 10*time.Second, zk.WithLogInfo(false))
		must(err)
		var directory strings.Builder
		for _, name := range []string{"benchctl", run, fmt.Sprintf("t%03d", thread)} {
			directory.WriteString("/" + name)
			if _, err := conn.Create(directory.String(), nil, zk.FlagPersistent, bareACL); !errors.Is(err, zk.ErrNodeExists) {
				must(err)
			}
		}
		l.conns, l.completeDirs = append(l.conns, conn), append(l.completeDirs, directory.String())
	}
	return l
}

func (l *bareLoop) close() {
	for _, conn := range l.conns {
		conn.Close()
	}
}

func (l *bareLoop) key(thread, i int) string {
	return fmt.Sprintf("%s/%08d", l.completeDirs[thread], i)
}

func (l *bareLoop) create(thread, i int) error {
	_, err := l.conns[thread].Create(l.key(thread, i), l.value, zk.FlagPersistent, bareACL)
	return err
}

func (l *bareLoop) set(thread, i int) error {
	_, err := l.conns[thread].Set(l.key(thread, i), l.value, -1)
	return err
}

func (l *bareLoop) delete(thread, i int) error {
	return l.conns[thread].Delete(l.key(thread, i), -1)
}

// warmUp cycles through the three calls for as long as benchctl warms up.
func (l *bareLoop) warmUp() {
	l.phase(time.Second, func(thread, i int) (bool, error) {
		return true, errors.Join(l.create(thread, i), l.set(thread, i), l.delete(thread, i))
	})
}

// run measures a timed create phase, an equally long set phase and a delete phase.
func (l *bareLoop) run() map[string]Rate {
	created, deleted := make([]int, len(l.conns)), make([]int, len(l.conns))
	rates := map[string]Rate{}
	rates["create"] = l.phase(PhaseLasts, func(thread, i int) (bool, error) {
		created[thread] = i + 1
		return true, l.create(thread, i)
	})
	rates["set"] = l.phase(PhaseLasts, func(thread, i int) (bool, error) {
		return true, l.set(thread, i%created[thread])
	})
	rates["delete"] = l.phase(PhaseLasts, func(thread, i int) (bool, error) {
		if i == created[thread] {
			return false, nil
		}
		deleted[thread] = i + 1
		return true, l.delete(thread, i)
	})
	for thread := range l.conns { // delete the keys that remained when the first thread finished
		for i := deleted[thread]; i < created[thread]; i++ {
			must(l.delete(thread, i))
		}
	}
	return rates
}

// phase repeats `call` on all threads until the time is up or one thread runs out of work.
func (l *bareLoop) phase(lasts time.Duration, call func(thread, i int) (bool, error)) Rate {
	var calls atomic.Int64
	var over atomic.Bool
	var group sync.WaitGroup
	began, spent := time.Now(), cpuTime()
	for thread := range l.conns {
		group.Go(func() {
			for i := 0; !over.Load() && time.Since(began) < lasts; i++ {
				did, err := call(thread, i)
				must(err)
				if !did {
					over.Store(true)
					return
				}
				calls.Add(1)
			}
		})
	}
	group.Wait()
	n := float64(calls.Load())
	return Rate{Ops: n / time.Since(began).Seconds(), CPU: (cpuTime() - spent).Seconds() / n}
}

// cpuTime returns this process's CPU time.
func cpuTime() time.Duration {
	var usage unix.Rusage
	must(unix.Getrusage(unix.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
