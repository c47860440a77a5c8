import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { Io } from '../../app.js';
import { breakWatch, FakeSwarm } from '../../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const web = (replicas = 2): ServiceSpec =>
  makeServiceSpec({
    name: 'web',
    labels: { keep: '1', drop: '1' },
    mode: { replicated: { replicas } },
    task_template: { container_spec: { image: 'nginx:1', env: ['A=1', 'B=2'] } },
  });
const specOf = (method: string): ServiceSpec => makeServiceSpec((fake.sent(method)[0] as { spec: object }).spec);

test('create sends the settings of its flags, prints the id, and waits', async () => {
  const args =
    'service create --name web --replicas 2 -e A=1 -e HOME --env-file vars -l tier=front --limit-memory 64m --reserve-cpu .5 ' +
    '--publish published=8080,target=80,mode=host --mount type=tmpfs,target=/tmp --constraint node.role==worker --update-delay 5s nginx:1 nginx -g daemon';
  const result = await fake.swarm(args.split(' '), {
    env: { SWARM_HOST: fake.host, HOME: '/root' },
    readFile: (path) => (assert.equal(path, 'vars'), 'FILE=1\nA=0\n'),
  });
  assert.deepEqual(result, {
    code: 0,
    out: 'web-id'.padEnd(25, '0') + '\n',
    err: 'web: 2 out of 2 tasks\nverify: Service web converged\n',
  });
  const { labels, mode, task_template: task, update_config, endpoint_spec } = specOf('CreateService');
  assert.deepEqual([labels, mode.replicated?.replicas], [{ tier: 'front' }, 2]);
  assert.deepEqual(task.container_spec.env, ['FILE=1', 'A=1', 'HOME=/root']);
  assert.deepEqual(task.container_spec.args, ['nginx', '-g', 'daemon']);
  assert.deepEqual(
    [task.container_spec.image, task.container_spec.init, task.container_spec.mounts[0]?.target],
    ['nginx:1', false, '/tmp'],
  );
  assert.deepEqual(
    [task.resources?.limits?.memory_bytes, task.resources?.reservations?.nano_cpus],
    [64 * 1024 ** 2, 5e8],
  );
  assert.deepEqual(task.placement?.constraints, ['node.role==worker']);
  assert.deepEqual([update_config?.delay, update_config?.parallelism, update_config?.order], [5e9, 1, 'stop_first']);
  assert.equal(endpoint_spec?.ports[0]?.publish_mode, 'host');
});

test('create and update set swap and swappiness; swap needs a memory limit', async () => {
  const flags = (swap: string, swappiness: string) =>
    `service create --limit-memory 64m --memory-swap ${swap} --memory-swappiness ${swappiness} nginx:1`.split(' ');
  assert.equal((await fake.swarm(flags('32m', '0'))).code, 0);
  const { swap_bytes, memory_swappiness } = specOf('CreateService').task_template.resources ?? {};
  assert.deepEqual([swap_bytes, memory_swappiness], [32 * 1024 ** 2, 0]);
  fake.put(specOf('CreateService'));
  await fake.swarm(['service', 'update', '--memory-swap=-1', '--memory-swappiness=-1', specOf('CreateService').name]);
  const { resources } = specOf('UpdateService').task_template;
  assert.deepEqual([resources?.swap_bytes, resources?.memory_swappiness], [-1, -1]);
  await fake.swarm(['service', 'update', '--limit-memory=0', specOf('CreateService').name]);
  const { spec } = fake.sent('UpdateService').at(-1) as { spec: object };
  assert.equal(makeServiceSpec(spec).task_template.resources?.swap_bytes, undefined, 'it needs a limit of the memory');
});

test('create records that no parallelism is written, which lets an update start ahead', async () => {
  const isUnset = async (flags: string): Promise<boolean | undefined> => {
    const { code, err } = await fake.swarm(`service create --detach --update-order ${flags} nginx:1`.split(' '));
    assert.equal(code, 0, err);
    const { spec } = fake.sent('CreateService').at(-1) as { spec: object };
    return makeServiceSpec(spec).update_config?.parallelism_unset;
  };
  assert.equal(await isUnset('start-first --name a'), true);
  assert.equal(await isUnset('start-first --name b --update-parallelism 1'), false);
  assert.equal(await isUnset('stop-first --name c'), false);
});

