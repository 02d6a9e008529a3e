, variants as materialized (
    select distinct id, group_concat(iif(key glob '*[ :,()"]*', json_quote(key), key) || ':' || iif(value glob '*[ ,()"]*' or value glob '/*' or instr(value, '..'), json_quote(value), value), ' ')
        over (partition by id order by part, key rows between unbounded preceding and unbounded following) as variant
    from terms
), counted as (
    select * from placed r
    where r.state = 'complete' and coalesce(r.lost_nodes, 0) = 0
      -- A resumed experiment may have repeated a complete run.
      and (r.position is null or r.id in (select max(id) from runs where state = 'complete' group by experiment, position))
), configurations as (
    select id, machine, controller, filesystem, known_threads, min(id) over (partition by
        store, store_version, plugin_version, plugin_sha256, nodes, known_threads, coalesce(generators, 1),
        workload, workload_sha256, params, labels, machine, filesystem, origin ->> '$.kind',
        json_extract(guarantees, '$.durability', '$.held_by', '$.reads'),
        json_remove(setup, '$.key_prefix', '$.endpoints'), iif(setup ->> '$.external', setup -> '$.endpoints', null)) as configuration
    from counted
)
select r.id as run_id, r.experiment, r.repeat, r.started_at,
       configuration || '/' || s.phase || coalesce('/' || g.client_group, '') || '/' || s.op
           || iif(p.offered_rate is null, '', format('@%.6g', p.offered_rate)) as series,
       configuration, r.workload, r.workload_version, r.store, r.store_version, nullif(r.nodes, 0) as nodes, known_threads as threads,
       {dimensions},
       ltrim({conditions}) as conditions,
       r.params, r.setup -> '$.options' as options, r.setup -> '$.env' as env, r.labels,
       r.setup -> '$.hosts' as hosts, iif(r.setup ->> '$.external', r.setup -> '$.endpoints', null) as endpoints,
       machine, filesystem, coalesce(r.origin ->> '$.kind', 'measured') as origin,
       {invalid} as invalid,
       s.phase, g.client_group, s.op, p.offered_rate,
       iif(known_threads is null, null, coalesce(g.throughput_per_thread, s.throughput_per_thread)) as throughput_per_thread,
       {metrics},
       controller,
       coalesce(r.setup ->> '$.paired', 0) or r.experiment in
           (select id from experiments where instr(plan, '"budget_ns"') and plan ->> '$.budget_ns' > 0) as geometric,
       iif(r.origin is not null and coalesce({given connections}, '') = '', null, cast({connections} as integer)) as connections,
       coalesce((select variant from variants where variants.id = r.id), '') as variant
from configurations
join runs r on r.id = configurations.id
join summaries s on s.run_id = r.id and s.warmup = 0
left join group_summaries g on g.run_id = s.run_id and g.phase = s.phase and g.op = s.op
left join phases p on p.run_id = s.run_id and p.name = s.phase
