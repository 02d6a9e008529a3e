// Package experimentplan describes the design of an experiment: its archived plan, which of its runs
// share a cluster or a series, and the kind that decides how many of them are executed. The
// executor and the statistics both take these from here, so they cannot disagree.
package experimentplan

import (
	"bytes"
	"encoding/json"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/internal/values/dimension"
)

var runDimensions = dimension.FieldsOf[Run]()

// FirstVersion is the lowest version of the plan format. Later versions only add fields.
const FirstVersion = 1

// LatestVersion returns the version with which plans are written. A new dimension raises it, so
// that an older benchctl refuses to resume a plan that it would execute wrongly.
func LatestVersion() int {
	latest := FirstVersion
	for _, d := range dimension.All {
		latest = max(latest, d.PlanVersion)
	}
	return latest
}

// Plan is the archived plan of an experiment, which docs/format/archive.md describes. The plan of
// an import has no version and no runs.
type Plan struct {
	Version int `json:"version"`
	Terms
	Runs []Run `json:"runs"`
	// Secrets distinguishes the masked values of a setting. By variable, it lists the number of
	// each run's value.
	Secrets map[string][]int `json:"secret_numbers,omitempty"`
	// Unshuffled lists the positions of the first repeat in the order of the spec's lists, from
	// which an extension shuffles further repeats.
	Unshuffled []int `json:"unshuffled,omitempty"`
	// End, unless it is 0, is the position at which an extension was ended. The runs from there on
	// are cancelled, but stay in the plan because the statistics depend on them.
	End int `json:"end,omitempty"`
}

// Terms are the settings shared by all runs. Package experiment explains their fields, and those
// of the types below.
type Terms struct {
	Name            string               `json:"name,omitempty"`
	Summary         string               `json:"summary,omitempty"`
	Source          string               `json:"source,omitempty"`
	Seed            uint64               `json:"seed"`
	Labels          map[string]string    `json:"labels,omitempty"`
	Timeout         time.Duration        `json:"timeout_ns"`
	ReadyTimeout    time.Duration        `json:"ready_timeout_ns,omitempty"`
	Verify          load.Verify          `json:"verify,omitempty"`
	KeyPrefix       string               `json:"key_prefix,omitempty"`
	Allow           []load.Effect        `json:"allow,omitempty"`
	NamedLimits     map[string]int64     `json:"named_limits_bytes,omitempty"`
	StorageLimit    int64                `json:"storage_limit_bytes,omitempty"`
	FreeSpace       int64                `json:"free_space_bytes,omitempty"`
	MaxClients      int                  `json:"connection_limit,omitempty"`
	DataDir         string               `json:"data_dir,omitempty"`
	Hosts           []string             `json:"hosts,omitempty"`
	KeepData        bool                 `json:"keep_data,omitempty"`
	ReuseClusters   bool                 `json:"reuse_clusters,omitempty"`
	UntilDecided    float64              `json:"until_decided,omitempty"`
	Budget          time.Duration        `json:"budget_ns,omitempty"`
	Precision       float64              `json:"precision,omitempty"`
	Paired          bool                 `json:"paired,omitempty"`
	Require         []string             `json:"require,omitempty"`
	Scorecard       bool                 `json:"scorecard,omitempty"`
	Gate            *Gate                `json:"gate,omitempty"`
	Capacity        *Search              `json:"capacity,omitempty"`
	Sizing          []float64            `json:"sizing,omitempty"`
	Skipped         []Skip               `json:"skipped,omitempty"`
	Suite           *Suite               `json:"suite,omitempty"`
	Profile         []driver.ProfileKind `json:"profile,omitempty"`
	ScrapeUnderLoad bool                 `json:"scrape_under_load,omitempty"`
	FairSettings    *Settings            `json:"fair_settings,omitempty"`
}

// Settings are a read mode and options that replace those of a plan's runs.
type Settings struct {
	Reads   driver.Consistency `json:"reads,omitempty"`
	Options map[string]string  `json:"options,omitempty"`
}

