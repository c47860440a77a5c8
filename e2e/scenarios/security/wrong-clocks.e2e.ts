// Tier: rest
/** Only the daemons get the wrong time, from libfaketime. Their monotonic clocks stay, as when a clock is set. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { unpacked } from '../../images/debian.js';
import { Lab } from '../../lab/lab.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

/** 0.13.0, which dates the root by the clock of `swarm init`. */
const OLD = 'a2a757ea';
const HOSTS = ['h1', 'h2', 'h3'];
const FILE = '/run/faketime';
const FAKED = {
  FAKETIME_TIMESTAMP_FILE: FILE,
  FAKETIME_CACHE_DURATION: '1',
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  FAKETIME_FORCE_MONOTONIC_FIX: '0',
  NO_FAKE_STAT: '1',
};

test('wrong clocks: status names the host, and the swarm heals when the clock is corrected', async (t) => {
  const old = await available(t, releaseOf(OLD));
  if (old === undefined) return;
  const preload = `${await unpacked(['libfaketime'])}/usr/$LIB/faketime/libfaketimeMT.so.1`;
  const lab = await Lab.up({ name: `clocks-${process.pid}`, hosts: HOSTS.length, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  const swarm = (host: string, ...args: string[]) => lab.exec(host, ['swarm', ...args]);
  const setClock = (offset: string, ...hosts: string[]) =>
    Promise.all(
      hosts.map((host) => lab.must(host, ['sh', '-c', `echo ${offset} >${FILE}.new && mv ${FILE}.new ${FILE}`])),
    );
  const restart = async (offset: string, ...hosts: string[]): Promise<void> => {
    for (const host of hosts) if (lab.isRunning(host, 'swarmd')) await lab.kill(host, 'swarmd');
    await setClock(offset, ...hosts);
    for (const host of hosts) await lab.startSwarmd(host, [], { LD_PRELOAD: preload, ...FAKED });
    for (const host of hosts) await until(`${host} answers`, async () => (await swarm(host, 'info')).code === 0);
  };
  const says = async (host: string, pattern: RegExp): Promise<string> => {
    let screen = '';
    await until(`status on ${host} says ${pattern}`, async () =>
      pattern.test((screen = (await swarm(host, 'status')).stdout)),
    );
    return screen;
  };
  const join = async (host: string) => {
    const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
    return swarm(host, 'join', '--token', token, `${lab.address('h1')}:2377`);
  };
  /** `exec` needs a new TLS connection from the worker. */
  const heals = async (): Promise<void> => {
    await until('a container on h2 answers', async () => (await swarm('h1', 'exec', 'app', 'true')).code === 0);
    await says('h1', /^All is well\. 3 nodes/);
    await says('h2', /^This node is well/);
  };

  await chapter('a swarm that an earlier release has made while its clock was ahead', async () => {
    lab.install('h1', old);
    await restart('+3h', 'h1');
    await restart('+0', 'h2', 'h3');
    await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
    lab.install('h1');
    await restart('+3h', 'h1');
    await says('h1', /^All is well/);
    assert.match((await join('h2')).stderr, /the clock of h2 says .* hours behind that of the manager/);
    await setClock('+0', 'h1');
    for (const host of ['h2', 'h3']) await until(`${host} has joined`, async () => (await join(host)).code === 0);
    // Such a swarm has no recovery key, which status would report as a risk.
    await lab.swarm('h1', ['manager', 'recovery-key']);
    await lab.swarm('h1', 'service create --name app --constraint node.hostname==h2 busybox sleep 1d'.split(' '));
    await heals();
  });

  await chapter('a worker boots in the past', async () => {
    await restart('-400d', 'h2');
    await says('h2', /the clock of h2 says .* behind that of the manager/);
    await says('h1', /^.*\n\nthe clock of h2 seems wrong \(critical/);
    await setClock('+0', 'h2');
    await heals();
  });

  await chapter('the manager and a worker boot in the past', async () => {
    await restart('-400d', 'h1', 'h2');
    await says('h3', /the clock of h3 says .* ahead of that of the manager/);
    assert.doesNotMatch(await says('h1', /^.*\n\nthe clock of h1 seems wrong \(critical/), /node rm/);
    await says('h2', /^This node is well/);
    await setClock('+0', 'h1', 'h2');
    await heals();
  });

  await chapter('both renew their certificates while they are ahead', async () => {
    const renewals = (host: string): number => lab.log(host, 'swarmd', 100_000).split('certificate renewed').length;
    const before = ['h1', 'h2'].map((host) => [host, renewals(host)] as const);
    await setClock('+80d', 'h1', 'h2');
    await until('both have renewed', () => before.every(([host, count]) => renewals(host) > count));
    await setClock('+0', 'h1');
    await restart('+0', 'h2');
    await heals();
  });
});
