package answers_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// slidesOfExperiment lists the slides of each experiment in the manual's archive.
var slidesOfExperiment = map[int][]string{
	1: {"stores", "replication", "threads", "latency"},
	2: {"target", "headroom", "failover"},
}

// setOption returns the statements that make an option the user's choice for a store in an experiment.
func setOption(experiment int, store, name, value string) string {
	return fmt.Sprintf(`update runs set setup = json_set(setup, '$.options.%[3]s', '%[4]s') where experiment = %[1]d and store = '%[2]s';
		update experiments set plan = json_set(plan, '$.runs', json((
			select json_group_array(json(iif(value ->> 'store' = '%[2]s', json_set(value, '$.options.%[3]s', '%[4]s'), value)))
			from json_each(plan, '$.runs')))) where id = %[1]d;`, experiment, store, name, value)
}

func TestLawAChangedSettingIsWhereverItsResultsAre(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		file := bothSuites(t)
		settings := map[int][]string{}
		for experiment := 1; experiment <= 2; experiment++ {
			draw := func(name string) string {
				value := fmt.Sprint(1000*experiment + random.IntN(1000))
				settings[experiment] = append(settings[experiment], name+"="+value)
				return value
			}
			for _, store := range []string{"etcd", "zookeeper"} {
				for _, name := range []string{"election", "snapshots", "quota"}[random.IntN(3):] {
					changeArchive(t, file, setOption(experiment, store, name, draw(name)))
				}
			}
			changeArchive(t, file, fmt.Sprintf("update runs set setup = json_set(setup, '$.env.GOGC', '%s') where experiment = %d and store = 'etcd'", draw("GOGC"), experiment))
			if experiment == 1 {
				changeArchive(t, file, fmt.Sprintf("update runs set params = json_set(params, '$.keys', '%s') where experiment = 1", draw("keys")))
			}
		}
		dir := t.TempDir()
		deck := deckOf(t, dir, file)
		page := writtenReview(dir).read(t, "report.md")
		for experiment, slides := range slidesOfExperiment {
			clitest.ExpectMentions(t, page, settings[experiment]...)
			clitest.ExpectMentions(t, strings.Join(deck["method"], " "), append(settings[experiment], "Local reads can be stale")...)
			for _, name := range slides {
				text := strings.Join(deck[name], " ")
				for _, foreign := range settings[3-experiment] {
					if strings.Contains(text, foreign) {
						t.Errorf("seed %d: %s has %s of the other experiment", seed, name, foreign)
					}
				}
			}
		}
	}
}

func TestADeckNamesTheProductAndItsObservers(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := bothSuites(t)
	changeArchive(t, file, `update runs set store_version = 'ClickHouse Keeper 25.3.1.1' where store = 'zookeeper';
		update runs set guarantees = json_set(guarantees, '$.notes', json_array('the cluster reports 5 members: a, b, c, d, e')) where store = 'zookeeper' and nodes = 3`)
	views := deckOf(t, t.TempDir(), file)
	views["terminal"] = strings.Fields(string(clitest.ArchiveOutput(t, file, "report", "1")))
	for name, texts := range views {
		text := strings.Join(texts, " ")
		clitest.ExpectMentions(t, text, "ClickHouse Keeper")
		if strings.Contains(text, "ZooKeeper") {
			t.Errorf("%s names ZooKeeper: %s", name, text)
		}
		if name == "method" || name == "terminal" {
			clitest.ExpectMentions(t, text, "3 voters and 2 observers")
		}
	}
}

func TestReadsThatTheLeaderAnswersAreNotLocal(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := bothSuites(t)
	changeArchive(t, file, `update runs set store = 'consul', store_version = 'Consul 1.20.0' where store = 'zookeeper';
		update experiments set plan = replace(plan, '"store":"zookeeper"', '"store":"consul"')`)
	consul, etcd, _ := strings.Cut(strings.Join(deckOf(t, t.TempDir(), file, "1")["method"], " "), "etcd")
	clitest.ExpectMentions(t, consul, "the leader answers")
	clitest.ExpectMentions(t, etcd, "local reads")
}
