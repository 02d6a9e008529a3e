-- +goose Up
-- The client groups that take part in each phase. A run without groups has no rows.
create table client_groups (
    run_id        integer not null,
    phase         text    not null,
    client_group  text    not null,
    first_thread  integer not null,
    threads       integer not null check (threads > 0),
    first_watcher integer not null, -- a thread number, as in chunks.thread
    watchers      integer not null,
    offered_rate  real,             -- null in a closed loop
    primary key (run_id, phase, client_group),
    foreign key (run_id, phase) references phases (run_id, name) on delete cascade
) strict, without rowid;

-- The rows of summaries, split by client group.
create table group_summaries (
    run_id                integer not null,
    phase                 text    not null,
    warmup                integer not null check (warmup in (0, 1)),
    client_group          text    not null,
    op                    text    not null,
    ops                   integer not null,
    errors                integer not null,
    seconds               real    not null,
    throughput            real    not null,
    throughput_per_thread real    not null,
    mean_ns               integer,
    p50_ns                integer,
    p90_ns                integer,
    p95_ns                integer,
    p99_ns                integer,
    p999_ns               integer,
    max_ns                integer,
    service_mean_ns       integer,
    service_p50_ns        integer,
    service_p90_ns        integer,
    service_p95_ns        integer,
    service_p99_ns        integer,
    service_p999_ns       integer,
    service_max_ns        integer,
    error_mean_ns         integer,
    error_max_ns          integer,
    hdr                   blob,
    primary key (run_id, phase, client_group, op),
    foreign key (run_id, phase, client_group) references client_groups (run_id, phase, client_group) on delete cascade
) strict;
