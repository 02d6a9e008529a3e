package nextcommand

import "testing"

func TestBisectedRevisions(t *testing.T) {
	for name, c := range map[string]struct {
		store     string
		good, bad Server
		want      [2]string
	}{
		"releases":          {"etcd", Server{Version: "etcd 3.5.15"}, Server{Version: "etcd 3.5.16"}, [2]string{"v3.5.15", "v3.5.16"}},
		"same version":      {"etcd", Server{Version: "etcd 3.5.15"}, Server{Version: "etcd 3.5.15"}, [2]string{}},
		"development build": {"etcd", Server{Version: "etcd 3.6.0"}, Server{Version: "etcd 3.7.0-alpha.0"}, [2]string{"v3.6.0", ""}},
		"unknown":           {"doozer", Server{}, Server{}, [2]string{}},
		"commits":           {"etcd", Server{"etcd 3.5.15", "abc1234"}, Server{"etcd 3.5.16", "def5678"}, [2]string{"abc1234", "def5678"}},
		"one commit":        {"etcd", Server{Version: "etcd 3.5.15"}, Server{"etcd 3.5.16", "def5678"}, [2]string{"v3.5.15", "def5678"}},
		"shared commit":     {"etcd", Server{"etcd 3.5.15", "abc1234"}, Server{"etcd 3.5.16", "abc1234"}, [2]string{"v3.5.15", "v3.5.16"}},
		"no prefix":         {"redis", Server{Version: "Redis 7.2.4"}, Server{Version: "Valkey 8.0.1"}, [2]string{"7.2.4", "8.0.1"}},
		"backend":           {"kine", Server{Version: "kine v0.13.1 on PostgreSQL"}, Server{Version: "kine v0.14.0 on PostgreSQL"}, [2]string{"v0.13.1", "v0.14.0"}},
	} {
		if good, bad := (Bisection{Store: c.store, Good: c.good, Bad: c.bad}).revisions(); [2]string{good, bad} != c.want {
			t.Errorf("%s: got %q and %q, want %q", name, good, bad, c.want)
		}
	}
}
