package nextcommand

import "testing"

func TestFingerprint(t *testing.T) {
	for name, c := range map[string]struct {
		a, b string
		same bool
	}{
		"version":          {"suite run sizing lock", "suite run sizing@2 lock@1", true},
		"default workload": {"run", "run create-set-delete@1", true},
		"order and form":   {"run lock --store a,b --paired --duration 1s", "-v run --paired=true --param 'duration=1s' --store=b --store a -- lock", true},
		"a rate":           {"run lock --rate 100,200", "run lock --param rate=200,100", true},
		"labels":           {"run lock --label 'build=a b'", "run lock --label=night=2 --seed 7", true},
		"outputs":          {"--archive a.db run lock --report 1.md --json", "run --dry-run lock --archive /b.db", true},
		"directory":        {"run /builds/1/job.yaml", "run job.yaml", true},
		"binaries":         {"suite run etcd-release bundled /1/etcd", "suite run etcd-release /1/etcd /2/etcd-2", true},
		"option's value":   {"run lock --option etcd.binary=/1/etcd", "run lock --option etcd.binary=/2/etcd", true},
		"masked secret":    {"run lock --env TOKEN=hunter2", "run lock --env 'TOKEN=(secret)'", true},
		"rented hosts":     {"run lock --hosts ssh:a", "run lock --hosts ssh:b", true},
		"workload":         {"run lock", "run election", false},
		"suite's workload": {"suite run sizing lock", "suite run sizing", false},
		"file":             {"run job@a.yaml", "run job@b.yaml", false},
		"form of a suite":  {"suite run --thorough sizing", "suite run sizing", false},
		"threads":          {"run lock --threads 1", "run lock --threads 2", false},
		"parameter":        {"run lock --param a=1 --param b=2", "run lock --param a=2 --param b=1", false},
		"another option":   {"run lock --option etcd.a=1", "run lock --option etcd.b=1", false},
		"existing cluster": {"run lock --endpoints a", "run lock", false},
	} {
		a, b := Fingerprint("benchctl "+c.a), Fingerprint("benchctl "+c.b)
		if a == "" || b == "" || (a == b) != c.same {
			t.Errorf("%s: %q and %q, want the same: %t", name, a, b, c.same)
		}
	}
	for _, command := range []string{"", "benchctl import run", "benchctl bisect lock", "benchctl suite run", "my-program"} {
		if got := Fingerprint(command); got != "" {
			t.Errorf("%q has the fingerprint %s", command, got)
		}
	}
}

func TestFingerprintWithoutOptions(t *testing.T) {
	plain := FingerprintWithoutOptions("benchctl run lock --threads 2")
	for flags, same := range map[string]bool{
		"--option etcd.a=1":                       true,
		"--option=etcd.a=1,2 --option 'etcd.b=x'": true,
		"--option etcd.a=1 --threads 3":           false,
		"--param option=1":                        false,
		"--env GOGC=400":                          false,
	} {
		if got := FingerprintWithoutOptions("benchctl run lock --threads 2 " + flags); (got == plain) != same {
			t.Errorf("%s: want the same fingerprint: %t", flags, same)
		}
	}
}
