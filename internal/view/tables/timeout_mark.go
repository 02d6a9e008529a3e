package tables

// TimeoutMark follows an outage that reflects the operation timeout rather than the store.
const TimeoutMark = " (timeout)"