test('a wrong flag is refused with the reason, and nothing is sent', async () => {
  const table: [string, RegExp][] = [
    ['--replicas two nginx', /Error: invalid --replicas "two": a whole number/],
    ['--mode global --replicas 2 nginx', /Error: replicas can only be used with replicated or replicated-job mode/],
    ['--mode job nginx', /unknown mode: job, only replicated, global/],
    ['--max-concurrent 2 nginx', /max-concurrent can only be used with replicated-job mode/],
    ['--mode global-job --replicas-max-per-node 1 nginx', /replicas-max-per-node can only be used/],
    ['--mode replicated-job --replicas 0 nginx', /needs at least one task/],
    ['--mode global-job --update-delay 1s nginx', /update and rollback configuration is not supported for jobs/],
    ['--oom-score-adj 2000 nginx', /from -1000 to 1000/],
    ['--secret a --secret source=b,target=a nginx', /duplicate secret target for b not allowed/],
    ['--mount type=bind,target=/x nginx', /invalid --mount/],
    ['--sysctl net.core.somaxconn nginx', /invalid --sysctl "net.core.somaxconn": must be key=value/],
    ['--no-healthcheck --health-cmd true nginx', /--no-healthcheck conflicts with --health-\* options/],
    ['--network name=n,ip=10.0.0.1 nginx', /invalid --network "name=n,ip=10\.0\.0\.1": no "ip"/],
    ['--credential-spec x nginx', /--credential-spec is not available: it is for Windows containers/],
    ['', /missing required argument 'image'/],
  ];
  for (const [flags, message] of table) {
    const { code, err } = await fake.swarm(`service create ${flags}`.trim().split(' '));
    assert.equal(code, 1, flags);
    assert.match(err, message);
  }
  assert.deepEqual(fake.requests, []);
});

test('a service whose update is paused is shown with the next steps', async () => {
  const inStack = { ...web(), labels: { 'com.docker.stack.namespace': 'shop' } };
  fake.put(inStack, fake.put(web()), { state: 'paused', message: 'update paused due to failure of task x' });
  const steps =
    'Use "swarm service ps --no-trunc web" and "swarm service logs web" to see why. Then correct the stack file and deploy stack shop again, or use "swarm service rollback web" to return to the previous version';
  const note = `web: update paused due to failure of task x. ${steps}.\n`;
  for (const command of ['service ps web', 'service ls', 'stack ps shop', 'stack services shop'])
    assert.equal((await fake.swarm(command.split(' '))).err, note, command);
  for (const command of ['service ps -q web', 'service ls --format json'])
    assert.equal((await fake.swarm(command.split(' '))).err, '', command);
  assert.ok((await fake.swarm(['service', 'inspect', '--pretty', 'web'])).out.includes(`\n Next:\t\t${steps}\n`));
});

test('--detach does not wait; without --name, the name comes from the image', async () => {
  fake.runs = () => ({ status: { state: 'pending' } });
  const { code, err } = await fake.swarm(['service', 'create', '-d', 'registry:5000/team/app:2']);
  assert.deepEqual([code, err, fake.sent('Watch')], [0, '', []]);
  await fake.swarm(['service', 'create', '-d', 'app']);
  assert.deepEqual(
    [...fake.services.values()].map(({ spec }) => spec.name),
    ['app', 'app-2'],
  );
});

test('the error of a task that never starts is written once, with advice that fits', async () => {
  const cause = `bind source path does not exist: /data. ${'Create it on each node. '.repeat(4)}Done`;
  fake.runs = () => ({ crashes: 5, status: { state: 'rejected', message: 'preparing', err: cause } });
  fake.onWatch = () => {
    const [task] = fake.tasks.values();
    fake.tell({ action: 'create', task: { ...task, id: 'next' } });
  };
  const create = (io: Partial<Io> = {}, ...flags: string[]) =>
    fake.swarm(['service', 'create', '--no-resolve-image', '--name', 'web', ...flags, 'nginx'], io);
  const next =
    'Swarm keeps trying. Use "swarm service update web" to change the service, or "swarm service rm web" to remove it. Once the cause is gone, "swarm service update --force web" tries at once\n';
  assert.deepEqual(await create(), {
    code: 1,
    out: 'web-id'.padEnd(25, '0') + '\n',
    err: `web: 0 out of 1 tasks\nweb: ${cause}\nError: web: a task fails at every start (see the error above). ${next}`,
  });
  const whole = `Error: web: a task fails at every start: ${cause}. ${next}`;
  assert.equal((await create({}, '--quiet')).err, whole);
  const { err } = await create({ terminalSize: () => ({ rows: 24, columns: 80 }) });
  assert.ok(err.endsWith(`overall progress: 0 out of 1 tasks\n1/1: rejected\n${whole}`), err);
});

