import assert from 'node:assert/strict';
import test from 'node:test';
import { convertProject } from './convert.js';
import { loadFiles, refusal, serviceSpec, web } from '../testing/files.js';

const load = (keys: string, top = '') => loadFiles({ 'a.yml': web(keys, top) });
const spec = (keys: string, top = '') => serviceSpec(load(keys, top));

test('deploy: without replicas in the file, the specification has none', () => {
  const mode = (keys: string) => convertProject(load(keys).project, 'st').services[0]?.mode;
  assert.deepEqual(mode('user: a'), { replicated: {} });
  assert.deepEqual(mode('deploy: {replicas: 0}'), { replicated: { replicas: 0 } });
  assert.deepEqual(mode('scale: 3'), { replicated: { replicas: 3 } });
  assert.deepEqual(mode('scale: 3, deploy: {replicas: 3}'), { replicated: { replicas: 3 } });
});

test('deploy: jobs', () => {
  assert.deepEqual(spec('deploy: {mode: global-job}').mode.global_job, {});
  const { replicated_job } = spec('deploy: {mode: replicated-job, replicas: 4}').mode;
  assert.deepEqual(replicated_job, { max_concurrent: 4, total_completions: 4 });
});

test('deploy: generic resources, and platforms', () => {
  const { task_template } = spec(
    'platform: linux/arm64/v8, deploy: {resources: {reservations: {generic_resources: [{discrete_resource_spec: {kind: gpu, value: 2}}]}}}',
  );
  assert.deepEqual(
    task_template.resources?.reservations?.generic_resources.map((one) => one.discrete_resource_spec),
    [{ kind: 'gpu', value: 2 }],
  );
  assert.deepEqual(task_template.placement?.platforms, [{ os: 'linux', architecture: 'arm64' }]);
});

test('deploy: limits of the service replace missing ones of deploy.resources', () => {
  const { resources } = spec(
    'cpus: 0.5, mem_limit: 1k, pids_limit: 7, mem_reservation: 5, deploy: {resources: {limits: {pids: 7}}}',
  ).task_template;
  assert.deepEqual(resources?.limits, { nano_cpus: 5e8, memory_bytes: 1024, pids: 7, generic_resources: [] });
  assert.deepEqual(resources.reservations, { nano_cpus: 0, memory_bytes: 5, pids: 0, generic_resources: [] });
});

test('deploy: memswap_limit includes the memory', () => {
  const swap = (keys: string) => spec(keys).task_template.resources?.swap_bytes;
  assert.equal(swap('mem_limit: 64m'), undefined);
  assert.equal(swap('mem_limit: 64m, memswap_limit: 0'), undefined, 'as with Compose');
  assert.equal(swap('mem_limit: 64m, memswap_limit: 64m'), 0);
  assert.equal(swap('memswap_limit: 96m, deploy: {resources: {limits: {memory: 64m}}}'), 32 << 20);
  assert.equal(swap('mem_limit: 64m, memswap_limit: -1'), -1);
  assert.match(
    refusal(() => load('memswap_limit: 1g')),
    /limit the memory too, with "mem_limit"/,
  );
  assert.match(
    refusal(() => load('mem_limit: 2g, memswap_limit: 1g')),
    /it must be at least the memory limit/,
  );
});

test('deploy: mem_swappiness may be zero', () => {
  const swappiness = (keys: string) => spec(keys).task_template.resources?.memory_swappiness;
  assert.deepEqual(['user: a', 'mem_swappiness: 0', 'mem_swappiness: 60'].map(swappiness), [undefined, 0, 60]);
  assert.match(
    refusal(() => load('mem_swappiness: 101')),
    /101 is not a whole number from 0 to 100/,
  );
});

test('deploy: a limit of -1 processes means no limit', () => {
  const pids = (keys: string) => spec(keys).task_template.resources?.limits?.pids ?? 0;
  assert.equal(pids('pids_limit: -1'), 0);
  assert.equal(pids('deploy: {resources: {limits: {pids: -1}}}'), 0);
});

test('deploy: x-schedule sets the schedule of a job', () => {
  assert.equal(spec('deploy: {mode: replicated-job, x-schedule: "@daily"}').schedule, '@daily');
  assert.equal(spec('deploy: {mode: replicated-job}').schedule, '');
});

