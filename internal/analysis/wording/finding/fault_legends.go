package finding

// NoLostWrite is the result of a verification that passed after a fault.
const NoLostWrite = "verification found no lost write"

// RecoveryLegend defines the recovery time in charts and detailed answers.
const RecoveryLegend = "recovery is a return to 95 % of the earlier throughput for 3 s, before the phase ends"
