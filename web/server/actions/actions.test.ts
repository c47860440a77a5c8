// Tier: promises
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import test, { type TestContext } from 'node:test';
import type { CallNode } from '../../../manager/access/tunnels/node-calls.js';
import { BackupWorld } from '../../../manager/data/backups/testing/backup-world.js';
import { standIn } from '../../../manager/monitoring/channels/testing/stand-ins.js';
import { AlertWorld } from '../../../manager/testing/alerts.js';
import { shop } from '../../../manager/testing/deploys.js';
import { VolumeCluster } from '../../../manager/testing/volume-cluster.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeMount } from '../../../proto/blank.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode } from '../../../proto/objects.js';
import { apiOf, DIGEST, linesOf, pageOn, twins } from '../testing/twins.js';

const replicas = (count: number): ServiceSpecInput => ({ mode: { replicated: { replicas: count } } });
const shopWith = (more: ServiceSpecInput) => async (): Promise<AlertWorld> => {
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1', more), shop('db', 'db:1')]);
  return world;
};
const rest = (world: AlertWorld): Promise<void> => world.pass(20_000);

test('actions: scale, set-image, restart and roll-back store what their commands do', async (t) => {
  const { tab, act, world } = await twins(t, shopWith(replicas(1)));
  const scaled = await act({ kind: 'scale', service: 'app', replicas: 2 }, rest);
  assert.equal(scaled.command, 'swarm service scale app=2');
  assert.deepEqual(linesOf(scaled), ['deploy.replicas: 1 > 2', 'starts 1 task']);
  assert.deepEqual(scaled.notes, ['the next deploy of stack shop applies the value from its file again']);

  const restarted = await act({ kind: 'restart', service: 'app' }, rest);
  assert.match(linesOf(restarted).join('\n'), /^restarts 2 tasks: app\.1 on n\d, app\.2 on n\d$/);

  const changed = await act({ kind: 'set-image', service: 'app', image: ' other\n' });
  assert.equal(changed.command, 'swarm service update --image other app');
  assert.equal(world.named('app').spec.task_template.container_spec.image, `other:latest@${DIGEST}`);
  assert.match(linesOf(changed).at(-1) ?? '', /^2 tasks would not fit: .*platform/);

  // "swarm service rollback" without a number would only undo this scaling.
  await act({ kind: 'scale', service: 'app', replicas: 3 });
  const back = await act({ kind: 'roll-back', service: 'app' }, rest);
  assert.match(back.command, /^swarm service rollback --to \d app$/);
  const { spec } = world.named('app');
  assert.deepEqual([spec.task_template.container_spec.image, spec.mode.replicated?.replicas], ['app:1', 3]);
  assert.equal(world.store.view.serviceRevisions.byService(world.named('app').id).at(-1)?.author, 'ana');
  assert.ok((await tab.ask('action.plan', { kind: 'roll-back', service: 'app' })).isNothing, 'a second click');
});

test('actions: a plan says when there is nothing to do, and why an action cannot be taken', async (t) => {
  const { tab, both } = await twins(t, shopWith(replicas(2)));
  await both((world) => world.deploy([shop('agent', 'agent:1', { mode: { global: {} } })]));
  const same = await tab.ask('action.plan', { kind: 'scale', service: 'app', replicas: 2 });
  assert.deepEqual([same.isNothing, same.notes], [true, ['service app has 2 replicas already']]);
  assert.ok((await tab.ask('action.plan', { kind: 'roll-back', service: 'app', revision: 1 })).isNothing);
  const huge = await tab.ask('action.plan', { kind: 'scale', service: 'app', replicas: 900_000 });
  assert.deepEqual(huge.warnings, ['there are too many tasks to check whether they fit']);
  for (const [action, code] of [
    [{ kind: 'scale', service: 'agent', replicas: 2 }, 'USAGE'],
    [{ kind: 'scale', service: 'gone', replicas: 2 }, 'NOT_FOUND'],
    [{ kind: 'scale', service: 'app', replicas: 1.5 }, 'PAGE_REQUEST_INVALID'],
    [{ kind: 'constructor' }, 'PAGE_REQUEST_INVALID'],
    [{ kind: 'set-image', service: 'app', image: ' ' }, 'MISSING_FIELD'],
    [{ kind: 'roll-back', service: 'app' }, 'NO_PREVIOUS_SPEC'],
    [{ kind: 'roll-back', service: 'app', revision: 9 }, 'SERVICE_REVISION_UNKNOWN'],
    [{ kind: 'promote', service: 'app' }, 'NO_CANARIES'],
  ] as const)
    await assert.rejects(tab.callAny('action.plan', action).all(), { code }, JSON.stringify(action));
});