test('deploy: x-auto-update sets when to check for a newer image', () => {
  assert.equal(spec('deploy: {x-auto-update: "0 4 * * *"}').auto_update, '0 4 * * *');
  assert.equal(spec('deploy: {}').auto_update, '');
  const action = (more: string) => spec(`deploy: {x-auto-update: "0 4 * * *", ${more}}`).update_config?.failure_action;
  assert.equal(action(''), 'rollback', 'nobody is there to return to the version before');
  assert.equal(action('update_config: {parallelism: 2}'), 'rollback');
  assert.equal(action('update_config: {failure_action: pause}'), 'pause');
  assert.equal(action('mode: replicated-job, x-schedule: "0 5 * * *"'), undefined);
});

test('deploy: x-autoscale accepts percentages, and needs no number of replicas', () => {
  assert.deepEqual(spec('deploy: {x-autoscale: {max: 5, cpu: 70%}}').autoscale, { min: 1, max: 5, cpu_percent: 70 });
  assert.equal(spec('deploy: {x-autoscale: {min: 2, max: 5, cpu: "70"}}').autoscale?.cpu_percent, 70);
  assert.equal(spec('deploy: {}').autoscale, null);
});

test('deploy: an unknown key that looks like one of ours gives a warning', () => {
  const warnings = (keys: string) => load(keys).warnings;
  assert.deepEqual(warnings('deploy: {x-AutoScaling: {max: 5, cpu: 70}, x-owner: me}'), [
    'a.yml:2:27: services.web.deploy: "x-AutoScaling" has no effect: did you mean "x-autoscale"?',
  ]);
  assert.deepEqual(warnings('deploy: {x-autoscale: {max: 5, cpu: 70}, x-auto: 1, x-team: a}'), []);
});

test('deploy: x-canary has words for all tasks and for a promotion by hand', () => {
  const canary = (keys: string) => {
    const { tasks, traffic, promote_after } = spec(`deploy: {x-canary: {${keys}}}`).canary!;
    return [tasks, traffic, promote_after];
  };
  assert.deepEqual(canary(''), [1, undefined, 0]);
  assert.deepEqual(canary('tasks: 2, promote: 5m'), [2, undefined, 300e9]);
  assert.deepEqual(canary('tasks: All, traffic: 0%, promote: manual'), [0, 0, 0]);
});

test('deploy: x-sticky keeps clients with their tasks', () => {
  assert.deepEqual([spec('deploy: {x-sticky: true}').sticky, spec('deploy: {}').sticky], [true, false]);
});

test('deploy: x-quorum names a group, or opts out', () => {
  assert.deepEqual(spec('x-quorum: mongo').quorum, { group: 'mongo', disabled: false });
  assert.deepEqual(spec('x-quorum: false').quorum, { group: '', disabled: true });
  assert.equal(spec('deploy: {}').quorum, null);
  assert.throws(() => spec('x-quorum: true'), /x-quorum: give the group a name/);
  assert.throws(() => spec('x-quorum: a/b'), /"a\/b" is neither false nor a name/);
});

test('deploy: x-rebalance enables rebalancing when a node joins', () => {
  assert.equal(spec('deploy: {x-rebalance: on-join}').rebalance, 'rebalance_on_join');
  assert.equal(spec('deploy: {x-rebalance: off}').rebalance, 'rebalance_off');
});

test('depends_on: both forms', () => {
  const text = `services:
  web: {image: b, depends_on: [db, cache]}
  job: {image: b, depends_on: {db: {condition: service_healthy}, web: {condition: service_completed_successfully, required: false, restart: true}, gone: {required: false}}}
  db: {image: b}
  cache: {image: b}`;
  const loaded = loadFiles({ 'a.yml': text });
  assert.deepEqual(serviceSpec(loaded).depends_on, [
    { service: 'st_cache', condition: 'started', required: true },
    { service: 'st_db', condition: 'started', required: true },
  ]);
  assert.deepEqual(serviceSpec(loaded, 'job').depends_on, [
    { service: 'st_db', condition: 'healthy', required: true },
    { service: 'st_gone', condition: 'started', required: false },
    { service: 'st_web', condition: 'completed', required: false },
  ]);
});

test('depends_on: a service does not restart after a successful end if others wait for that', () => {
  const policy = (keys: string) => {
    const loaded = loadFiles({
      'a.yml': `services:
  web: {image: b, depends_on: {init: {condition: service_completed_successfully}, db: {condition: service_healthy}}}
  init: {image: b, ${keys}}
  db: {image: b, ports: [80]}`,
    });
    const of = (key: string) => serviceSpec(loaded, key).task_template.restart_policy?.condition;
    assert.equal(of('db'), undefined);
    return [of('init'), ...loaded.warnings];
  };
  assert.deepEqual(policy('user: a'), ['none']);
  assert.deepEqual(policy('restart: "no"'), ['none']);
  assert.deepEqual(policy('restart: always'), ['any']);
  assert.deepEqual(policy('deploy: {restart_policy: {delay: 1s}}'), ['any']);
  assert.deepEqual(policy('deploy: {mode: replicated-job}'), [undefined]);
});