test('update changes only the named settings, and fails when the update is paused', async () => {
  const service = fake.put(web());
  fake.onWatch = () =>
    fake.tell({
      action: 'update',
      service: { ...service, update_status: { state: 'paused', message: 'update paused due to failure' } },
    });
  const args = '--image nginx:2 --env-add A=3 --env-rm B --label-rm drop --force --args';
  const { code, out, err } = await fake.swarm(['service', 'update', ...args.split(' '), 'sh -c "a b"', 'web']);
  assert.deepEqual([code, out], [1, 'web\n']);
  assert.match(err, /Error: web: service update paused: update paused due to failure/);
  const { labels, task_template: task } = specOf('UpdateService');
  assert.deepEqual([labels, task.container_spec.image, task.force_update], [{ keep: '1' }, 'nginx:2', 1]);
  assert.deepEqual([task.container_spec.env, task.container_spec.args], [['A=3'], ['sh', '-c', 'a b']]);
  assert.equal((fake.sent('UpdateService')[0] as { version: number }).version, service.version.index);
});

test('update --rollback restores the previous specification', async () => {
  assert.match(
    (fake.put(web()), await fake.swarm(['service', 'update', '--rollback', 'web'])).err,
    /does not have a previous spec/,
  );
  for (const command of [['update', '--rollback'], ['rollback']]) {
    fake.put(web(5), fake.put(web(3)));
    assert.equal((await fake.swarm(['service', ...command, '-q', 'web'])).code, 0);
  }
  assert.deepEqual(
    (fake.sent('UpdateService') as { rollback: boolean }[]).slice(-2).map(({ rollback }) => rollback),
    [true, true],
  );
  assert.equal(fake.services.get('web-id'.padEnd(25, '0'))?.spec.mode.replicated?.replicas, 3);
});

test('scale: a service that fails does not stop the others', async () => {
  fake.put(web());
  fake.put(makeServiceSpec({ ...web(), name: 'all', mode: { global: {} } }));
  const { code, out, err } = await fake.swarm(['service', 'scale', 'all=2', 'nope=1', 'web=3', 'web=x']);
  assert.deepEqual([code, out], [1, 'web scaled to 3\n']);
  assert.equal(
    err,
    'Error: all: scale can only be used with replicated or replicated-job mode\nError: service nope not found\n' +
      'Error: web: invalid replicas value x: a whole number, zero or more\n' +
      'web: 3 out of 3 tasks\nverify: Service web converged\n',
  );
});

test('scale: several services share one wait; a wrong specifier is refused before anything is scaled', async () => {
  fake.put(web());
  fake.put({ ...web(), name: 'worker' });
  const { code, err } = await fake.swarm(['service', 'scale', 'web=1', 'worker=4']);
  assert.equal(code, 0);
  assert.match(err, /web: 1 out of 1 tasks\nworker: 4 out of 4 tasks\n/);
  assert.equal(fake.sent('Watch').length, 1);
  const wrong = await fake.swarm(['service', 'scale', 'web=5', 'worker']);
  assert.equal(wrong.err, `Error: invalid scale specifier 'worker': use "swarm service scale web=5 worker=REPLICAS"\n`);
  assert.deepEqual([wrong.code, wrong.out, fake.sent('UpdateService').length], [1, '', 2]);
});

test('scale: the error for a wrong specifier shows the right one', async () => {
  const cases = [
    ['web 3', 'web=3'],
    ['web 3 worker 5', 'web=3 worker=5'],
    ['web = 3', 'web=3'],
    ['web= 3', 'web=3'],
    ['db=1 web =3', 'db=1 web=3'],
    ['web', 'web=REPLICAS'],
    ['=3', 'SERVICE=3'],
  ] as const;
  for (const [typed, right] of cases) {
    const { err } = await fake.swarm(['service', 'scale', ...typed.split(' ')]);
    assert.ok(err.endsWith(`: use "swarm service scale ${right}"\n`), err);
  }
});

