// Tier: rest
/** Three managers with systemd and sshd. A fourth host is the laptop, the name server and the visitor. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { archiveOf } from '../../images/image.js';
import { Lab } from '../../lab/lab.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { rent } from '../../lab/rented.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { createSite, ZONE } from '../../routes/dns-site.js';
import { startKnot } from '../../routes/knot.js';
import { NODES, OUTSIDE, SHOP } from '../../routes/site.js';
import { Visitor } from '../../routes/visitor.js';
import { available } from '../available.js';

/** Longer than a host needs to stop, so a reboot that did not wait for it would be noticed. */
const TTL = '15s';

test('dns: while all hosts reboot, no request of a visitor fails', async (t) => {
  const [debian, proxy] = [await available(t, minimalDebian()), await available(t, haproxyImage())];
  if (!debian || !proxy) return;
  const lab = await Lab.up({ name: `dns-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  const machines = await rent(lab, NODES, { debian, ssh, mirror: OUTSIDE });
  const env = await ssh.client(OUTSIDE, NODES);
  const swarm = (...args: string[]): Promise<string> =>
    lab.must(OUTSIDE, ['sh', '-c', 'exec "$@" 2>&1', 'sh', 'swarm', '-H', 'ssh://root@h1', ...args], { env });
  const knot = await startKnot(lab, OUTSIDE, { [ZONE]: [] });
  await swarm('init', '--yes', '--advertise-addr', lab.address('h1'));
  await swarm('node', 'add', '--yes', '--role', 'manager', 'ssh://root@h2', 'ssh://root@h3');
  const input = readFileSync(await archiveOf(proxy));
  await Promise.all(machines.flatMap((one) => [one.loadLocalImage(), one.must(['docker', 'load'], { input })]));
  // No node must count as down only because the test's machine is busy.
  await swarm('update', '--dispatcher-heartbeat', '5s');
  const access = ['--provider', 'rfc2136', '--server', knot.server, '--credential-file', '/run/lab/dns.key'];
  await swarm('dns', 'add', ZONE, ...access, '--ttl', TTL);
  await swarm(...createSite(SHOP));
  const hasAll = async (): Promise<boolean> => (await knot.lookUp(SHOP)).length === NODES.length;
  await until('all nodes are in DNS', hasAll, { everyMs: 500 });

  const visitor = await Visitor.start(lab, OUTSIDE, { name: SHOP, server: knot.server, timeoutMs: 20_000 });
  const start = Date.now();
  const [said] = await Promise.all([
    swarm('node', 'reboot', '--all', '--yes'),
    ...machines.map((one) => one.comesBack()),
  ]);
  await until('all nodes are in DNS again', hasAll, { everyMs: 500 });
  await visitor.served(Date.now());
  const visits = visitor.since(start);
  const failed = visits.filter(({ failure }) => failure !== '');
  t.diagnostic(`${said}${failed.length} of ${visits.length} requests failed`);
  assert.deepEqual(failed, []);
  assert.equal(new Set(visits.map(({ address }) => address)).size, NODES.length);
});
