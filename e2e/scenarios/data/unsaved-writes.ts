/** Backups of a program that keeps confirmed writes outside its volume: a Redis with its defaults. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { until } from '../../lab/run.js';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { folder, OTHER_DISK } from '../folder.js';
import { Vault } from '../sets/vault.js';

const VOLUME = 'keys_data';
const KEYS_PER_WRITE = 50;
const PROMISE = /(minute|minutes|seconds) of writes \(backup on another disk\): keys_data/;
const ON_MANAGER = { placement: { constraints: ['node.hostname==h1'] }, update_config: { monitor: '1ms' } };

const defineRedis = (method: string, ...flags: string[]): object => ({
  // A default backup must not become the last one.
  'x-backup': false,
  services: {
    redis: {
      image: 'redis:7',
      pull_policy: 'never',
      command: ['redis-server', ...flags],
      ports: ['6379:6379'],
      volumes: ['data:/data'],
      deploy: ON_MANAGER,
    },
  },
  volumes: { data: { 'x-backup': { to: 'vault', schedule: '0 3 29 2 *', method } } },
});

export async function backUpUnsavedWrites(
  t: TestContext,
  cluster: Cluster,
  chapter: ReturnType<typeof chapters>,
): Promise<void> {
  const write = folder(t);
  /** Returns all that the command has printed, on one line. */
  const run = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.trySwarm(...args);
    assert.ok(code === 0 || args[0] === 'status', stdout + stderr);
    return `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
  };
  const ask = async (...command: string[]): Promise<string> => {
    const { code, stdout } = await cluster.trySwarm('exec', 'keys_redis', 'redis-cli', ...command);
    return code === 0 ? stdout.trim() : '';
  };
  const waitForRedis = () => until('Redis answers', async () => (await ask('ping')) === 'PONG');
  const deploy = async (stack: object, ...flags: string[]): Promise<string> => {
    const output = await run('stack', 'deploy', ...flags, '-c', write('keys.yml', JSON.stringify(stack)), 'keys');
    await waitForRedis();
    return output;
  };
  let batches = 0;
  const addKeys = async (): Promise<void> => {
    batches++;
    const pairs = Array.from({ length: KEYS_PER_WRITE }, (_, index) => [`key-${batches}-${index}`, 'value']);
    assert.equal(await ask('mset', ...pairs.flat()), 'OK');
  };
  const backUp = async (): Promise<void> => {
    await run('volume', 'backup', VOLUME);
    await waitForRedis();
  };
  /** Deletes all keys, restores the last backup, and returns how many keys Redis has then. */
  const restore = async (): Promise<number> => {
    assert.equal(await ask('flushall'), 'OK');
    await run('volume', 'restore', '--yes', VOLUME);
    await waitForRedis();
    return Number(await ask('dbsize'));
  };

  await chapter('a Redis with its defaults: the method stop has every key', async () => {
    await new Vault(t, OTHER_DISK).addTo(cluster);
    const plan = await deploy(defineRedis('stop'));
    assert.match(plan, /has the method stop\. The method freeze needs no stop/);
    await addKeys();
    await backUp();
    assert.match(await run('status'), PROMISE);
    assert.equal(await restore(), KEYS_PER_WRITE);
  });

  await chapter('a freeze has its new keys too, and status promises them', async () => {
    await deploy(defineRedis('freeze'));
    await addKeys();
    await backUp();
    assert.match(await run('status'), PROMISE);
    assert.equal(await restore(), 2 * KEYS_PER_WRITE);
  });

  await chapter('the way to an append-only file keeps all keys', async () => {
    assert.equal(await ask('config', 'set', 'appendonly', 'yes'), 'OK');
    await until('the file is written', async () =>
      /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test(await ask('info', 'persistence')),
    );
    await deploy(defineRedis('freeze', '--appendonly', 'yes'), '--accept', 'append-only');
    await addKeys();
    await backUp();
    assert.equal(await restore(), 3 * KEYS_PER_WRITE);
    await run('stack', 'rm', 'keys');
  });
}
