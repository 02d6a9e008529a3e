package main

import (
	"os"
	"strings"

	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// remedies describes each remedy in terms of the command line. A hint's value, if it has one,
// follows the text.
var remedies = [hint.Count]string{
	hint.NameStore:           "name at least one with --store",
	hint.ChangeRepeat:        "change --repeat",
	hint.ChangeThreads:       "change --threads",
	hint.ChangeNodes:         "change --nodes",
	hint.ChangeOption:        "remove that --option, or add the store to --store",
	hint.OtherDataDir:        "fix the directory, or start over with another --data-dir",
	hint.OtherLogDir:         "fix the log directory, or start over with another --log-dir",
	hint.FreeDataDir:         "free some space there, or start over with another --data-dir",
	hint.LongerReadyTimeout:  "allow more time with --ready-timeout",
	hint.LocalLoad:           "omit --hosts",
	hint.SeparateNodes:       "omit --hosts, or pass an --option that runs the nodes as processes",
	hint.RemoteLoad:          "generate the load on the nodes' network, with --hosts ",
	hint.FewerHosts:          "use more --threads or fewer --hosts",
	hint.ReachableNodes:      "place the nodes with --node-hosts, or use an existing cluster with --endpoints",
	hint.AllowChangedPlugin:  "restore that binary, or pass --allow-changed-plugin to continue with a warning on each new run",
	hint.GiveStorageLimit:    "to write more, look up each SIZE on the fullest server (a guess can take it down), and pass --storage-limit ",
	hint.GiveConnectionLimit: "if the servers accept more, pass their setting as --connection-limit N",
	hint.FewerConnections:    "the same rates fit with --param ",
	hint.AllowEffects:        "use a cluster without other clients, or pass --allow ",
	hint.AllowHazards:        "to run anyway, pass --allow ",
	hint.TrustPlan:           "review the plan, then pass --trust-plan",
	hint.NameImage:           "add --kube-image with an image that has a shell, such as debian:stable-slim (see docs/guides/hosts.md)",
	hint.OtherStores:         "install one, or name others with --store",
	hint.AcceptDifference:    "to judge the thresholds anyway, pass --accept ",
	hint.MatchStore:          "change the endpoints, or use --store ",
	hint.GiveTarget:          "pass it with --require",
	hint.AllowOverload:       "give that duration with --duration, or pass --allow overload",
	hint.ChangeTimeout:       "to limit the time of a request, pass --timeout",
	hint.LimitPods:           "set the pods' limits with --kube-patch",
	hint.RunThrough:          "run ",

	hint.LongerRuns: "lengthen the runs with --duration, or follow a metric that needs fewer operations, as with --metric throughput",
	hint.InspectRun: "`benchctl show RUN` gives the cause; if operations timed out, raise --timeout; " +
		"to find where operations began to fail, pass --metric error-rate",
	hint.WorkingEnd:     "if operations timed out, allow more time with --timeout; otherwise read `benchctl show RUN`, and choose an end whose runs complete",
	hint.FreshBisection: "remove the cause and pass --fresh, or choose another --metric",

	hint.CreateArchive:        "run `benchctl run` first, or choose an archive with --archive",
	hint.CreateArchiveDir:     "create the directory, or choose another path with --archive",
	hint.OtherArchive:         "choose another path with --archive",
	hint.WritableArchive:      "make it writable, or choose another path with --archive",
	hint.LocalArchive:         "choose a path on a local disk with --archive",
	hint.RepairArchive:        "`benchctl archive verify --repair` removes the corrupt runs and keeps a copy of the original",
	hint.ReplaceFile:          "choose another file, or pass --replace",
	hint.RaiseWorkloadVersion: "choose another archive with --archive, or raise the workload's version to ",
	hint.ListUnprunedRuns:     "list them with `benchctl sql \"select id from runs where pruned_at is null\"`",

	hint.RunSweep:        "record a sweep with `benchctl run --param NAME=VALUE,VALUE`",
	hint.RunNodeCounts:   "select more runs, or record some with `benchctl run --nodes 1,3,5`",
	hint.RunThreadCounts: "select other runs, or record some with `benchctl run --threads 1,10`",
	hint.RunFaults:       "select other runs, or record some with `benchctl run read-write --nodes 3 --fault kill:leader@5s --duration 20s`",
	hint.ChooseOver:      "choose one, as in --over ",
	hint.ChangeOver:      "change --over",
	hint.LabelRuns:       "omit --over to plot over time, or label runs with `benchctl run --label KEY=VALUE`",
	hint.ChangeBy:        "change --by",
	hint.ChangeYRange:    "change --y-range",
	hint.PositiveYRange:  "change --y-range, or pass --y-log=false",
	hint.NoXScale:        "omit --x-log",
	hint.LinearX:         "omit --x-log, or select only values above 0",
	hint.LinearY:         "omit --y-log",
	hint.LargerChart:     "enlarge it with --size, or select fewer runs",
}

// hinted returns an error's message followed by its hints. If the message has several
// lines, for example because it quotes a log, each hint is put on a separate line.
func hinted(err error) string {
	text, separator := input.FewLines(secret.Input.Hide(err.Error())), "; "
	if strings.Contains(text, "\n") {
		separator = "\nhint: "
	}
	for _, h := range hint.Of(err) {
		if h.Remedy == hint.FewerConnections {
			h.Value = strings.ReplaceAll(h.Value, " ", " --param ")
		}
		if h.Remedy == hint.RunThrough {
			h.Value = "`" + commandThrough(h.Value, os.Args) + "`"
		}
		text += separator + remedies[h.Remedy] + h.Value
	}
	return text
}

// commandThrough returns benchctl's command line, with secrets masked, as the arguments of another command.
func commandThrough(command string, args []string) string {
	words := secret.Input.Args(args)
	path, err := os.Executable()
	if err == nil && strings.HasPrefix(command, "sudo") { // sudo has a PATH of its own
		words[0] = path
	}
	for _, word := range words {
		command += " " + escape.Shell(word)
	}
	return command
}