test('actions: the rollback of a stack names its revision in the command, and a second click does nothing', async (t) => {
  const { act, both, tab, world } = await twins(t, shopWith(replicas(1)));
  await both((each) => each.deploy([shop('app', 'app:2'), shop('db', 'db:1'), shop('extra', 'extra:1')]));
  const back = await act({ kind: 'roll-back-stack', stack: 'shop' }, (each) => each.finish());
  assert.equal(back.command, 'swarm stack rollback shop 1');
  assert.deepEqual(back.changes.map(({ verb, name }) => `${verb} ${name}`).sort(), ['remove extra', 'update app']);
  assert.equal(world.named('app').spec.task_template.container_spec.image, 'app:1');
  assert.ok((await tab.ask('action.plan', { kind: 'roll-back-stack', stack: 'shop' })).isNothing);
});

test('actions: a stack is stopped and started, and the plan of its removal needs its name', async (t) => {
  const { act, tab, world } = await twins(t, shopWith(replicas(1)));
  const stopped = await act({ kind: 'stop-stack', stack: 'shop' }, rest);
  assert.deepEqual([stopped.downtimes, world.serving], [['Downtime: stack shop is down until you start it again'], []]);
  assert.ok((await tab.ask('action.plan', { kind: 'stop-stack', stack: 'shop' })).isNothing);
  await act({ kind: 'start-stack', stack: 'shop' }, rest);
  assert.ok(world.serving.length > 0);

  const action = { kind: 'remove-stack', stack: 'shop' } as const;
  const { nameToConfirm, losses, basis } = await tab.ask('action.plan', action);
  assert.equal(nameToConfirm, 'shop');
  assert.match(losses[0] ?? '', /^this deletes the services.* 48 hours/);
  await tab.ask('action.run', { action, basis });
  assert.equal(world.store.view.services.size, 0);
});

test('actions: canaries of a service and of a stack are promoted', async (t) => {
  const more = { ...replicas(2), canary: { tasks: 1 } };
  const { act, both, world } = await twins(t, shopWith(more));
  for (const [image, action] of [
    ['app:2', { kind: 'promote', service: 'app' }],
    ['app:3', { kind: 'promote-stack', stack: 'shop' }],
  ] as const) {
    await both((each) => each.begin([shop('app', image, more), shop('db', 'db:1')]).then(() => rest(each)));
    const lines = linesOf(await act(action, (each) => each.finish()));
    assert.match(lines.join('\n'), /^image: app:\d > app:\d\nthe canaries replace the old tasks.*\nrestarts 1 task/);
    const images = world.wanted(world.named('app').id).map(({ spec }) => spec.container_spec.image);
    assert.deepEqual(images, [image, image]);
  }
});

test('actions: no rollback takes back only one service of a deploy that is under way', async (t) => {
  const more = { ...replicas(2), canary: { tasks: 1 } };
  const { act, both, world, tab } = await twins(t, shopWith(more));
  await both((each) => each.begin([shop('app', 'app:2', more), shop('db', 'db:2')]).then(() => rest(each)));
  const chosen = tab.ask('action.plan', { kind: 'roll-back', service: 'db', revision: 1 });
  await assert.rejects(chosen, /Roll back the whole stack/);
  const back = await act({ kind: 'roll-back', service: 'app' }, (each) => each.finish());
  assert.equal(back.command, 'swarm stack rollback shop 1');
  const images = ['app', 'db'].map((name) => world.named(name).spec.task_template.container_spec.image);
  assert.deepEqual(images, ['app:1', 'db:1']);
});

