package archives_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// ownObjects uses the names of the columns that the view results gained after 0.9.0.
const ownObjects = `
	create table notes (store, variant);
	insert into notes values ('etcd', 'mine');
	create table saved as select * from results limit 0;
	create table log (variant);
	insert into log values ('none');
	create view everything as select * from results where store = 'etcd' and experiment = 1;
	create view grouped as select options ->> 'connections' as connections, count(*) from everything group by connections;
	create view joined as select distinct variant from results join notes using (store);
	create trigger on_run after insert on runs begin
		insert into saved select * from results limit 1;
		update log set variant = n.variant from results, notes n, (select 'own' as connections) where connections = 'own';
	end`

func TestCompatOwnViewsDoNotStopWrites(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for command, logged := range map[string]string{
		"import --published zookeeper-vs-etcd":                                                       "mine",
		"run create-set-delete@1 --store memory --nodes 1 --threads 1 --duration 20ms --warmup 20ms": "mine",
		"archive merge other.db":                                                                     "mine",
		"archive prune experiment:2":                                                                 "none",
		"archive upgrade":                                                                            "none",
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			s := clitest.HistoryShell(t)
			testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "5cb01816"), filepath.Join(s.Dir, "benchctl.db")))
			testenv.Must(t, os.Rename(clitest.ReleaseArchive(t, "9202f77"), filepath.Join(s.Dir, "other.db")))
			s.Change(t, ownObjects)
			const answers = "benchctl sql --format csv 'select * from grouped, joined, everything order by 1, run_id, series'"
			before := s.Must(t, answers)
			s.Must(t, "benchctl "+command)
			if diff := cmp.Diff(before, s.Must(t, answers)); diff != "" {
				t.Error(diff)
			}
			clitest.ExpectMentions(t, s.Must(t, "benchctl sql 'select * from log'"), logged)
			s.Must(t, "benchctl sql 'select connections, variant from main.results'")
		})
	}
}
