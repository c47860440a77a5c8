import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { HostSubnetWatcher } from './host-subnets.js';

test('host subnets: routes of all tables and peers behind the gateway are reported, and changes once', async () => {
  const routes: object[] = [
    { dst: 'default', dev: 'eth0' },
    { dst: '128.0.0.0/1', dev: 'tun0' },
    { dst: '192.168.1.0/24', dev: 'eth0', protocol: 'kernel' },
    { dst: '192.168.1.5', dev: 'eth0', protocol: 'kernel', type: 'local' },
    { dst: '127.0.0.0/8', dev: 'lo', protocol: 'kernel', type: 'local' },
    { dst: '10.0.0.0/8', type: 'unreachable' },
    { dst: '10.9.0.2', dev: 'eth1', protocol: 'kernel', type: 'local' },
    { dst: '10.8.0.0/16', dev: 'tailscale0', table: '52' },
    { dst: '10.237.1.0/24', dev: 'sw-1001', protocol: 'kernel' },
    { dst: '10.237.1.2', dev: 'sw-1001', protocol: 'kernel', type: 'local' },
  ];
  let connections = `0 0 192.168.1.5:22 10.0.4.50:40312 
    0 0 [::ffff:192.168.1.5]:80 [::ffff:10.0.5.1]:1234
    0 0 10.237.1.1:5000 10.237.1.3:80`;
  const run = ([program]: readonly string[]) =>
    Promise.resolve({ code: 0, stderr: '', stdout: program === 'ip' ? JSON.stringify(routes) : connections });
  const clock = new SimClock();
  let changes = 0;
  const subnets = new HostSubnetWatcher({ commands: { run }, clock, log: silentLog, onChange: () => changes++ });
  const known = (): string[] => subnets.subnets.map(({ kind, subnet }) => `${kind} ${subnet}`);
  await subnets.refresh();
  const first = [
    'routed 10.8.0.0/16',
    'connected 192.168.1.0/24',
    'connected 10.9.0.2/32',
    'contacted 10.0.4.0/24',
    'contacted 10.0.5.0/24',
  ];
  assert.deepEqual(known(), first);

  const stop = new AbortController();
  const watching = subnets.watch(stop.signal);
  connections = '';
  await clock.advance(200_000);
  assert.deepEqual([known(), changes], [first, 0]);
  routes.push({ dst: '10.237.1.128/25', dev: 'tun0' });
  subnets.handleRouteChange();
  await clock.advance(0);
  await clock.advance(1_000);
  assert.deepEqual(
    known().filter((each) => !first.includes(each)),
    ['overlay 10.237.1.0/24', 'routed 10.237.1.128/25'],
  );
  assert.equal(changes, 1);
  stop.abort();
  await watching;
});