const DRAIN = { kind: 'set-availability', node: 'h1', availability: 'drain' } as const;

/** All but the global service run on h1, and h3 takes no tasks. */
async function crowded(): Promise<VolumeCluster> {
  const world = await VolumeCluster.start();
  for (const node of [...world.view.nodes.values()]) {
    const spec = { availability: node.id === 'h1' ? 'active' : 'pause' } as const;
    await world.change({ action: 'update', kind: 'node', object: makeNode({ ...node, spec }) });
  }
  await world.deployAll({
    db: { mounts: ['data', 'journal'] },
    web: { mounts: [] },
    pinned: { mounts: [], constraints: ['node.hostname==h1'] },
    agent: { mounts: [], mode: { global: {} } },
  });
  await world.setSpec('h2', { availability: 'active' });
  return world;
}

test('actions: the plan of a drain says what then happens to each task', async (t) => {
  const { act, world, tab } = await twins(t, crowded);
  const drained = await act(DRAIN, (each) => each.settle(60_000));
  assert.equal(drained.command, 'swarm node update --availability drain h1');
  const [difference, tied, homeless, ...others] = linesOf(drained);
  assert.deepEqual(
    [difference, tied, ...others],
    [
      'availability: active > drain',
      'keeps 1 task that can run only with the data on h1: db.1',
      'moves 1 task: web.1 to h2',
      'stops 1 task of global services: agent',
    ],
  );
  assert.match(homeless ?? '', /^keeps 1 task that no other node can take: pinned\.1\. Reason: no suitable node/);
  assert.deepEqual(drained.warnings, ['local volumes stay on h1, unless you tick the box above']);
  assert.deepEqual(
    ['db', 'pinned', 'web', 'agent'].map((name) => world.shown(name)),
    ['running on h1, pending: awaits_volume', 'running on h1, pending: no_node', 'running on h2', 'running on h2'],
  );
  assert.ok((await tab.ask('action.plan', DRAIN)).isNothing);
  await act({ ...DRAIN, availability: 'active' });
  await act({ ...DRAIN, availability: 'pause' });
});

test('actions: a drain takes volumes along, unless no node can take them', async (t) => {
  const { act, both, world, tab } = await twins(t, crowded);
  const action = { ...DRAIN, moveVolumes: true };
  await both((each) => each.setSpec('h2', { availability: 'pause' }));
  await assert.rejects(tab.ask('action.plan', action), { code: 'DRAIN_WITHOUT_MOVE' });
  await both((each) => each.setSpec('h2', { availability: 'active' }));
  const drained = await act(action);
  assert.ok(linesOf(drained).includes('moves 1 task together with the data, after a short stop: db.1'));
  assert.deepEqual(drained.warnings, []);
  assert.match(drained.downtimes.join('\n'), /^Downtime: db is down while its data moves[^\n]*$/);
  assert.equal(world.volume('journal').operation?.node_id, 'h2');
});

test('actions: the plan of a move names its node, and the volumes and tasks that follow', async (t) => {
  const { act, tab } = await twins(t, crowded);
  const move = (node: string) => ({ kind: 'move-volume', volume: 'data', node }) as const;
  assert.deepEqual((await tab.ask('action.plan', move('h1'))).notes, ['the volume data is already on h1']);
  await assert.rejects(tab.ask('action.plan', move('h3')), { code: 'MOVE_REFUSED', message: /availability is pause/ });
  const lines = linesOf(await tab.ask('action.plan', move('')));
  assert.deepEqual(lines, [
    'node: h1 > h2',
    'copies the data while its tasks run',
    'also moves the other volumes that its tasks need: journal',
    'stops 1 task for a last pass, then continues on h2: db.1',
  ]);
  assert.deepEqual(linesOf(await act(move(' h2 '))), lines);
});