test('Ctrl-C ends the wait, but the change continues', async () => {
  fake.runs = () => ({ status: { state: 'rejected', err: 'no such image' } });
  fake.onWatch = () => fake.interrupt();
  const { code, err } = await fake.swarm(['service', 'create', '--name', 'web', 'nginx']);
  assert.equal(code, 130);
  assert.match(err, /Operation continuing in background\.\nUse `swarm service ps web` to check progress\.\n$/);
});

test('a wait for a global service that fits no node ends with the command that shows why', async () => {
  fake.put(makeServiceSpec({ ...web(), name: 'all', mode: { global: {} } }));
  let said = '';
  const err = (text: string | Uint8Array): void => {
    said += String(text);
    if (said.includes('waiting for new tasks')) fake.interrupt();
  };
  assert.equal((await fake.swarm(['service', 'update', '--force', 'all'], { err })).code, 130);
  assert.match(said, /\nUse `swarm task why all` to see why no node runs it\.\n$/);
});

test('a wait continues when its watch breaks, and shows errors until the task runs', async () => {
  fake.runs = () => ({ status: { state: 'failed', err: 'exit 1' } });
  fake.onWatch = (call) => {
    fake.onWatch = () => undefined;
    breakWatch(call);
  };
  let shown = '';
  const { code } = await fake.swarm(['service', 'create', '--name', 'web', 'nginx'], {
    err: (data) => {
      const text = Buffer.from(data).toString();
      shown += text;
      if (text !== 'web: exit 1\n') return;
      fake.runs = () => ({ status: { state: 'running' } });
      fake.put(web(1), [...fake.services.values()][0]);
    },
  });
  assert.deepEqual([code, fake.sent('Watch').length], [0, 2]);
  assert.match(shown, /web: exit 1\n[^]*web: 1 out of 1 tasks\nverify: Service web converged\n/);
});

test('a status written meanwhile does not block a change, but a change of another user does', async () => {
  const { id } = fake.put(web());
  const touch = (service: Service): void => {
    fake.services.set(id, { ...service, version: { index: service.version.index + 1000 } });
    fake.beforeUpdate = () => undefined;
  };
  fake.beforeUpdate = touch;
  assert.equal((await fake.swarm(['service', 'update', '--image', 'nginx:2', 'web'])).code, 0);
  assert.equal(fake.sent('UpdateService').length, 2);
  fake.beforeUpdate = (service) => touch({ ...service, spec: web(9) });
  const { code, err } = await fake.swarm(['service', 'scale', 'web=1']);
  assert.deepEqual([code, fake.services.get(id)?.spec.mode.replicated?.replicas], [1, 9]);
  assert.match(err, /update out of sequence/);
});

test('a scheduled run that starts meanwhile does not block a change, and is not undone', async () => {
  const job = (force_update: number): ServiceSpec =>
    makeServiceSpec({
      ...{ name: 'job', schedule: '@daily', mode: { global_job: {} } },
      task_template: { container_spec: { image: 'x' }, force_update },
    });
  const { id } = fake.put(job(3));
  fake.beforeUpdate = (service) => {
    fake.services.set(id, { ...service, spec: job(4), version: { index: service.version.index + 1000 } });
    fake.beforeUpdate = () => undefined;
  };
  const { code } = await fake.swarm(['service', 'update', '--detach', '--env-add', 'A=1', 'job']);
  const { force_update, container_spec } = fake.services.get(id)?.spec.task_template ?? {};
  assert.deepEqual([code, force_update, container_spec?.env], [0, 4, ['A=1']]);
});

