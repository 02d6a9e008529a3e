package jsondoc

import (
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/safety"
)

// ExistingCluster describes what an experiment will do to one existing cluster.
type ExistingCluster struct {
	Cluster string `json:"cluster"`
	// OtherNames lists the experiment's other names for the cluster. They all share its storage and connections.
	OtherNames []string `json:"other_names,omitempty"`
	Nodes      int      `json:"nodes,omitempty"` // the voting members, or 0 if they are unknown
	Members    string   `json:"members"`
	Writes     string   `json:"writes"`
	Storage    string   `json:"storage"` // the limit at which the experiment stops
	// StorageAdvice names the sizes that raise a default budget, and says how to look them up.
	StorageAdvice string `json:"storage_advice,omitempty"`
	// Connections is empty if the cluster has no known connection limit.
	Connections string   `json:"connections,omitempty"`
	Remains     string   `json:"remains"`
	Effects     []string `json:"effects"` // on other clients
	// Omitted lists the effects that runs will omit, because the user has not allowed them.
	Omitted []load.Effect `json:"omitted,omitempty"`
}

// NewExistingCluster copies the documented fields of a [safety.Review].
func NewExistingCluster(r safety.Review) ExistingCluster { return ExistingCluster(r) }