test('actions: the plans of a move and of a drain name the folders that stay behind', async (t) => {
  const { tab } = await twins(t, async () => {
    const world = await crowded();
    const service = structuredClone(world.view.services.byName('db')!);
    service.spec.task_template.container_spec.mounts.push(makeMount({ type: 'bind', source: '/srv/db', target: '/b' }));
    await world.change({ action: 'update', kind: 'service', object: service });
    return world;
  });
  for (const action of [
    { kind: 'move-volume', volume: 'data', node: 'h2' } as const,
    { ...DRAIN, moveVolumes: true },
  ]) {
    const { downtimes, warnings } = await tab.ask('action.plan', action);
    assert.match(
      [...downtimes, ...warnings].join('\n'),
      /^Downtime: db .*\ndb\.1 moves away from h1, but the data in \/srv\/db stays on that host[^\n]*$/,
    );
  }
});

function openPageWithNodes(t: TestContext, world: BackupWorld) {
  const callNode: CallNode = async (...call) => (await Promise.all([world.nodes.call(...call), world.pass(2000)]))[0];
  return pageOn(t, world.cluster, apiOf(world.cluster, { callNode }))();
}

test('actions: a restore brings back the volume of a lost node, and replaces no data that is there', async (t) => {
  const world = await BackupWorld.withDatabase();
  const tab = await openPageWithNodes(t, world);
  const action = { kind: 'restore-volume', volume: 'data', node: 'h2' } as const;
  await assert.rejects(tab.ask('action.plan', action), /it has no backup/);
  await world.backUp();
  const { command, basis } = await tab.ask('action.plan', action);
  assert.equal(command, 'swarm volume restore --node h2 data');
  await assert.rejects(tab.ask('action.run', { action, basis }), { code: 'RESTORE_REPLACES' });
  const object = makeNode({ ...world.cluster.view.nodes.get('h1'), status: { state: 'down' } });
  await world.cluster.write({ action: 'update', kind: 'node', object });
  await tab.ask('action.run', { action, basis });
  await world.pass(10_000);
  assert.equal(world.runsOn, 'h2');
});