test('a service that autoscaling changes meanwhile can be updated, and keeps its new scale', async () => {
  const busy = (replicas: number): ServiceSpec =>
    makeServiceSpec({
      ...{ name: 'busy', autoscale: { min: 1, max: 5, cpu_percent: 50 }, mode: { replicated: { replicas } } },
      task_template: { container_spec: { image: 'x' } },
    });
  const { id } = fake.put(busy(1));
  fake.beforeUpdate = (service) => {
    fake.services.set(id, { ...service, spec: busy(3), version: { index: service.version.index + 1000 } });
    fake.beforeUpdate = () => undefined;
  };
  const { code } = await fake.swarm(['service', 'update', '--detach', '--env-add', 'A=1', 'busy']);
  const { mode, task_template } = must(fake.services.get(id), 'the service').spec;
  assert.deepEqual([code, mode.replicated?.replicas, task_template.container_spec.env], [0, 3, ['A=1']]);
});

test('a number of replicas that the autoscaler would change at once is refused', async () => {
  const limits = ['--autoscale', 'min=2,max=5,cpu=50'];
  const create = (name: string, ...more: string[]) =>
    fake.swarm(['service', 'create', '--detach', '--name', name, ...limits, ...more, 'x']);
  assert.equal((await create('busy')).code, 0);
  for (const refused of [
    await fake.swarm(['service', 'scale', 'busy=9']),
    await fake.swarm(['service', 'update', '--detach', '--replicas', '9', 'busy']),
    await create('other', '--replicas', '1'),
  ])
    assert.match(
      refused.err,
      /the load decides the number of replicas, from 2 to 5, and 0 stops the service\. To have/,
    );
  for (const flags of [['0'], ['3'], ['9', '--autoscale', 'min=2,max=10,cpu=50'], ['1', '--autoscale', '']])
    assert.equal((await fake.swarm(['service', 'update', '--detach', '--replicas', ...flags, 'busy'])).code, 0);
});

test('automatic updates that fail are rolled back, unless the user has chosen something else', async () => {
  const auto = ['--auto-update', '0 4 * * *'];
  const actionOf = async (name: string, verb: string, ...flags: string[]) => {
    const words = verb === 'create' ? ['--name', name, ...flags, 'x'] : [...flags, name];
    assert.equal((await fake.swarm(['service', verb, '--detach', ...words])).code, 0);
    const spec = [...fake.services.values()].find((service) => service.spec.name === name)?.spec;
    return spec?.update_config?.failure_action;
  };
  const pause = ['--update-failure-action', 'pause'];
  assert.equal(await actionOf('a', 'create', ...auto), 'rollback');
  assert.equal(await actionOf('b', 'create', ...auto, ...pause), 'pause');
  assert.equal(await actionOf('b', 'update', '--auto-update', '0 5 * * *'), 'pause', 'that was a choice');
  assert.equal(await actionOf('c', 'create', '--update-parallelism', '2'), 'pause');
  assert.equal(await actionOf('c', 'update', ...auto), 'rollback');
  assert.equal(await actionOf('d', 'create', '--update-failure-action', 'continue'), 'continue');
  assert.equal(await actionOf('d', 'update', ...auto), 'continue');
  assert.equal(await actionOf('e', 'create', ...auto, '--mode', 'global-job', '--schedule', '0 5 * * *'), undefined);
});

test('ls, ps and inspect', async () => {
  fake.put(web(1));
  assert.equal(
    (await fake.swarm(['service', 'ls', '--filter', 'name=w'])).out,
    'ID             NAME      MODE         REPLICAS   IMAGE     PORTS\nweb-id000000   web       replicated   1/1        nginx:1   \n',
  );
  assert.deepEqual((fake.sent('ListServices')[0] as { filters: object }).filters, { name: { values: ['w'] } });
  assert.match(
    (await fake.swarm(['service', 'ps', 'web'])).out,
    /^t1web-id0000 +web\.1 +nginx:1 +host-1 +Running +Running/m,
  );
  assert.equal((await fake.swarm(['service', 'ps', '-q', 'web'])).out, `t1${'web-id'.padEnd(25, '0')}\n`);
  assert.equal((await fake.swarm(['service', 'inspect', '-f', '{{.Spec.Name}}', 'web'])).out, 'web\n');
  const silent = '{{.Spec.UpdateConfig.Order}} {{.Spec.RollbackConfig.Monitor}} {{.Spec.TaskTemplate.RestartPolicy}}';
  assert.equal(
    (await fake.swarm(['service', 'inspect', '-f', `${silent} {{json .Endpoint}}`, 'web'])).out,
    'stop-first 5000000000 map[Condition:any Delay:5000000000 MaxAttempts:0 Window:0] {"Spec":{"Mode":"vip"}}\n',
    'what holds where the specification is silent, as docker service inspect has it',
  );
  const missing = await fake.swarm(['service', 'inspect', 'nope']);
  assert.deepEqual(missing, { code: 1, out: '[]\n', err: 'Error: service nope not found\n' });
  assert.deepEqual(await fake.swarm(['service', 'rm', 'web', 'nope']), {
    code: 1,
    out: 'web\n',
    err: 'Error: service nope not found\n',
  });
});

