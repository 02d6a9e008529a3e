package experiment

import "testing"

func TestAnExistingClusterTakesNoLogDirectory(t *testing.T) {
	endpoints := map[string][]string{"etcd": {"127.0.0.1:1"}}
	if (Setup{Endpoints: endpoints, LogDir: []string{"none", "/log"}}).checkLogDir() == nil {
		t.Error("an existing cluster accepts a log directory")
	}
	if err := (Setup{Endpoints: endpoints, LogDir: []string{"none"}}).checkLogDir(); err != nil {
		t.Error(err)
	}
}