test('actions: the plan of a restore names its node, and is refused if none can take the volume', async (t) => {
  const world = await BackupWorld.withDatabase();
  const { cluster } = world;
  const tab = await openPageWithNodes(t, world);
  await world.backUp();
  await cluster.setNode('h1', 'down');
  const action = { kind: 'restore-volume', volume: 'data', node: '' } as const;
  assert.match(JSON.stringify(await tab.ask('action.plan', action)), /restores the data of .* on h[23]"/);
  for (const node of [...cluster.view.nodes.values()]) {
    const object = makeNode({ ...node, spec: { ...node.spec, availability: 'pause' } });
    await cluster.write({ action: 'update', kind: 'node', object });
  }
  await assert.rejects(tab.ask('action.plan', action), /no node can take it/);
});

test('actions: a restore names the risk of a host that is cut off, or of one that still answers', async (t) => {
  const world = await BackupWorld.withDatabase();
  const { cluster } = world;
  const tab = await openPageWithNodes(t, world);
  await world.backUp();
  const [task] = cluster.view.tasks.byService('db');
  await cluster.write({ action: 'create', kind: 'task', object: { ...task!, id: 'old', desired_state: 'shutdown' } });
  const setDown = (host_reachable: boolean) => {
    const object = makeNode({ ...cluster.view.nodes.get('h1'), status: { state: 'down', host_reachable } });
    return cluster.write({ action: 'update', kind: 'node', object });
  };
  const action = { kind: 'restore-volume', volume: 'data', node: 'h2' } as const;
  const { basis, losses } = await tab.ask('action.plan', action);
  assert.match(losses.join('\n'), /only cut off/);
  await setDown(true);
  await assert.rejects(tab.ask('action.run', { action, basis }), { code: 'PAGE_PLAN_CHANGED' });
  const plan = await tab.ask('action.plan', action);
  assert.match(plan.losses.join('\n'), /host still runs/);
  await tab.ask('action.run', { action, basis: plan.basis });
  await world.pass(10_000);
  assert.deepEqual(cluster.records(), ['data on h2 for db; split on h1']);
});

const start = (): Promise<AlertWorld> => AlertWorld.start();

test('actions: a silence is set, replaced and ended', async (t) => {
  const { act, tab, world } = await twins(t, start);
  const comment = `it's "$HOME"; --for`;
  const silence = { kind: 'silence', target: 'node/n1', duration: ' 2h ', comment: ` ${comment} ` } as const;
  assert.equal((await act(silence)).text, 'no alerts about node n1 for 2 hours');
  assert.equal(world.store.view.silences.get('node/n1')?.comment, comment);
  assert.deepEqual(linesOf(await act({ ...silence, duration: '30m' })), ['ends in: 2 hours > 30 minutes']);
  await act({ ...silence, target: '', comment: '' });
  for (const duration of ['2 hours', '0s', '9999h'])
    await assert.rejects(tab.ask('action.plan', { ...silence, duration }), { code: 'INVALID_FIELD' });
  for (const target of ['', 'node/n1']) await act({ kind: 'end-silence', target });
  assert.equal(world.store.view.silences.size, 0);
  assert.ok((await tab.ask('action.plan', { kind: 'end-silence', target: '' })).isNothing);
});

test('actions: a channel is added, tested and removed, and no answer has a part of its URL', async (t) => {
  const { act, tab, both, world } = await twins(t, start);
  const receiver = await standIn(t, 'webhook', world.clock);
  let received = '';
  tab.socket.on('message', (data: Buffer) => (received += data.toString()));
  await act({ kind: 'remove-channel', channel: 'ops' });

  const add = { kind: 'add-channel', url: ` ${receiver.url}\n`, name: ' team ', receiver: 'webhook' } as const;
  const added = await act(add);
  assert.equal(added.command, 'swarm alert add --name team --kind webhook');
  assert.equal(added.secret, world.store.view.alertChannels.byName('team')?.spec.signing_secret);
  await assert.rejects(tab.ask('action.plan', add), { code: 'NAME_CONFLICT' });
  await assert.rejects(tab.ask('action.plan', { ...add, url: receiver.url.repeat(999) }), /longer than/);

  await both((each) => each.clock.advance(60_000));
  await act({ kind: 'test-channel', channel: 'team' });
  assert.equal(receiver.taken.length, 4);
  receiver.answer = (response) => response.writeHead(500).end();
  await assert.rejects(act({ kind: 'test-channel', channel: 'team' }), { code: 'CHANNEL_TEST_FAILED' });
  const [listed] = await tab.ask('alerts.channels', {});
  assert.deepEqual([listed?.name, listed?.kind, listed?.state], ['team', 'webhook', 'failing']);

  assert.match((await act({ kind: 'remove-channel', channel: 'team' })).warnings.join(), /nobody will get alerts/);
  assert.doesNotMatch(received, /s3cret|127\.0\.0\.1/);
});

test('alerts: the rules have the waiting times of the cluster', async (t) => {
  const world = await start();
  const tab = await pageOn(t, world)('view');
  const times = async (): Promise<unknown[]> => {
    const { rules, calm } = await tab.ask('alerts.rules', {});
    return [...['node_down', 'task_pending'].map((rule) => rules.find(({ code }) => code === rule)?.waits), calm];
  };
  assert.deepEqual(await times(), ['30 seconds', '5 minutes', '2 minutes']);
  const cluster = world.store.view.cluster()!;
  const object = { ...cluster, spec: { ...cluster.spec, alert_delay: 2e9 } };
  await world.write({ action: 'update', kind: 'cluster', object });
  assert.deepEqual(await times(), ['2 seconds', '20 seconds', '8 seconds']);
});

const RESTART = { kind: 'restart', service: 'app' } as const;

async function withApp(): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1')]);
  return world;
}
const restartsIn = (world: AlertWorld): number => world.named('app').spec.task_template.force_update;

