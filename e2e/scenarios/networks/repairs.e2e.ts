// Tier: rest
/** A client that keeps sending from one UDP port follows every change of a published port, and outlasts a flush. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { Stage } from '../../networks/stage.js';
import { chapters } from '../chapters.js';

test('repairs: steady senders follow their ports, and deleted rules return', async (t) => {
  const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 2, owned: true });
  const stage = new Stage(lab);
  t.after(async () => {
    stage.end();
    await lab.down();
  });
  const chapter = chapters(t);
  const { cluster } = stage;
  stage.startNode('h1');
  cluster.network('n0', 'ingress', 0x1000, '10.0.0', { ingress: true });
  cluster.port('old', 'udp', 9001, 80);
  await stage.tellAll();
  await Promise.all([
    stage.run('h1', 'old', 'old', { n0: '10.0.0.11' }),
    stage.run('h1', 'new', 'new', { n0: '10.0.0.12' }, 81),
  ]);
  /** Publishes the port 9000 like this, or not at all. The service "old" keeps its other port. */
  const publish = async (to?: { service: string; target: number }): Promise<void> => {
    cluster.changes.update_ports.splice(1);
    if (to) cluster.port(to.service, 'udp', 9000, to.target);
    await stage.tellAll();
  };
  const sender = await stage.hold({ host: 'h2' }, 'udp', stage.address('h1'), 9000);
  await sender.next();
  const answer = (): Promise<string> => {
    sender.say('hello');
    return sender.next();
  };
  const monitors = async (): Promise<string> =>
    (await lab.exec('h1', ['pgrep', '-f', '(nft|ip -oneline) monitor'])).stdout;

  await chapter('a port that is given to another service, changed or removed', async () => {
    await publish({ service: 'old', target: 80 });
    assert.match(await answer(), /^old /);
    await publish({ service: 'new', target: 81 });
    assert.match(await answer(), /^new /);
    await publish({ service: 'new', target: 82 });
    assert.match(await answer(), /ECONNREFUSED/);
    await publish({ service: 'new', target: 81 });
    assert.match(await answer(), /^new /);
    await publish();
    assert.match(await answer(), /ECONNREFUSED/);
    await publish({ service: 'old', target: 80 });
    assert.match(await answer(), /^old /);
  });

  await chapter('a flushed ruleset returns, and a flow that began without it reaches the task', async () => {
    const pid = (await stage.shell('h1', 'pgrep -f "networks/node[.]js"')).trim();
    // Another table keeps the kernel tracking flows, as a firewall's does.
    const firewall =
      'add table inet f; add chain inet f c { type filter hook input priority 0; }; add rule inet f c ct state new';
    await stage.shell('h1', `kill -STOP ${pid}; nft 'flush ruleset; ${firewall}'; conntrack -F`);
    assert.match(await answer(), /ECONNREFUSED/);
    await stage.shell('h1', `kill -CONT ${pid}`);
    await until('the repair is logged', () => stage.node('h1').log.includes('somebody had changed'));
    assert.deepEqual(await stage.difference('h1'), { missing: [], surplus: [] });
    assert.match(await answer(), /^old /);
  });

  await chapter('a killed agent leaves no process', async () => {
    assert.doesNotMatch(stage.node('h1').log, /cannot watch the/);
    assert.notEqual(await monitors(), '');
    await stage.node('h1').kill();
    await until('its monitor has ended', async () => (await monitors()) === '');
  });
});
