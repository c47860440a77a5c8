// Tier: promises
/** The loss of the only manager, and `swarm manager restore` on a worker. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Backend } from '../../../history/backend.js';
import { MINUTE, SECOND, sleep } from '../../../lib/clock.js';
import { createSimulatedBackend } from './backend.js';

const SITES = { shop: 8000, blog: 8001 };
type Stack = keyof typeof SITES;

/** What a user and a visitor do. h1 is the only manager. */
class User {
  readonly #backend: Backend;

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  async type(host: string, line: string, files = {}): Promise<string> {
    let output = '';
    const onOutput = (text: string): void => void (output += text);
    const invocation = { host, args: line.split(' '), files, answer: 'y', onOutput, timeout: 10 * MINUTE } as const;
    const outcome = await this.#backend.run(invocation);
    assert.equal(outcome, 'ok', `${line}: ${output}`);
    return output;
  }

  /** The stack's data begins on `home`, without a constraint. */
  async deploy(stack: Stack, home: string, others: readonly string[]): Promise<void> {
    const app = {
      image: this.#backend.images.app,
      environment: { DATA_DIR: '/data', TOKEN: 'a secret of the stack' },
      ports: [`${SITES[stack]}:8080`],
      volumes: ['data:/data'],
    };
    const files = { 'compose.yaml': JSON.stringify({ services: { app }, volumes: { data: {} } }) };
    for (const host of others) await this.type('h1', `node update --availability pause ${host}`);
    await this.type('h1', `stack deploy --resolve-image never -c compose.yaml ${stack}`, files);
    for (const host of others) await this.type('h1', `node update --availability active ${host}`);
    await this.add(home, stack, 1);
  }

  async add(host: string, stack: Stack, number: number): Promise<void> {
    const response = await this.#backend.send(host, { port: SITES[stack] }, { type: 'add', number });
    assert.equal(response.outcome, 'ok', response.error);
  }
  async read(host: string, stack: Stack): Promise<number[] | undefined> {
    const { numbers } = await this.#backend.send(host, { port: SITES[stack] }, { type: 'read' });
    return numbers === undefined ? undefined : [1, 2, 3].filter((number) => numbers & (1n << BigInt(number)));
  }