test('actions: the role view gets no plan, and runs none', async (t) => {
  const openTab = pageOn(t, await withApp());
  const { basis } = await (await openTab('admin')).ask('action.plan', RESTART);
  const tab = await openTab('view');
  await assert.rejects(tab.ask('action.plan', RESTART), { code: 'PAGE_ROLE_REFUSED' });
  await assert.rejects(tab.ask('action.run', { action: RESTART, basis }), { code: 'PAGE_ROLE_REFUSED' });
});

test('actions: the role deploy acts on its own stacks, within the limits that the managers set', async (t) => {
  const alone = (image: string): ServiceSpecInput => ({
    task_template: { container_spec: { image }, networks: [{ target: 'none' }] },
  });
  const world = await AlertWorld.start();
  await world.deploy([shop('app', 'app:1', alone('app:1'))]);
  await world.deploy([{ ...shop('other', 'app:1'), labels: { [STACK_LABEL]: 'bank' } }], { stack: 'bank' });
  const tab = await pageOn(t, world)('deploy');
  const { basis } = await tab.ask('action.plan', RESTART);
  await tab.ask('action.run', { action: RESTART, basis });
  for (const action of [
    { kind: 'restart', service: 'other' },
    { kind: 'roll-back-stack', stack: 'bank' },
    { kind: 'set-availability', node: 'n1', availability: 'drain' },
  ] as const)
    await assert.rejects(tab.ask('action.plan', action), { code: 'PAGE_ROLE_REFUSED' });
  await world.deploy([
    shop('app', 'app:2', {
      ...alone('app:2'),
      endpoint_spec: { ports: [{ published_port: 22, target_port: 22, publish_mode: 'host' }] },
    }),
  ]);
  await assert.rejects(tab.ask('action.plan', RESTART), { code: 'UNCONFINED' });
});

test('actions: a run is refused after a change of the service, but not after a change of its tasks', async (t) => {
  const world = await withApp();
  const tab = await pageOn(t, world)();
  const old = await tab.ask('action.plan', RESTART);
  await world.deploy([shop('app', 'app:2')]);
  await assert.rejects(tab.ask('action.run', { action: RESTART, basis: old.basis }), { code: 'PAGE_PLAN_CHANGED' });

  const { basis } = await tab.ask('action.plan', RESTART);
  const other = { kind: 'scale', service: 'app', replicas: 0 } as const;
  await assert.rejects(tab.ask('action.run', { action: other, basis }), { code: 'PAGE_PLAN_CHANGED' });
  await world.fail(world.wanted(world.named('app').id)[0]!, {});
  await world.pass(10_000);
  await tab.ask('action.run', { action: RESTART, basis });
  assert.equal(restartsIn(world), 1);
});

test('actions: a plan that is run twice at once takes effect once', async (t) => {
  const world = await withApp();
  const tab = await pageOn(t, world)();
  const { basis } = await tab.ask('action.plan', RESTART);
  const runs = await Promise.allSettled([1, 2].map(() => tab.ask('action.run', { action: RESTART, basis })));
  assert.deepEqual(runs.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  assert.equal(restartsIn(world), 1);
});

test('actions: a run continues when its tab cancels the call', async (t) => {
  const world = await withApp();
  const api = apiOf(world);
  const steps = new EventEmitter();
  const updateService: ClusterApi['updateService'] = async (request, call) => {
    const going = once(steps, 'go');
    steps.emit('reached', call.signal);
    await going;
    return api.updateService(request, call).finally(() => steps.emit('stored'));
  };
  const tab = await pageOn(t, world, { ...api, updateService })();
  const { basis } = await tab.ask('action.plan', RESTART);
  const run = tab.call('action.run', { action: RESTART, basis });
  const [signal] = (await once(steps, 'reached')) as [AbortSignal];
  run.cancel();
  await tab.ask('action.plan', RESTART); // the server has read the cancel by now
  assert.equal(signal.aborted, false);
  steps.emit('go');
  await once(steps, 'stored');
  assert.equal(restartsIn(world), 1);
});
