import assert from 'node:assert/strict';
import test from 'node:test';
import { parseSshAddress } from '../remote/ssh-address.js';
import { listNatWarnings } from './cloud-nat.js';

async function warningFor(dialed: string, client: string, arrivedAt: string, advertised = '10.0.0.5:2377') {
  const run = () => Promise.resolve({ code: 0, stdout: `${client} 50000 ${arrivedAt} 22\n`, stderr: '' });
  const ssh = { address: parseSshAddress(`ssh://root@${dialed}`), run };
  return (await listNatWarnings({ advertised, dataPathPort: 0, ssh, env: {} })).join();
}

test('cloud NAT: a connection from outside that arrives at a private address reveals it', async () => {
  assert.match(await warningFor('203.0.113.7', '198.51.100.1', '10.0.0.5'), /"--advertise-addr 203\.0\.113\.7"/);
  assert.match(await warningFor('vm.example', '198.51.100.1', '10.0.0.5'), /"--advertise-addr PUBLIC_ADDRESS"/);
});

test('cloud NAT: a LAN, a VPN and a host with a public address of its own get no warning', async () => {
  assert.equal(await warningFor('vm.example', '10.0.0.9', '10.0.0.5'), '');
  assert.equal(await warningFor('100.64.0.5', '100.64.0.9', '100.64.0.5'), '');
  assert.equal(await warningFor('203.0.113.7', '198.51.100.1', '203.0.113.7'), '');
  assert.equal(await warningFor('203.0.113.7', '198.51.100.1', '10.0.0.5', '203.0.113.7:2377'), '');
});