  pass(time: number): Promise<void> {
    return sleep(this.#backend.clock, time);
  }
  inject(type: 'power-loss' | 'cut', host: string): Promise<() => Promise<void>> {
    return this.#backend.inject({ type, host, choice: 0 });
  }
  async listRuns(host: string, stack: Stack) {
    return (await this.#backend.listRuns()).filter((run) => run.host === host && run.service === `${stack}_app`);
  }
}

/** "shop" has its data on the manager, with a backup of the number 1. */
const withShop = (hosts: readonly string[], play: (user: User) => Promise<void>): Promise<void> =>
  createSimulatedBackend()({ hosts, managers: 1 }, 1, async (backend) => {
    const user = new User(backend);
    await user.type('h1', 'manager recovery-key');
    await user.deploy('shop', 'h1', hosts.slice(1));
    await user.pass(3 * MINUTE);
    await play(user);
  });

test('lost manager: one command on the worker brings back its data, and leaves the data of the worker alone', () =>
  withShop(['h1', 'h2'], async (user) => {
    assert.doesNotMatch(await user.type('h1', 'status'), /only manager/);
    await user.deploy('blog', 'h2', ['h1']);
    await user.pass(5 * SECOND);
    await user.inject('power-loss', 'h1');
    await user.add('h2', 'blog', 2);
    await user.type('h2', 'manager restore');
    await user.pass(30 * SECOND);
    assert.deepEqual([await user.read('h2', 'shop'), await user.read('h2', 'blog')], [[1], [1, 2]]);
    assert.equal((await user.listRuns('h2', 'blog')).length, 1);
  }));

test('lost manager: a worker that has rebooted starts its own tasks again, without a further command', () =>
  withShop(['h1', 'h2'], async (user) => {
    await user.deploy('blog', 'h2', ['h1']);
    await user.pass(5 * SECOND);
    await user.inject('power-loss', 'h1');
    const boot = await user.inject('power-loss', 'h2');
    await boot();
    await user.type('h2', 'manager restore');
    await user.pass(30 * SECOND);
    assert.deepEqual([await user.read('h2', 'shop'), await user.read('h2', 'blog')], [[1], [1]]);
  }));

test('lost manager: if it boots again, it starts no task on its old data, and becomes a worker', () =>
  withShop(['h1', 'h2', 'h3'], async (user) => {
    const boot = await user.inject('power-loss', 'h1');
    await user.type('h3', 'manager restore');
    await user.pass(30 * SECOND);
    await user.add('h3', 'shop', 2);
    await boot();
    await user.pass(MINUTE);
    assert.equal((await user.listRuns('h1', 'shop')).length, 1);
    assert.deepEqual(await user.read('h1', 'shop'), [1, 2]);
    const nodes = await user.type('h3', 'node ls --format {{.Hostname}}:{{.Status}}:{{.ManagerStatus}}');
    assert.equal(nodes, 'h1:Ready:\nh2:Ready:\nh3:Ready:Leader\n');
  }));

test('lost manager: if it was only cut off, it stops its task once it reaches its successor', () =>
  withShop(['h1', 'h2'], async (user) => {
    const heal = await user.inject('cut', 'h1');
    await user.type('h2', 'manager restore');
    await user.pass(30 * SECOND);
    await user.add('h2', 'shop', 2);
    await heal();
    await user.pass(MINUTE);
    assert.deepEqual(
      (await user.listRuns('h1', 'shop')).map(({ end }) => end !== undefined),
      [true],
    );
    assert.deepEqual(await user.read('h1', 'shop'), [1, 2]);
  }));

test('lost manager: one that only reboots continues, also while its worker is off', () =>
  withShop(['h1', 'h2'], async (user) => {
    await user.inject('power-loss', 'h2');
    const boot = await user.inject('power-loss', 'h1');
    await boot();
    await user.pass(30 * SECOND);
    assert.deepEqual(await user.read('h1', 'shop'), [1]);
  }));

test('lost manager: status tells a swarm without a recovery key how to get one', () =>
  createSimulatedBackend()({ hosts: ['h1', 'h2'], managers: 1 }, 1, async (backend) => {
    const user = new User(backend);
    await user.deploy('shop', 'h1', ['h2']);
    await user.pass(3 * MINUTE);
    assert.match(await user.type('h1', 'status'), /^No problems[^]*"swarm manager recovery-key"[^]*everything, unless/);
    await user.type('h1', 'manager recovery-key');
    assert.match(await user.type('h1', 'status'), /^All is well[^]*backup on another host/);
  }));

for (const [what, isBackupOlder] of [
  ['knows its repositories', false],
  ['is older than its repositories', true],
] as const)
  test(`restored managers on a holder that has left offer no empty start, if their backup ${what}`, () =>
    createSimulatedBackend()({ hosts: ['h1', 'h2'], managers: 1 }, 1, async (backend) => {
      const user = new User(backend);
      // Without a root CA, only the first backup gives a simulated swarm the key of its repositories.
      await user.deploy('blog', 'h1', ['h2']);
      await user.pass(3 * MINUTE);
      await user.deploy('shop', 'h1', ['h2']);
      if (isBackupOlder) await user.type('h1', 'manager backup file');
      await user.pass(3 * MINUTE);
      if (!isBackupOlder) await user.type('h1', 'manager backup file');
      await user.inject('power-loss', 'h1');
      await user.type('h2', 'leave --force');
      await user.type('h2', 'manager restore file');
      let status = '';
      for (let seconds = 0; seconds < 30; seconds++, await user.pass(SECOND))
        assert.doesNotMatch((status = await user.type('h2', 'status')), /has no backup|--empty/);
      assert.match(status, /"swarm node restore /);
    }));
