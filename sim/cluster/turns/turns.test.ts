// Tier: promises
/** The engine's containers are the judge. `SWARM_SEED` is the first seed, and `SWARM_RUNS` the number of seeds. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import { callAs, serviceOf } from '../../../manager/testing/roles.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { Dice } from '../../dice.js';
import type { DiskEngine } from '../host/engine.js';
import { ADMIN, CI, FAILS, Table } from './table.js';

const FIRST = Number(process.env['SWARM_SEED'] ?? 1);
const SEEDS = Number(process.env['SWARM_RUNS'] ?? 8);
const TURNS = 40;

const volume = (source: string, more = {}): ContainerSpecInput => ({
  mounts: [{ type: 'volume', source, target: '/d', ...more }],
});
const FILES = volume('shop_files');
const FOLDER = volume('shop_files', {
  volume_options: { driver_config: { name: 'local', options: { type: 'none', o: 'bind', device: '/etc' } } },
});
const BIND: ContainerSpecInput = { mounts: [{ type: 'bind', source: '/', target: '/host' }] };
const POWERS = [FOLDER, FOLDER, BIND, { capability_add: ['CAP_NET_ADMIN'] }, volume('bank_data')];

const ROLLS_BACK = { update_config: { failure_action: 'rollback' } } as const;
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });

/** The variable BY says whose program it is. */
function service(name: string, by: ClusterCall, container: ContainerSpecInput = {}, more: ServiceSpecInput = {}) {
  const container_spec = { env: [by === ADMIN ? 'BY=admin' : 'BY=ci'], ...container };
  return serviceOf('shop', name, { ...more, task_template: { container_spec } });
}

function powersOf({ config, driverVolumes }: DiskEngine['created'][number]): string[] {
  const { Mounts = [], Binds = [] } = config.HostConfig ?? {};
  const added = (config.HostConfig?.CapAdd ?? []) as string[];
  const foreign = Mounts.filter(({ Type, Source }) => Type !== 'volume' || !Source.startsWith('shop_'));
  return [...foreign.map(({ Source }) => Source), ...Binds, ...added, ...driverVolumes];
}
const isOfCi = ({ config }: DiskEngine['created'][number]): boolean => config.Env?.includes('BY=ci') === true;
const powersOfCi = ({ engine }: Table): string[] => engine.created.filter(isOfCi).flatMap(powersOf);
const running = ({ engine }: Table) => engine.containers.filter(({ state }) => state === 'running');
const lastError = ({ cluster }: Table): string =>
  [...cluster.view.tasks.values()].findLast(({ status }) => status.err !== '')?.status.err ?? '';

/** An administrator's service has left the volume "shop_files", which is a folder of the host. */
async function withLeftVolume(): Promise<Table> {
  const table = await Table.open(1);
  await table.deploy(ADMIN, [service('web', ADMIN, FOLDER)]);
  await table.turn(ADMIN, 'removeService', { ref: 'shop_web' });
  return table;
}

test('turns: a volume that was left over is refused on its node, until an administrator allows it', async () => {
  const table = await withLeftVolume();
  const web = service('web', CI, FILES);
  assert.equal(await table.deploy(CI, [web]), '');
  assert.match(
    lastError(table),
    /ci has caused: it mounts the volume shop_files, .*stack share shop volume:shop_files/,
  );
  await table.update(ADMIN, { ...web, ...replicas(2), sticky: true } as typeof web);
  assert.deepEqual(powersOfCi(table), [], 'a change of something else allows nothing');

  await table.deploy(callAs('deploy', ['volume:shop_files']), [web]);
  assert.equal(running(table).length, 1);
});

test('turns: an administrator who deploys the same file answers for it', async () => {
  const table = await withLeftVolume();
  const web = service('web', CI, FILES);
  await table.deploy(CI, [web]);
  await table.deploy(ADMIN, [web]);
  await table.pass(120_000);
  assert.equal(running(table).length, 1);
});

test('turns: a holder can neither enter nor change a task whose volume really is a folder of the host', async () => {
  const table = await withLeftVolume();
  await table.deploy(ADMIN, [service('web', ADMIN, FILES)]);
  const [task] = [...table.cluster.view.tasks.values()].filter(({ status }) => status.state === 'running');
  const holder = CI.caller.kind === 'user' ? CI.caller.holder : assert.fail();
  const message = /mounts the volume shop_files, which has a driver or options/;
  assert.throws(() => table.api.holders.checkTask(holder, task?.id ?? ''), { message });
  assert.match(await table.deploy(CI, [service('web', CI, FILES)]), message);
  assert.equal(running(table).length, 1);
});

test("turns: a holder's version stays confined when a schedule or an administrator's rollback starts it", async () => {
  const table = await withLeftVolume();
  const job = service('job', CI, FILES, { mode: { replicated_job: {} }, schedule: '* * * * *' });
  const web = service('web', CI, FILES);
  await table.deploy(CI, [job, web]);
  const restores = table.cluster.view.stackRevisions.byStack('shop').at(-1)?.number;
  await table.pass(60_000);
  await table.deploy(ADMIN, [service('web', ADMIN)]);
  assert.equal(await table.update(ADMIN, web, { rollback: true, to_revision: 1 }), '');
  await table.deploy(ADMIN, [service('other', ADMIN)]);
  assert.equal(await table.deploy(ADMIN, [job, web], { restores }), '');
  await table.pass(60_000);
  assert.deepEqual(powersOfCi(table), []);
  assert.match(lastError(table), /ci has caused/);
});

