-- +goose Up
-- The capabilities that the plugin declared for the run's setup: an array of names. Null: not recorded.
alter table runs add column capabilities text check (capabilities is null or json_valid(capabilities));

-- The curated metrics of a run's servers.
create table server_metrics (
    run_id integer not null references runs (id) on delete cascade,
    metric text    not null,
    kind   text    not null check (kind in ('counter', 'gauge', 'histogram')),
    unit   text    not null, -- seconds, bytes, or empty for a count
    topic  text    not null,
    label  text    not null,
    primary key (run_id, metric)
) strict, without rowid;

-- A curated metric between two scrapes. Counters and histograms that did not change have no row.
create table server_seconds (
    run_id  integer not null references runs (id) on delete cascade,
    at_ns   integer not null, -- the end of the interval
    node    text    not null,
    metric  text    not null,
    seconds real    not null check (seconds > 0),
    value   real    not null, -- a counter's increase, the sum of a histogram's observations, or a gauge
    count   real    not null, -- a histogram's observations; otherwise 0
    primary key (run_id, at_ns, node, metric)
) strict, without rowid;

-- A curated metric over a measured phase.
create table server_phases (
    run_id  integer not null,
    phase   text    not null,
    node    text    not null,
    metric  text    not null,
    value   real    not null, -- as in server_seconds, but the mean of a gauge
    count   real    not null,
    peak    real    not null, -- of a gauge; otherwise 0
    buckets text check (buckets is null or json_valid(buckets)),
    primary key (run_id, phase, node, metric),
    foreign key (run_id, phase) references phases (run_id, name) on delete cascade
) strict, without rowid;

-- All series of a node over a measured phase.
create table server_scrapes (
    run_id integer not null,
    phase  text    not null,
    node   text    not null,
    resets integer not null,
    series blob    not null, -- a JSON array, compressed with gzip
    primary key (run_id, phase, node),
    foreign key (run_id, phase) references phases (run_id, name) on delete cascade
) strict;

-- Profiles of measured phases. They are pruned together with the samples.
create table profiles (
    run_id integer not null,
    phase  text    not null,
    node   text    not null,
    kind   text    not null, -- such as cpu or heap
    format text    not null, -- pprof or jfr
    data   blob    not null, -- compressed with gzip
    primary key (run_id, phase, node, kind),
    foreign key (run_id, phase) references phases (run_id, name) on delete cascade
) strict;