test('logs of a job are aligned by its number of completions', async () => {
  const mode = { replicated_job: { max_concurrent: 1, total_completions: 10 } };
  const { id } = fake.put(makeServiceSpec({ ...web(), name: 'job', mode }));
  fake.logs = [{ lines: [{ task_id: `t2${id}`, node_id: 'n1', data: Buffer.from('hello') }] }];
  assert.equal((await fake.swarm(['service', 'logs', 'job'])).out, 'job.2.t2job-id0000@host-1     | hello\n');
});

test('logs of several tasks are sorted by time, also the past of those that are followed', async () => {
  const { id } = fake.put(web(2));
  const line = (task: number, second: number) => ({
    ...{ task_id: `t${task}${id}`, node_id: 'n1', data: Buffer.from(`${task} at ${second}`) },
    timestamp: `2026-01-01T00:00:0${second}.000000000Z`,
  });
  fake.logs = [{ lines: [line(2, 2), line(2, 4)] }, { lines: [line(1, 1), line(1, 3)] }];
  assert.equal((await fake.swarm(['service', 'logs', '--raw', 'web'])).out, '1 at 1\n2 at 2\n1 at 3\n2 at 4\n');
  assert.equal((await fake.swarm(['service', 'logs', '--raw', '-f', 'web'])).out, '1 at 1\n2 at 2\n1 at 3\n2 at 4\n');
});

test('when logs break off, the lines received so far are shown', async () => {
  const { id } = fake.put(web(1));
  fake.logs = [{ lines: [{ task_id: `t1${id}`, node_id: 'n1', data: Buffer.from('hello') }] }];
  fake.breaksLogs = swarmError('RAFT_STOPPED', {});
  const { code, out, err } = await fake.swarm(['service', 'logs', '--raw', 'web']);
  assert.deepEqual([code, out], [1, 'hello\n']);
  assert.match(err, /^Error: /);
});

test('logs mark each line with its task; gaps go to stderr', async () => {
  const { id } = fake.put(web(1));
  fake.logs = [
    { lines: [{ task_id: `t1${id}`, node_id: 'n1', data: Buffer.from('hello') }] },
    { notice: 'node host-2 cannot be reached' },
  ];
  const result = await fake.swarm(['service', 'logs', '-f', '--tail', '5', 'web']);
  assert.deepEqual(result, {
    code: 0,
    out: 'web.1.t1web-id0000@host-1    | hello\n',
    err: 'node host-2 cannot be reached\n',
  });
  assert.deepEqual((fake.sent('ServiceLogs')[0] as { options: object }).options, {
    follow: true,
    tail: 5,
    since: '',
    stdout: true,
    stderr: true,
  });
  assert.match((await fake.swarm(['service', 'logs', 'nope'])).err, /Error: task or service nope not found/);
  assert.match((await fake.swarm(['service', 'logs', 'wbe'])).err, /Error: service wbe not found: did you mean "web"/);
});

test('with rollbacks, a warning appears if a health check takes longer to fail than updates watch a task', async () => {
  const create = async (...flags: string[]): Promise<string> => {
    const command = ['service', 'create', '--name', 'web', '--health-cmd', 'true', ...flags, 'nginx:1'];
    return /^Warning: .*$/m.exec((await fake.swarm(command)).err)?.[0] ?? '';
  };
  const rollback = ['--update-failure-action', 'rollback'];
  assert.match(
    await create(...rollback, '--update-monitor', '10s'),
    /web: its health check takes 1m30s to fail, but updates watch a new task only for 10s/,
  );
  assert.equal(await create(...rollback), '', 'the default covers it');
  assert.equal(await create(), '');
  assert.equal(await create(...rollback, '--update-monitor', '90s'), '');
  assert.equal(await create(...rollback, '--health-interval', '1s'), '');
});
