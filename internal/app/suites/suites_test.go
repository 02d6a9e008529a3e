package suites

import (
	"io/fs"
	"regexp"
	"testing"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// TestReleasedSuitesAreUnchanged checks that no suite's file has changed, and that each
// file names exact workload versions. The hashes of those workloads are checked
// separately.
func TestReleasedSuitesAreUnchanged(t *testing.T) {
	released := map[string]string{
		"capacity@1.thorough":       "cab5de16c28995d5365b5ed4c60ca8e52b56ef0665e29b98759c8f08959a6341",
		"capacity@1.quick":          "567fd25fbe6d447f27ce410d68f360fb48a9cc4e08b7d078f224f67e7d02dea7",
		"compare-stores@5.quick":    "a2ffe794cbe0d64f01800adf2ef5e06b56c0b6dd6bc6d6a6a62634026576a864",
		"compare-stores@5.thorough": "c5652406bb3b2acb241efef0f5d890d2ded1bdc089574604c84fe1d6a99e2fc5",
		"etcd-release@3.quick":      "976640aadb142db8c01daf3fee30febefbeecac9e690df02c116b9ba8935a3d1",
		"etcd-release@3.thorough":   "2797440081cd052359a92cf80e6f9b3d8e8b3aa8ae3386b09500159abbf2e38d",
		"choose-a-store@3.quick":    "71aad6355b5ff2d2fac5df2ec6c442820e960199f0e306388404cb3131477775",
		"choose-a-store@3.thorough": "f1be2bd6b1c82012922430c6db70ea3f68c9272ea0bfdf90f125916fb1568865",
		"choose-a-store@4.quick":    "acb8bb7a5c4589b96b2b041a23a1750805b79a4d5f1639957b678d9fa0dac25e",
		"choose-a-store@4.thorough": "fb5695f50266391e41108f32ea10f585e57002e497803a12b184460b9d02c9fa",
		"etcd-release@4.quick":      "f1315ef1672eab00cd29390b2975ea1a381c52630e020672c45af7e24d83918c",
		"etcd-release@4.thorough":   "7584b0e7496631f4de710fe4ae9c60edb01ad1c35409fef11ed6b778956e3664",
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
	if all, _ := fs.Glob(design.SuiteFiles, "suites/*"); len(all) != 2*len(shipped) || len(all) != len(released) {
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
