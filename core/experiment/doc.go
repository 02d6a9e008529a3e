// Package experiment plans and executes runs. It parses experiment files, expands their
// lists into combinations, and orders the runs so that performance drift favours no store.
// For each run it deploys the store, executes the load and archives the results. It also
// resumes interrupted experiments. It uses plugins and the archive only through the
// interfaces in plugin.go and archive.go.
//
// # Map of the files
//
// Reading and expanding a plan: file.go parses an experiment file into a [Spec], plan.go expands that
// into a [Plan], and document.go and convert.go turn a plan into its archived form. pairing.go and
// span.go form the paired rounds. budget.go, capacity.go, decide.go, headline.go and sizing.go each plan
// one kind of experiment. consent.go, resources.go and storage.go protect an existing cluster.
//
// Executing a plan: execute.go has the [Executor] and its loop, and scheduler.go chooses the next round.
// round.go and run.go execute it on the clusters of deployment.go, and sink.go archives the samples.
// resume.go and extend.go continue an archived experiment.
//
// Applying a fault: checkfaults.go rejects the faults that a setup does not allow, faults.go
// injects them, and action.go has the handler of each action.
//
// Turning observations into warnings: each file has one subject, such as interference.go, nodeloss.go,
// trend.go, usage.go and warmup.go.
package experiment
