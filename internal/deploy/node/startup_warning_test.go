package node

import (
	"strings"
	"testing"
)

func TestStartupWarning(t *testing.T) {
	const log = `7:M 04 Jan 2027 11:00:00.000 # WARNING: The TCP backlog setting of 8192 cannot be enforced
7:M 04 Jan 2027 11:00:00.000 # WARNING Without overcommit, a background save may fail
7:M 04 Jan 2027 11:00:00.000 # You requested maxclients of 99999
{"level":"warn","ts":"2027-01-04","caller":"flags/flag.go:93","msg":"unrecognized environment variable","environment-variable":"ETCD_OLD_LIMIT=1"}
{"level":"info","ts":"2027-01-04","msg":"starting","warning-apply-duration":"1s","error":"none","snapshot-count":5}
[main] WARN org.apache.zookeeper.FilePadding - 16M is not a valid value for preAllocSize
2027-01-04 [WARN]  agent: The 'ui' field is deprecated`
	c := &Cluster{nodes: []*member{{Name: "a"}}}
	c.readStartup.Do(func() { c.startupLogs = map[string]string{"a": log} })
	for setting, want := range map[string]bool{
		"tcp-backlog=8192": true,
		"maxclients=99999": true,
		"ETCD_OLD_LIMIT=1": true,
		"preAllocSize=16M": true,
		"ui=true":          true,
		"save=60 1":        false,
		"ETCD_OLD=1":       false,
		"snapshot-count=5": false,
		"hz=10":            false,
	} {
		key, value, _ := strings.Cut(setting, "=")
		if got := c.StartupWarning(key, value); (got != "") != want || strings.Contains(got, "2027") {
			t.Errorf("%s: %q", setting, got)
		}
	}
}