const refused: [keys: string, message: string][] = [
  ['scale: 2, deploy: {replicas: 3}', 'a.yml:2:18: services.web.scale: 2 contradicts deploy.replicas, which is 3'],
  ['scale: 2, deploy: {mode: global}', 'a.yml:2:18: services.web.scale: only a replicated service has replicas'],
  [
    'deploy: {mode: global-job, replicas: 1}',
    'a.yml:2:45: services.web.deploy.replicas: only a replicated service has replicas',
  ],
  [
    'cpus: 1, deploy: {resources: {limits: {cpus: "2"}}}',
    'a.yml:2:18: services.web.cpus contradicts deploy.resources.limits.cpus',
  ],
  [
    'mem_limit: 1m, deploy: {resources: {limits: {memory: 2M}}}',
    'a.yml:2:18: services.web.mem_limit contradicts deploy.resources.limits.memory',
  ],
  [
    'deploy: {x-schedule: 3 am}',
    'a.yml:2:39: services.web.deploy.x-schedule: invalid schedule "3 am": write five fields as in a crontab, such as "0 3 * * *"',
  ],
  [
    'deploy: {x-autoscale: {min: 2, cpu: 70}}',
    'a.yml:2:40: services.web.deploy.x-autoscale: "max" and "cpu" must be given, as in {max: 10, cpu: 70%}',
  ],
  [
    'deploy: {x-autoscale: {max: 5, cpu: 0.7}}',
    'a.yml:2:54: services.web.deploy.x-autoscale.cpu: "0.7" is not a percentage such as 70%',
  ],
  [
    'deploy: {x-autoscale: "min=2,max=5"}',
    'a.yml:2:40: services.web.deploy.x-autoscale must be a mapping, not the text "min=2,max=5"',
  ],
  [
    'deploy: {replicas: 2, x-autoscale: {max: 5, cpu: 70}}',
    'a.yml:2:27: services.web: leave out the number of replicas, since "x-autoscale" chooses it',
  ],
  [
    'deploy: {x-canary: {tasks: 0}}',
    'a.yml:2:45: services.web.deploy.x-canary.tasks: "0" is neither "all" nor a number from 1 up',
  ],
  [
    'deploy: {x-canary: {promote: auto}}',
    'a.yml:2:47: services.web.deploy.x-canary.promote: "auto" is neither "manual" nor a duration such as 5m',
  ],
  ['deploy: {x-rebalance: always}', 'a.yml:2:40: services.web.deploy.x-rebalance: "always" is not one of off, on-join'],
  [
    'depends_on: [gone]',
    'a.yml:2:18: services.web.depends_on: "gone" cannot be waited for: there is no such service: remove it here, or add the file that defines it with -c',
  ],
  [
    'depends_on: {gone: {condition: ready, required: false}}',
    'a.yml:2:49: services.web.depends_on.gone.condition: "ready" is not one of service_started, service_healthy, service_completed_successfully',
  ],
  [
    'depends_on: [web]',
    'a.yml:2:18: services.web.depends_on: services wait for each other: web > web: remove one of them from "depends_on"',
  ],
];
for (const [keys, message] of refused) {
  test(`deploy: refuses: ${keys}`, () => {
    assert.equal(
      refusal(() => load(keys)),
      message,
    );
  });
}

test('depends_on: a similar service name is suggested', () => {
  const text = 'services:\n web: {image: b, depends_on: [dbb, wbe]}\n db: {image: c}';
  const gone = (name: string) =>
    `a.yml:2:18: services.web.depends_on: "${name}" cannot be waited for: there is no such service`;
  assert.deepEqual(refusal(() => loadFiles({ 'a.yml': text })).split('\n'), [
    `${gone('dbb')}: did you mean "db"?`,
    `${gone('wbe')}: remove it here, or add the file that defines it with -c`,
  ]);
});

test('depends_on: refuses services that wait for each other, and names the cycle', () => {
  const text = `services:
  a: {image: b, depends_on: [c]}
  c: {image: b, depends_on: [d]}
  d: {image: b, depends_on: [c]}`;
  assert.equal(
    refusal(() => loadFiles({ 'a.yml': text })),
    'a.yml:3:17: services.c.depends_on: services wait for each other: c > d > c: remove one of them from "depends_on"',
  );
});
