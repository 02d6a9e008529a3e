//go:build !short

package runner

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/slowdevice"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	deviceStores   = flag.String("device-stores", "etcd,zookeeper,raftembed", "the stores of BenchmarkBlockDevice, at most four")
	deviceNodes    = flag.Int("device-nodes", 1, "its cluster size")
	deviceValue    = flag.Int("device-value", 100, "its value size in bytes")
	deviceWarmUp   = flag.Duration("device-warmup", 10*time.Second, "its warm-up of each cluster")
	deviceDuration = flag.Duration("device-duration", 2*time.Second, "its measured time of each run")
)

const (
	onDevice = "ON_BLOCK_DEVICE" // marks the setup whose nodes get the devices

	deviceWorkload = `{name: creates, version: 1, summary: Creates, source: this benchmark, keys: {space: thread}, values: {size: %d},
  phases: [{name: warm-up, warmup: true, mix: {create: 1}, for: %v}, {name: create, mix: {create: 1}, for: %v}]}`
	deviceExperiment = `{name: block-device, paired: true, repeat: 1, stores: [%[1]s], threads: [1, 16], workloads: [creates.yaml], setups: [
  {name: device, nodes: %[2]d, options: {%[3]s}, env: {` + onDevice + `: "1"}},
  {name: emulated, nodes: %[2]d, options: {%[3]s}, disk: %[4]v}]}`
)

// BenchmarkBlockDevice compares the throughput of stores on the emulated disk with that on ext4 on
// slow block devices, one for each node. The emulation gets only fio's mean on such a device. Each
// iteration is a paired round. It needs the plugins that `make build` builds.
func BenchmarkBlockDevice(b *testing.B) {
	b.Setenv("BENCHCTL_PLUGIN_PATH", testenv.Path("bin"))
	var devices []string
	for range *deviceNodes {
		devices = append(devices, slowdevice.Mount(b))
	}
	disk := slowdevice.FioMean(b, devices[0])
	spec := deviceSpec(b, disk)
	reference := map[string][]float64{}
	emulated := map[string][]float64{}
	for b.Loop() {
		for _, row := range runOnDevices(b, spec, devices).Workloads[0].Rows {
			side := emulated
			if row.Setup.Env[onDevice] != "" {
				side = reference
			}
			cell := fmt.Sprintf("%7d  %-10s", row.Threads, row.Store)
			side[cell] = append(side[cell], row.Throughput)
			for _, w := range row.WarningDetails {
				if w.Code == warning.DiskModel.Code || w.Code == warning.FsyncSlower.Code {
					b.Logf("%s: the emulated syncs took %.2f times as long as the model requires", cell, w.Numbers["fraction"])
				}
			}
		}
	}
	fmt.Printf("fio's mean: %v\nthreads  store        device  emulated  ratio in each round\n", disk)
	for _, cell := range slices.Sorted(maps.Keys(reference)) {
		fmt.Printf("%s %8.0f  %8.0f ", cell, stats.Summarize(reference[cell]).Value, stats.Summarize(emulated[cell]).Value)
		for round, throughput := range reference[cell] {
			fmt.Printf(" %.2f", emulated[cell][round]/throughput)
		}
		fmt.Println()
	}
	b.ReportMetric(0, "ns/op")
}

func deviceSpec(b *testing.B, disk time.Duration) experiment.Spec {
	var options string
	if strings.Contains(*deviceStores, "raftembed") {
		options = "raftembed.placement: processes"
	}
	dir := b.TempDir()
	path := filepath.Join(dir, "experiment.yaml")
	err := errors.Join(
		os.WriteFile(filepath.Join(dir, "creates.yaml"), fmt.Appendf(nil, deviceWorkload, *deviceValue, *deviceWarmUp, *deviceDuration), 0o600),
		os.WriteFile(path, fmt.Appendf(nil, deviceExperiment, *deviceStores, *deviceNodes, options, disk), 0o600))
	if err != nil {
		b.Fatal(err)
	}
	spec, _, err := Load(path)
	if err != nil {
		b.Fatal(err)
	}
	return spec
}

func runOnDevices(b *testing.B, spec experiment.Spec, devices []string) *Result {
	job, err := Runner{Archive: filepath.Join(b.TempDir(), "a.db")}.Prepare(b.Context(), spec)
	if err != nil {
		b.Fatal(err)
	}
	defer job.Close()
	job.deploy = func(ctx context.Context, d node.Deployment) (executor.Cluster, error) {
		provision := d.Provision
		if d.Setup.Env[onDevice] != "" {
			d.Provision = func(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
				if err := moveToDevices(places, devices); err != nil {
					return nil, err
				}
				return provision(ctx, setup, places)
			}
		}
		cluster, err := node.Deploy(ctx, d)
		if cluster == nil {
			return nil, err
		}
		return cluster, err
	}
	result, err := job.Execute(b.Context())
	for _, device := range devices {
		err = errors.Join(err, os.RemoveAll(filepath.Join(device, "data")))
	}
	if err != nil {
		b.Fatal(err)
	}
	return result
}

// moveToDevices replaces each node's empty directory with a link to its device. The clusters of a
// round share the devices, but only one of them is under load at a time.
func moveToDevices(places []driver.Place, devices []string) error {
	for i, place := range places {
		target := filepath.Join(devices[i], "data", place.Dir)
		if err := errors.Join(os.MkdirAll(target, 0o700), os.Remove(place.Dir), os.Symlink(target, place.Dir)); err != nil {
			return err
		}
	}
	return nil
}
