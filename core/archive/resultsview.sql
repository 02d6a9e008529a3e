with machines as (
    -- The usable memory differs a little between boots.
    select id, filesystem, min(id) over (partition by cpu, cores, round(memory_bytes / 1073741824.0), kernel, os,
                                                      virtualization, clock_source, cpu_limit, memory_limit_bytes) as machine
    from environments
), processes as (
    -- The machine of a run with remote hosts stands for those of its nodes and its load.
    select run_id, threads is null as node, environment as e,
           coalesce(environment ->> '$.memory_limit_bytes', environment ->> '$.memory_bytes') as memory
    from hosts where run_id in ({remote runs})
), sizes as materialized (
    select distinct memory from processes
), shapes as (
    select run_id, node, count(*) as n, count(*) over (partition by run_id, node) as kinds,
           json_array(json_extract(e, '$.cpu', '$.virtualization', '$.kernel', '$.os', '$.clock_source'),
                      min(e ->> '$.cores', coalesce(e ->> '$.cpu_limit', e ->> '$.cores')),
                      (select min(memory) from sizes where memory * 1.02 >= processes.memory),
                      coalesce(e ->> '$.cpu_limit', e ->> '$.memory_limit_bytes') is null) as shape
    from processes group by run_id, node, shape
), layouts as (
    select distinct run_id, group_concat(node || shape || iif(kinds > 1, n, ''))
        over (partition by run_id order by node, shape rows between unbounded preceding and unbounded following) as layout
    from shapes
), testbeds as (
    select run_id, (select (max(id) / 1000 + 1) * 1000 from environments) + dense_rank() over (order by first_run) as testbed
    from (select run_id, min(run_id) over (partition by layout) as first_run from layouts)
), counted as (
    select r.*, coalesce(testbed, machine) as machine, machine as controller, filesystem, iif({threads unknown}, null, r.threads) as known_threads
    from runs r join machines on machines.id = r.environment left join testbeds on testbeds.run_id = r.id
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
       exists (select 1 from json_each(r.warning_details)
               where value ->> '$.severity' = 'invalid' and coalesce(value ->> '$.phase', '') in ('', s.phase)) as invalid,
       s.phase, g.client_group, s.op, p.offered_rate,
       iif(known_threads is null, null, coalesce(g.throughput_per_thread, s.throughput_per_thread)) as throughput_per_thread,
       {metrics},
       controller,
       coalesce(r.setup ->> '$.paired', 0) or r.experiment in
           (select id from experiments where instr(plan, '"budget_ns"') and plan ->> '$.budget_ns' > 0) as geometric
from configurations
join runs r on r.id = configurations.id
join summaries s on s.run_id = r.id and s.warmup = 0
left join group_summaries g on g.run_id = s.run_id and g.phase = s.phase and g.op = s.op
left join phases p on p.run_id = s.run_id and p.name = s.phase
