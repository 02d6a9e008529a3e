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
