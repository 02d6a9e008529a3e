-- +goose Up
-- No table changes. From this schema on, a run's totals count a lock and its unlock once, and a client group's rate
-- covers the group's own time. An earlier release would misread such runs, and its repair would remove some as corrupt.
select 1;
