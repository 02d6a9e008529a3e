package selection_test

import (
	"fmt"
	"log"

	"github.com/benchctl/benchctl/core/selection"
)

func ExampleParse() {
	selected, err := selection.Parse("store:etcd,zookeeper threads:10")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(selected.Keys())
	// Output: [store threads]
}