test('turns: a failed update does not return to a version with a bind mount', async () => {
  const table = await Table.open(1);
  await table.turn(ADMIN, 'createService', { spec: service('tool', ADMIN, BIND, replicas(0)) });
  await table.update(ADMIN, service('tool', ADMIN, {}, replicas(0)));
  const failing = service('tool', CI, { args: [FAILS] }, ROLLS_BACK);
  const message = /the version of shop_tool that a failed update would return to: it mounts \/ of its node/;
  assert.match(await table.update(CI, failing), message);
  assert.match(await table.deploy(CI, [failing]), message);
  assert.deepEqual(table.engine.created.flatMap(powersOf), []);
});

test("turns: a holder's task does not get a default runtime that hands out GPUs", async () => {
  const table = await Table.open(1);
  table.engine.facts.defaultRuntime = 'nvidia';
  await table.pass(60_000);
  await table.deploy(CI, [service('web', CI)]);
  await table.deploy(ADMIN, [service('web', ADMIN)]);
  assert.deepEqual(
    table.engine.created.map(({ config }) => config.HostConfig?.Runtime || 'default'),
    ['runc', 'default'],
  );
});

/** Returns what was done, and the refusal. */
async function anyTurn(table: Table, dice: Dice, by: ClusterCall): Promise<[what: string, refusal: string]> {
  const { view } = table.cluster;
  const anySpec = (name: string) => {
    const power = dice.chance(by === ADMIN ? 400 : 50) ? dice.pick(POWERS) : dice.pick([{}, FILES]);
    const more = { ...replicas(dice.pick([0, 1, 1])), ...(dice.chance(600) && ROLLS_BACK) };
    return service(name, by, { ...power, args: dice.chance(300) ? [FAILS] : [] }, more);
  };
  const name = dice.pick(['web', 'web', 'tool']);
  const stored = view.services.byName(`shop_${name}`);
  const { spec } = stored ?? { spec: anySpec(name) };
  const revisions = view.stackRevisions.byStack('shop');
  const earlier = revisions[dice.int(revisions.length + 1)];
  const turns = {
    write: () => (stored ? table.update(by, anySpec(name)) : table.turn(by, 'createService', { spec })),
    deploy: () => table.deploy(by, [anySpec(name)], { rollback_on_failure: dice.chance(500) }),
    scale: () => table.update(by, { ...spec, ...replicas(dice.int(3)) }),
    rollback: () => table.update(by, spec, { rollback: true, to_revision: dice.int(4) }),
    'stack rollback': () => table.deploy(by, earlier?.services ?? [], { restores: earlier?.number ?? 1 }),
    'stop or start': () => table.turn(by, 'setStopped', { refs: [spec.name], stopped: !stored?.stopped }),
    remove: () => table.turn(by, 'removeService', { ref: spec.name }),
  };
  const what = dice.pick(['write', 'write', 'write', 'deploy', ...Object.keys(turns)]) as keyof typeof turns;
  return [`${what} ${name}`, await turns[what]()];
}

for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
  test(`turns: no container that the holder causes in ${TURNS} turns has a forbidden setting, with seed ${seed}`, async () => {
    const [table, dice] = [await Table.open(seed), new Dice(seed)];
    const { engine, cluster } = table;
    const story: string[] = [];
    for (let turn = 0; turn < TURNS; turn++) {
      const by = turn % 2 === 0 ? ADMIN : CI;
      const [before, writes] = [engine.created.length, table.writesOfCi];
      const services = [...cluster.view.services.values()];
      const [what, refusal] = await anyTurn(table, dice, by);
      story.push(`${by === CI ? 'ci' : 'admin'}: ${what}. ${refusal}`);
      // An administrator's program that keeps failing is restarted in anybody's turn.
      const isUntouched = ({ config }: DiskEngine['created'][number]): boolean => {
        const now = cluster.view.services.byName(config.Labels?.[SERVICE_NAME_LABEL] ?? '');
        const old = services.find(({ id }) => id === now?.id);
        return old !== undefined && old.spec_version.index === now?.spec_version.index && old.stopped === now.stopped;
      };
      const caused = engine.created
        .slice(before)
        .filter((one) => isOfCi(one) || (table.writesOfCi > writes && !isUntouched(one)));
      assert.deepEqual(caused.flatMap(powersOf), [], story.join('\n'));

      if (by === CI || refusal !== '' || !what.startsWith('deploy')) continue;
      for (const { spec, stopped } of cluster.view.services.values()) {
        const { args, env } = spec.task_template.container_spec;
        if (stopped || spec.mode.replicated?.replicas === 0 || args.includes(FAILS) || env.includes('BY=ci')) continue;
        const runs = running(table).some(({ labels }) => labels[SERVICE_NAME_LABEL] === spec.name);
        assert.ok(runs, `what the administrator has deployed runs: ${lastError(table)}\n${story.join('\n')}`);
      }
    }
  });
}
