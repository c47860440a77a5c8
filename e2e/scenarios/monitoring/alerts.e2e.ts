// Tier: rest
/** Alerts from a cluster to real receivers: Alertmanager, and a mail server and ntfy where they can be fetched. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SoftwareUnavailable } from '../../lab/cache.js';
import { hear } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { startAlertmanager } from '../../receivers/alertmanager.js';
import { startMailServer } from '../../receivers/mail.js';
import { startNtfy } from '../../receivers/ntfy.js';
import { writeOn, type Receiver } from '../../receivers/receiver.js';
import { Cluster } from '../cluster.js';

const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];
const TEST = /Test message/;
const OVER = /^(\[resolved\] )?Over/;

/** The receivers run on h1, which only ever loses its daemon. */
async function addChannels(t: TestContext, cluster: Cluster): Promise<Receiver[]> {
  const receivers = [];
  for (const start of [startAlertmanager, startMailServer, startNtfy]) {
    try {
      receivers.push(await start(cluster.lab, 'h1'));
    } catch (error) {
      if (!(error instanceof SoftwareUnavailable)) throw error;
      t.diagnostic(`without one receiver: ${error.message}`);
    }
  }
  for (const receiver of receivers) {
    await cluster.swarm('alert', 'add', ...receiver.args);
    await until('the test message arrives', async () => TEST.test((await receiver.messages())[0]?.title ?? ''));
  }
  return receivers;
}

/** Waits for as many alerts as `wanted` has, and checks that each receiver has exactly those. */
async function expectAlerts(receivers: readonly Receiver[], wanted: readonly RegExp[]): Promise<void> {
  for (const receiver of receivers) {
    const alerts = async (): Promise<string[]> =>
      (await receiver.messages())
        .filter(({ title }) => !TEST.test(title))
        .map(({ title, text }) => `${title}\n${text}`);
    await until(`${wanted.length} alerts arrive`, async () => (await alerts()).length >= wanted.length, {
      everyMs: 1_000,
    });
    const got = await alerts();
    hear(() => got);
    assert.equal(got.length, wanted.length, got.join('\n\n'));
    for (const [at, pattern] of wanted.entries()) assert.match(got[at] ?? '', pattern);
  }
}

/** A leader that dies between a delivery and its record causes a duplicate, by design. */
async function untilRecorded(cluster: Cluster): Promise<void> {
  const waiting = () => cluster.swarm('alert', 'ls', '--format', '{{.Waiting}}');
  await until('no message waits', async () => /^(0\n)+$/.test(await waiting()));
}

/** Its task keeps 24 MB of text in memory. */
const stackOf = (version: number, memory: string): string =>
  JSON.stringify({
    services: {
      web: {
        image: 'busybox',
        command: ['sh', '-c', 'trap "exit 0" TERM; kept=$$(yes | head -c 24000000); sleep 100000 & wait'],
        environment: { VERSION: String(version) },
        deploy: { resources: { limits: { memory } } },
      },
    },
  });

test('alerts: one message and one all-clear for a lost node; one for a bad deploy; none for good changes', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const { lab } = cluster;
  const deploy = async (version: number, memory: string, ...flags: string[]): Promise<void> => {
    const file = await writeOn(lab, 'h1', 'shop.yml', stackOf(version, memory));
    await lab.must('h1', ['env', 'SWARM_AUTHOR=ana', 'swarm', 'stack', 'deploy', ...flags, '-c', file, 'shop']);
    await cluster.caughtUp();
  };
  const bound = ['--constraint', 'node.hostname==h4', 'busybox', ...LOOP];
  await Promise.all([...'abcde'].map((name) => cluster.swarm('service', 'create', '--name', `app-${name}`, ...bound)));
  const receivers = await addChannels(t, cluster);
  await cluster.swarm('update', '--alert-delay', '10s');

  await lab.cut('h4');
  const lost = /h4[^]*(app-a|5 services)/;
  await expectAlerts(receivers, [lost]);
  await untilRecorded(cluster);
  const leader = await cluster.leader('h1');
  await lab.kill(leader, 'swarmd');
  await lab.startSwarmd(leader);
  await cluster.agreed(['h1', 'h2', 'h3']);
  await lab.heal('h4');
  await expectAlerts(receivers, [lost, OVER]);

  await cluster.swarm('node', 'update', '--availability', 'pause', 'h4');
  await deploy(1, '256M', '--detach=false');
  await deploy(2, '256M', '--detach=false');
  const drained = must(cluster.running('shop_web')[0], 'the task').node_id;
  await cluster.swarm('node', 'update', '--availability', 'drain', drained);
  await cluster.until('the task has moved', () => cluster.running('shop_web').some((task) => task.node_id !== drained));

  // Messages keep their order, so one about the changes above would come before this one.
  await deploy(2, '8M', '--detach');
  await expectAlerts(receivers, [lost, OVER, /ana lowered its memory limit .*\(revision 3 of stack shop\)/]);
  await untilRecorded(cluster);
  t.diagnostic((await must(receivers.at(-1), 'a receiver').messages()).map(({ text }) => text).join('\n'));
});

test('alerts: of two managers without a leader, one reports it, and an all-clear follows', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 4);
  const { lab } = cluster;
  await cluster.agreed(['h1', 'h2', 'h3', 'h4']);
  const receivers = await addChannels(t, cluster);
  // Managers take turns in the order of their ids.
  const hosts = ['h1', 'h2', 'h3', 'h4'].sort((a, b) => (cluster.node(a).id < cluster.node(b).id ? -1 : 1));
  const [, second = '', ...lost] = hosts;
  await Promise.all(lost.map((host) => lab.kill(host, 'swarmd')));
  const noLeader = new RegExp(`no leader[^]*no answer from ${lost.sort().join(', ')}`);
  await expectAlerts(receivers, [noLeader]);
  const leftOut = (): number => lab.log(second, 'swarmd', 1_000).split('another manager has sent the alert').length - 1;
  await until('the second manager has had its turn', () => leftOut() === receivers.length, { everyMs: 500 });
  await Promise.all(lost.map((host) => lab.startSwarmd(host)));
  await expectAlerts(receivers, [noLeader, OVER]);
  assert.match(await cluster.swarm('alert', 'ls'), /alertmanager +alertmanager +ok/);
});
