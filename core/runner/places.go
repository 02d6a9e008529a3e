package runner

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/internal/commands/launcher"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// answerWithin is the timeout for connecting to an endpoint.
const answerWithin = 2 * time.Second

// Check finds further problems that would make a run fail at its start: an unwritable
// archive, an unusable data directory or an unreachable external cluster. It returns a
// review of each external cluster.
func (j *Job) Check(ctx context.Context) (reviews []experiment.SafetyReview, err error) {
	if err := archive.CheckWritable(ctx, j.runner.archivePath()); err != nil {
		return nil, err
	}
	if err := j.checkDataDir(ctx); err != nil {
		return nil, err
	}
	j.noteArchived(ctx)
	var clusters []string
	var admitted []experiment.Admission
	known := map[int]experiment.Admission{}
	sides := j.Plan.Sides()
	for _, run := range j.Runs {
		run = j.Plan.Runs[run.Position] // with its options resolved
		if len(run.Endpoints) == 0 {
			continue
		}
		cluster := clusterName(run)
		if !slices.Contains(clusters, cluster) {
			clusters = append(clusters, cluster)
			if j.declared[run.Deployment()].setup.Bool(driver.OptionSkipVerify) {
				j.runner.warn(warning.Line(warning.TLSUnverified.New()))
			}
			if err := j.checkEndpoints(ctx, run.Store, run.Endpoints); err != nil {
				return nil, err
			}
		}
		a, ok := known[sides[run.Position]]
		if !ok {
			if a, err = j.admit(ctx, run); err != nil {
				return nil, launcher.AsUsage(err)
			}
			known[sides[run.Position]] = a
		}
		admitted = append(admitted, a)
	}
	j.noteLeftovers(ctx)
	for len(admitted) > 0 {
		cluster := experiment.ReviewSafety(admitted[:1])
		own := slices.DeleteFunc(slices.Clone(admitted), func(a experiment.Admission) bool { return !cluster.Covers(a.Run) })
		admitted = slices.DeleteFunc(admitted, func(a experiment.Admission) bool { return cluster.Covers(a.Run) })
		if err := j.Plan.CheckResources(own); err != nil {
			return nil, launcher.AsUsage(err)
		}
		reviews = append(reviews, experiment.ReviewSafety(own))
	}
	return reviews, nil
}

func clusterName(run experiment.Run) string {
	return run.Store + " " + strings.Join(run.Endpoints, " ")
}

// identifyClusters lets the plan find out which of its existing clusters are the same, before any of
// them gets a budget.
func (j *Job) identifyClusters(ctx context.Context) {
	named := map[string]experiment.Run{}
	for _, run := range j.Runs {
		if usesExistingCluster(run) {
			named[clusterName(run)] = j.Plan.Runs[run.Position] // with its options resolved
		}
	}
	if len(named) < 2 {
		return
	}
	for _, run := range named {
		_, _ = j.admit(ctx, run) // each run is admitted again before it writes, and reports a failure then
	}
}

// admit inspects a run's external cluster. Only the driver can check the protocol, the TLS
// settings and the credentials.
func (j *Job) admit(ctx context.Context, run experiment.Run) (a experiment.Admission, err error) {
	plugin, err := j.launch(ctx, run)
	if err != nil {
		return a, err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	description, err := plugin.Setups.Describe(ctx)
	if err != nil {
		return a, err
	}
	setup, err := j.Plan.DriverSetup(description, run)
	if err != nil {
		return a, err
	}
	return j.Plan.Admit(ctx, run, description, plugin, setup)
}

// checkDataDir fails if nodes cannot keep their data in the plan's directory.
func (j *Job) checkDataDir(ctx context.Context) error {
	directory := j.Plan.DataHere()
	if _, err := machine.Read(ctx, directory); err != nil || !j.deploys {
		return err
	}
	_, err := host.Fsync(directory)
	return err
}

// warnOfDataInMemory warns before the first run if local nodes will keep their data in memory,
// or on a disk although it is meant to be in memory.
func (j *Job) warnOfDataInMemory(ctx context.Context) {
	if !j.deploys {
		return
	}
	directory := j.Plan.DataHere()
	e, err := machine.Read(ctx, directory) // an unusable directory is reported later
	switch inMemory := machine.KeptInMemory(e.Filesystem); {
	case err != nil || inMemory == j.Plan.EmulatesDisksInMemory():
	case !inMemory:
		j.runner.warn(fmt.Sprintf("/dev/shm is unusable or too small for the emulated disks, so they will keep their data in %s, "+
			"where a stall of the real disk can cause a miss", directory))
	default:
		j.runner.warn(fmt.Sprintf("the nodes will keep their data in memory (%s at %s), so the results will not describe a real disk", e.Filesystem, directory))
	}
}

// checkEndpoints connects to each endpoint of a store. It warns if some are unreachable,
// and fails if all are.
func (j *Job) checkEndpoints(ctx context.Context, store string, endpoints []string) error {
	from, err := j.loadHost(ctx)
	if err != nil {
		return err
	}
	where := ""
	if from != nil {
		where = " from " + j.loadHostName()
	}
	failures := make([]error, len(endpoints))
	done := make(chan int)
	for i, endpoint := range endpoints {
		go func() {
			failures[i] = dialEndpoint(ctx, cmp.Or(from, host.This), endpoint)
			done <- i
		}()
	}
	for range endpoints {
		<-done
	}
	if !slices.Contains(failures, nil) {
		return fmt.Errorf("%s does not answer at %s%s: %w", store, strings.Join(endpoints, ", "), where, failures[0])
	}
	for i, err := range failures {
		if err != nil {
			j.runner.warn(fmt.Sprintf("%s does not answer at %s%s: %v", store, endpoints[i], where, err))
		}
	}
	return nil
}

// dialEndpoint returns an error if an endpoint does not accept a TCP connection.
func dialEndpoint(ctx context.Context, from host.Host, endpoint string) error {
	if strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:") {
		return nil // the driver checks the socket
	}
	address := endpoint
	if u, err := url.Parse(endpoint); err == nil && u.Host != "" {
		address = u.Host
	}
	if _, _, err := net.SplitHostPort(address); err != nil {
		return nil // only the driver knows the default port
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	connection, err := from.Dial(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return connection.Close()
}
