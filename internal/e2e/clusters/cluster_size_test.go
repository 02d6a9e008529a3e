package clusters_test

import (
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestStoresAreComparedAtTheSizeThatAClusterReports(t *testing.T) {
	t.Parallel()
	c := newHazardCluster(t, sharedEtcd)
	one, reads := c.Endpoints()[:1], c.workload("mix: {list: 1}")
	const sizes = "select store, nodes, json_extract(setup, '$.nodes') from runs order by store"

	compared := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", reads, "--threads", "1", "--store", "etcd,raftembed,memory", "--endpoints", "etcd="+one[0])
	compared.Wait()
	expectComplete(compared, 3)
	compared.Expect(sizes, "etcd,3,1\nmemory,1,1\nraftembed,3,3")

	for _, nodes := range []string{"1", "3"} { // the setup stays the same, and so does the series
		c.run(one, reads, "--nodes", nodes).Expect(sizes, "etcd,3,1")
	}
	expectNoRun(c.run(one, reads, "--nodes", "5"))
}
