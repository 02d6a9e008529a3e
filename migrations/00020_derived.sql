-- +goose Up
-- Copies of each experiment's conclusion, for SQL. They can be rebuilt from the runs, and no verdict reads them.
create table derivations (
    experiment  integer primary key references experiments (id) on delete cascade,
    fingerprint text not null, -- changes with the experiment's runs
    error       text
) strict;

create table leads (
    experiment       integer not null references experiments (id) on delete cascade,
    started_at       text    not null,
    workload         text    not null,
    workload_version integer not null,
    shared_settings  text    not null,
    incomplete       integer not null,
    metric           text    not null,
    nodes            integer,
    threads          integer,
    settings         text    not null,
    main_setup       integer not null,
    phase            text    not null,
    client_group     text,
    op               text,
    op_name          text    not null,
    ahead            text    not null,
    ahead_version    text,
    ahead_value      real,
    behind           text    not null,
    behind_version   text,
    behind_value     real,
    ratio            real,
    low              real,
    high             real,
    confidence       real,
    outcome          text    not null,
    paired           integer not null,
    invalid          integer not null,
    incomparable     integer not null
) strict;
create index leads_experiment on leads (experiment);

create table sizings (
    experiment        integer not null references experiments (id) on delete cascade,
    started_at        text    not null,
    workload          text    not null,
    workload_version  integer not null,
    shared_settings   text    not null,
    incomplete        integer not null,
    candidate         text    not null,
    store             text    not null,
    version           text,
    nodes             integer,
    verdict           text    not null,
    measure           text,
    value             real,
    headroom          real,
    missed_at         real,
    crash_outage_ns   integer,
    crash_at_least    integer,
    silence_outage_ns integer,
    silence_at_least  integer
) strict;
create index sizings_experiment on sizings (experiment);
