package suites

import (
	"io/fs"
	"regexp"
	"testing"

	"github.com/benchctl/benchctl/core/experiment"
)

// TestReleasedSuitesAreUnchanged checks that no suite's file has changed, and that each
// file names exact workload versions. The hashes of those workloads are checked
// separately.
func TestReleasedSuitesAreUnchanged(t *testing.T) {
	released := map[string]string{
		"capacity@1.thorough":       "cab5de16c28995d5365b5ed4c60ca8e52b56ef0665e29b98759c8f08959a6341",
		"capacity@1.quick":          "567fd25fbe6d447f27ce410d68f360fb48a9cc4e08b7d078f224f67e7d02dea7",
		"choose-a-store@1.quick":    "2e297e71b849fccd700ac8beb0cacdaa2924602ee44d84d191d3d68a78e9797f",
		"choose-a-store@1.thorough": "44c737950c185e3793408d02c32de78f9d6c6fa8efe61125b50dc596cfbc7730",
		"compare-stores@1.quick":    "fd497919f71425a2ac1581ba5bb8387c0891d96bd102d49f61143bd1b8c03cb8",
		"compare-stores@1.thorough": "f8329f671ef2a841032395e88fad3582b49f2c0a00a0b083acbe306dc78a37ba",
		"compare-stores@2.quick":    "17376699684654138a24b9e95c60ae2cb3c8abfb4275bbd5b93aa24f4835214e",
		"compare-stores@2.thorough": "b38db9f928f499e6bdfa7c87cd37cce9c8162b609fb551653e23122db92789e6",
		"compare-stores@3.quick":    "136dead26b237be977ab8409394d15be8809594c04726a50e886c676f07614c9",
		"compare-stores@3.thorough": "f1279f14759d9232ff00bf8123315ad69eb4c582641ebb5537f764c356e69782",
		"compare-stores@4.quick":    "5fb8da7d45ed2568084d25170d06dd13b9be47c48cb8a4c921b006235cd32078",
		"compare-stores@4.thorough": "8816ad06b0857afe6f4012a43516bba948d48d5dfb5ac192b292124dba039c1e",
		"compare-stores@5.quick":    "a2ffe794cbe0d64f01800adf2ef5e06b56c0b6dd6bc6d6a6a62634026576a864",
		"compare-stores@5.thorough": "c5652406bb3b2acb241efef0f5d890d2ded1bdc089574604c84fe1d6a99e2fc5",
		"etcd-release@1.quick":      "494893c205f579299ba1fb08cdfaf500eaed7c6af4842fd97fe3397bb69d1507",
		"etcd-release@1.thorough":   "3933def6400721941c636ada988ca8ad1b09ad6837501516580488a3867fe6b2",
		"choose-a-store@2.quick":    "1badf82cb58fc805da03068f5bd7ed9a49b6bcec8efc22fa9c1c0f9ee05a93a4",
		"choose-a-store@2.thorough": "d52a168298e94770098d7499ae95600e3e9cd8d01450dd3b3cce8d6dc72f3ef0",
		"etcd-release@2.quick":      "934abad03ded4bfe2eeb94d11cb2d052e9c6c31c56cbc60fb4cbd9b297da853a",
		"etcd-release@2.thorough":   "374deb0c6e6b91586a1ecd7c7bff0b9c0494b529eb4c74dd0693798957a94734",
		"etcd-release@3.quick":      "976640aadb142db8c01daf3fee30febefbeecac9e690df02c116b9ba8935a3d1",
		"etcd-release@3.thorough":   "2797440081cd052359a92cf80e6f9b3d8e8b3aa8ae3386b09500159abbf2e38d",
		"choose-a-store@3.quick":    "71aad6355b5ff2d2fac5df2ec6c442820e960199f0e306388404cb3131477775",
		"choose-a-store@3.thorough": "f1be2bd6b1c82012922430c6db70ea3f68c9272ea0bfdf90f125916fb1568865",
		"etcd-release@4.quick":      "f1315ef1672eab00cd29390b2975ea1a381c52630e020672c45af7e24d83918c",
		"etcd-release@4.thorough":   "7584b0e7496631f4de710fe4ae9c60edb01ad1c35409fef11ed6b778956e3664",
		"sizing@1.quick":            "9c10ed86b13d44babd1779ac37ccb42e09c9b1f1ea7f94717ae162d61ee7f8db",
		"sizing@1.thorough":         "4f333f035bfd4f2aee6c5425d2179d3405ae1f9fe1700049f8b8e5fcb9441ea2",
		"sizing@2.quick":            "424cea42677edd431edf05eaeac483a547d46ccd170d67dc1f47653a0fa691f5",
		"sizing@2.thorough":         "d54ecb9b2b5798419e9205ac8ea925b6c39b3be2d05c696ca5367c9981d9d01f",
		"sizing@3.quick":            "b6cf790c12707bbab7ccc2d86873eea7bc5bef69a358ed3910d9c35c42c332bb",
		"sizing@3.thorough":         "a81c2e753a3bb33991746396ee891f5ef1bc3c9efd22b03d084e42d729853842",
		"sizing@4.quick":            "b6cf790c12707bbab7ccc2d86873eea7bc5bef69a358ed3910d9c35c42c332bb",
		"sizing@4.thorough":         "936acb7df0e6173c8ddd05546f2348e06b0decfdb50019f17c413df270a2c392",
		"sizing@5.quick":            "b6cf790c12707bbab7ccc2d86873eea7bc5bef69a358ed3910d9c35c42c332bb",
		"sizing@5.thorough":         "936acb7df0e6173c8ddd05546f2348e06b0decfdb50019f17c413df270a2c392",
	}
	unversioned := regexp.MustCompile(`workload: [a-z-]+[^a-z@-]`)
	for _, s := range shipped {
		for _, form := range []string{Quick, Thorough} {
			spec, err := s.Spec(form)
			if err != nil {
				t.Fatal(err)
			}
			if want := released[s.Ref()+"."+form]; spec.Suite.SHA256 != want {
				t.Errorf("%s, %s has hash %s, was released with %q: add a new version", s.Ref(), form, spec.Suite.SHA256, want)
			}
			if ref := unversioned.FindString(spec.Source); ref != "" {
				t.Errorf("%s, %s: %q has no version", s.Ref(), form, ref)
			}
			if spec.Sizing != nil {
				spec.Require = []string{"p99<50ms"} // the user supplies the target
			}
			if _, err := experiment.NewPlan(spec); err != nil {
				t.Errorf("%s, %s: %v", s.Ref(), form, err)
			}
			for _, w := range spec.Workloads {
				if w.Axis == nil {
					continue
				}
				alone := spec
				if err = alone.ChooseAxes([]string{w.Axis.Name}); err == nil {
					_, err = experiment.NewPlan(alone)
				}
				if err != nil {
					t.Errorf("%s, %s, axis %s alone: %v", s.Ref(), form, w.Axis.Name, err)
				}
			}
		}
	}
	if all, _ := fs.Glob(files, "*"); len(all) != 2*len(shipped) || len(all) != len(released) {
		t.Errorf("%d files for %d suites and %d hashes", len(all), len(shipped), len(released))
	}
}

func TestEveryReleasedParameterOfCompareStoresWorks(t *testing.T) {
	for param, want := range map[string]string{
		"reads":    "put-get-mix@1",
		"keys":     "put-then-get@2",
		"size":     "put-then-get@2",
		"duration": "put-then-get@2",
		"warmup":   "put-then-get@2",
	} {
		suite, err := Find("compare-stores")
		if err != nil {
			t.Fatal(err)
		}
		spec, err := suite.Spec(Quick)
		if err != nil {
			t.Fatal(err)
		}
		err = suite.SetMix(&spec, []string{param + " =90"})
		got := spec.Workloads[0].Definition
		if err != nil || got.Ref() != want || !got.Takes(param) {
			t.Errorf("%s: workload %s, error %v; want %s with that parameter", param, got.Ref(), err, want)
		}
	}
}
