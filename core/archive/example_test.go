package archive_test

import (
	"context"
	"fmt"
	"log"

	"github.com/benchctl/benchctl/core/archive"
)

func Example() {
	ctx := context.Background()
	past, err := archive.OpenReadOnly(ctx, "benchctl.db")
	if err != nil {
		log.Panic(err)
	}
	defer past.Close()
	rows, err := past.Query(ctx, "select store, count(*) from runs where workload = ? group by store order by store", "lock")
	if err != nil {
		log.Panic(err)
	}
	defer rows.Close()
	for rows.Next() {
		var store string
		var runs int
		if err := rows.Scan(&store, &runs); err != nil {
			log.Panic(err)
		}
		fmt.Println(store, runs)
	}
	if err := rows.Err(); err != nil {
		log.Panic(err)
	}
	// Output:
	// etcd 2
	// postgres 2
	// zookeeper 2
}