// Run is one planned run.
type Run struct {
	Position        int                `json:"position"`
	Repeat          int                `json:"repeat"`
	Store           string             `json:"store"`
	Setup           string             `json:"setup,omitempty"`
	Nodes           int                `json:"nodes"`
	Reads           driver.Consistency `json:"reads"`
	Options         map[string]string  `json:"options,omitempty"`
	Env             map[string]string  `json:"env,omitempty"`
	Endpoints       []string           `json:"endpoints,omitempty"`
	NodeHosts       []string           `json:"node_hosts,omitempty"`
	Distance        string             `json:"distance,omitempty"`
	Disk            string             `json:"disk,omitempty"`
	Fsync           string             `json:"fsync,omitempty"`
	NodeCores       int                `json:"node_cores,omitempty"`
	Clients         string             `json:"clients,omitempty"`
	Threads         int                `json:"threads"`
	Workload        string             `json:"workload"`
	Params          map[string]string  `json:"params"`
	Seed            uint64             `json:"seed"`
	Paired          bool               `json:"paired,omitempty"`
	Span            string             `json:"round_span,omitempty"`
	Guest           bool               `json:"guest,omitempty"`
	BriefWarmUp     bool               `json:"brief_warm_up,omitempty"`
	NodeCPU         string             `json:"node_cpu,omitempty"`
	NodeMemory      string             `json:"node_memory,omitempty"`
	LogDir          string             `json:"log_dir,omitempty"`
	NoServerMetrics bool               `json:"no_server_metrics,omitempty"`
	Axis            string             `json:"axis,omitempty"`
	EarlierLooks    []int              `json:"earlier_looks,omitempty"`

	WarmUpFactor      int           `json:"warm_up_factor,omitempty"`
	MeasureFor        time.Duration `json:"measure_for_ns,omitempty"`
	ShortReads        bool          `json:"short_reads,omitempty"`
	Once              bool          `json:"once,omitempty"`
	SharesConnections bool          `json:"shares_connections,omitempty"`
	Libraries         []string      `json:"libraries,omitempty"`
}

// Gate holds the thresholds by which a candidate is compared with a baseline.
type Gate struct {
	Baseline           string              `json:"baseline"`
	Candidate          string              `json:"candidate"`
	FailOn             map[string][]string `json:"fail_on"`
	Accept             []string            `json:"accept,omitempty"`
	Budget             time.Duration       `json:"budget_ns,omitempty"`
	FailOnInconclusive bool                `json:"fail_on_inconclusive,omitempty"`
}

// Search holds the settings of a capacity search.
type Search struct {
	Axes   []Axis        `json:"axes"`
	Budget time.Duration `json:"time_limit_ns,omitempty"`
}

// Axis is the parameter that a capacity search raises in one workload.
type Axis struct {
	Name      string `json:"name"`
	Param     string `json:"param"`
	Noun      string `json:"noun,omitempty"`
	Grow      bool   `json:"grow,omitempty"`
	OnRequest bool   `json:"-"`
}

// Skip is a store, or one workload on a store, that the experiment omits.
type Skip struct {
	Store    string `json:"store"`
	Workload string `json:"workload,omitempty"`
	Reason   string `json:"reason"`
}

// Suite identifies the built-in suite that the experiment comes from.
type Suite struct {
	Ref        string   `json:"ref"`
	Form       string   `json:"form"`
	SHA256     string   `json:"sha256"`
	Overridden []string `json:"overridden,omitempty"`
	Adapted    []string `json:"adapted,omitempty"`
	Continues  int64    `json:"continues,omitempty"`
}

// ErrBareRuns is returned for a plan of archive schema 1, which is only an array of runs.
var ErrBareRuns = errors.New("the plan is a bare array of runs")

// Decode decodes an archived plan. It does not check that the plan can be executed.
func Decode(document []byte) (*Plan, error) {
	if bytes.HasPrefix(bytes.TrimSpace(document), []byte("[")) {
		return nil, ErrBareRuns
	}
	var p Plan
	if err := json.Unmarshal(document, &p); err != nil {
		return nil, err
	}
	return &p, nil
}

// Encode returns the plan's document. It does not mask secrets.
func (p *Plan) Encode() ([]byte, error) { return json.Marshal(p) }

// MayHaveCriteria reports whether a plan has a gate or targets, or mentions them and is corrupt.
// It decodes only the plans that mention them, because an archive can hold thousands.
func MayHaveCriteria(document []byte) bool {
	mentions := func(field string) bool { return bytes.Contains(document, []byte(field)) }
	if !mentions(`"gate":`) && !mentions(`"require":`) && !mentions(`"capacity":`) && !mentions(`"sizing":`) {
		return false
	}
	p, err := Decode(document)
	return err != nil || p.Kind().Judged || len(p.Require) > 0
}

// CountRuns returns the number of planned runs, or 0 if the plan cannot be decoded.
func CountRuns(document []byte) int {
	p, err := Decode(document)
	if err != nil {
		return 0
	}
	return p.Len()
}
