import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { enableHairpins } from './hairpins.js';
import { parseDevices } from './readback.js';

const DEVICES = parseDevices(
  JSON.stringify(
    [{ ifname: 'sw-1001' }, { ifname: 'vx-1001', master: 'sw-1001' }, { ifname: 'veth1', master: 'sw-1001' }].map(
      (link) => ({ flags: [], mtu: 1500, addr_info: [], ...link }),
    ),
  ),
);

/** `ports`: paths below the folder of the devices. */
function createHost(t: TestContext, ports: readonly string[]) {
  const deviceFolder = mkdtempSync(join(tmpdir(), 'sysfs-'));
  t.after(() => rmSync(deviceFolder, { recursive: true }));
  const files = ports.map((port) => join(deviceFolder, port, 'hairpin_mode'));
  for (const file of files) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '0\n');
  }
  const inputs: string[] = [];
  const run = (_: unknown, input = '') => (inputs.push(input), Promise.resolve({ code: 0, stdout: '', stderr: '' }));
  const host = { commands: { deviceFolder, run }, devices: { listDevices: () => Promise.resolve(DEVICES) } };
  return { host, inputs, readModes: () => files.map((file) => readFileSync(file, 'utf8').trim()) };
}

test('hairpins: the ports of containers in our bridges get the mode without a process', async (t) => {
  const { host, inputs, readModes } = createHost(t, ['sw-1001/brif/veth1', 'sw-1001/brif/vx-1001', 'br0/brif/veth2']);
  await enableHairpins(host, DEVICES);
  assert.deepEqual([readModes(), inputs], [['1', '0', '0'], []]);
});

test('hairpins: ip sets the mode if sysfs does not show the bridge', async (t) => {
  const { host, inputs } = createHost(t, []);
  await enableHairpins(host, DEVICES);
  assert.deepEqual(inputs, ['link set dev veth1 type bridge_slave hairpin on\n']);
});
