package cmdenv

import (
	"os"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Remedies describes each remedy in terms of the command line. A hint's value, if it has one,
// follows the text.
var Remedies = [usererr.Count]string{
	usererr.NameStore:           "name at least one with --store",
	usererr.ChangeRepeat:        "change --repeat",
	usererr.ChangeThreads:       "change --threads",
	usererr.ChangeNodes:         "change --nodes",
	usererr.ChangeOption:        "remove that --option, or add the store to --store",
	usererr.OtherDataDir:        "fix the directory, or start over with another --data-dir",
	usererr.OtherLogDir:         "fix the log directory, or start over with another --log-dir",
	usererr.FreeDataDir:         "free some space there, or start over with another --data-dir",
	usererr.LongerReadyTimeout:  "allow more time with --ready-timeout",
	usererr.LocalLoad:           "omit --hosts",
	usererr.SeparateNodes:       "omit --hosts, or pass an --option that runs the nodes as processes",
	usererr.RemoteLoad:          "generate the load on the nodes' network, with --hosts ",
	usererr.FewerHosts:          "use more --threads or fewer --hosts",
	usererr.ReachableNodes:      "place the nodes with --node-hosts, or use an existing cluster with --endpoints",
	usererr.AllowChangedPlugin:  "restore that binary, or pass --allow-changed-plugin to continue with a warning on each new run",
	usererr.GiveStorageLimit:    "to write more, look up each SIZE on the fullest server (a guess can take it down), and pass --storage-limit ",
	usererr.GiveConnectionLimit: "if the servers accept more, pass their setting as --connection-limit N",
	usererr.FewerConnections:    "the same rates fit with --param ",
	usererr.AllowEffects:        "use a cluster without other clients, or pass --allow ",
	usererr.AllowHazards:        "to run anyway, pass --allow ",
	usererr.ListMembers:         "list every member in --endpoints, separated by commas",
	usererr.TrustPlan:           "review the plan, then pass --trust-plan",
	usererr.NameImage:           "add --kube-image with an image that has a shell, such as debian:stable-slim (see docs/guides/hosts.md)",
	usererr.OtherStores:         "install one, or name others with --store",
	usererr.AcceptDifference:    "to judge the thresholds anyway, pass --accept ",
	usererr.MatchStore:          "change the endpoints, or use --store ",
	usererr.GiveTarget:          "pass it with --require",
	usererr.AllowOverload:       "give that duration with --duration, or pass --allow overload",
	usererr.ChangeTimeout:       "to limit the time of a request, pass --timeout",
	usererr.ChooseWarmUp:        "to keep the plugin as it is, choose a warm-up with --warmup",
	usererr.LimitPods:           "set the pods' limits with --kube-patch",
	usererr.RunThrough:          "run ",

	usererr.LongerRuns: "lengthen the runs with --duration, or follow a metric that needs fewer operations, as with --metric throughput",
	usererr.InspectRun: "`benchctl show RUN` gives the cause; if operations timed out, raise --timeout; " +
		"to find where operations began to fail, pass --metric error-rate",
	usererr.WorkingEnd: "if operations timed out, allow more time with --timeout; " +
		"otherwise read `benchctl show RUN`, and choose an end whose runs complete",
	usererr.FreshBisection: "remove the cause and pass --fresh, or choose another --metric",

	usererr.CreateArchive:        "run `benchctl run` first, or choose an archive with --archive",
	usererr.CreateArchiveDir:     "create the directory, or choose another path with --archive",
	usererr.OtherArchive:         "choose another path with --archive",
	usererr.WritableArchive:      "make it writable, or choose another path with --archive",
	usererr.LocalArchive:         "choose a path on a local disk with --archive",
	usererr.RepairArchive:        "`benchctl archive verify --repair` removes the corrupt runs and keeps a copy of the original",
	usererr.ReplaceFile:          "choose another file, or pass --replace",
	usererr.RaiseWorkloadVersion: "choose another archive with --archive, or raise the workload's version to ",
	usererr.ListUnprunedRuns:     "list them with `benchctl sql \"select id from runs where pruned_at is null\"`",

	usererr.RunSweep:        "record a sweep with `benchctl run --param NAME=VALUE,VALUE`",
	usererr.RunNodeCounts:   "select more runs, or record some with `benchctl run --nodes 1,3,5`",
	usererr.RunThreadCounts: "select other runs, or record some with `benchctl run --threads 1,10`",
	usererr.RunFaults:       "select other runs, or record some with `benchctl run read-write --nodes 3 --fault kill:leader@5s --duration 20s`",
	usererr.ChooseOver:      "choose one, as in --over ",
	usererr.ChangeOver:      "change --over",
	usererr.LabelRuns:       "omit --over to plot over time, or label runs with `benchctl run --label KEY=VALUE`",
	usererr.ChangeBy:        "change --by",
	usererr.ChangeYRange:    "change --y-range",
	usererr.PositiveYRange:  "change --y-range, or pass --y-log=false",
	usererr.NoXScale:        "omit --x-log",
	usererr.LinearX:         "omit --x-log, or select only values above 0",
	usererr.LinearY:         "omit --y-log",
	usererr.LargerChart:     "enlarge it with --size, or select fewer runs",
}

// Hinted returns an error's message followed by its hints. If the message has several
// lines, for example because it quotes a log, each hint is put on a separate line.
func Hinted(err error) string {
	text, separator := input.FewLines(secret.Input.Hide(err.Error())), "; "
	if strings.Contains(text, "\n") {
		separator = "\nhint: "
	}
	for _, h := range usererr.HintOf(err) {
		if h.Remedy == usererr.FewerConnections {
			h.Value = strings.ReplaceAll(h.Value, " ", " --param ")
		}
		if h.Remedy == usererr.RunThrough {
			h.Value = "`" + commandThrough(h.Value, os.Args) + "`"
		}
		text += separator + Remedies[h.Remedy] + h.Value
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
