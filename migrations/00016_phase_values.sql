-- +goose Up
-- Values that are measured once per phase. No row means not measured.
create table phase_values (
    run_id integer not null,
    phase  text    not null,
    name   text    not null, -- the metric
    value  real    not null, -- in the metric's unit
    primary key (run_id, phase, name),
    foreign key (run_id, phase) references phases (run_id, name) on delete cascade
) strict, without rowid;

-- Restart time, catch-up time and stall. A fault has at most one of them.
alter table faults add column restart_ns integer;
alter table faults add column catch_up_ns integer;
alter table faults add column stall_ns integer;
alter table faults add column unended integer;    -- 1 if the period never ended
alter table faults add column unmeasured text;    -- why there is no value
alter table faults add column ends_phase integer; -- 1 in a phase with until-recovered
