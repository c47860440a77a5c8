// Tier: rest
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { Machine } from '../../lab/machine.js';
import { nextPackage, ownBuild, releaseInto } from '../../lab/packages.js';
import { until } from '../../lab/run.js';
import { labDir } from '../../lab/state.js';

test('unpacked release: a host with systemd and without Node.js starts from it, upgrades itself, and boots', async (t) => {
  const lab = await Lab.up({ name: `unpacked-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  const machine = await Machine.boot(lab, 'h1');
  const sh = (script: string, input?: Buffer): Promise<string> => machine.must(['sh', '-ec', script], { input });
  const release = readFileSync(join(labDir(lab.name), await releaseInto(labDir(lab.name))));
  await sh('rm -f /usr/bin/node /usr/local/bin/node; ! command -v node');
  await sh('tar -xzf - -C /opt; ln -s /opt/swarm-ts-*/bin/swarm /usr/local/bin/', release);
  await sh(`swarm init --advertise-addr ${lab.address('h1')}`);
  const isReady = async (): Promise<boolean> => /Ready/.test((await machine.exec(['swarm', 'node', 'ls'])).stdout);
  await until('the node is ready', isReady);
  const daemon = (): Promise<string> => sh('readlink /proc/$(systemctl show --value -p MainPID swarmd)/exe');
  const ours = (build: string): string => `/usr/local/lib/swarm-ts/${build}/runtime/bin/node\n`;
  assert.match(await daemon(), /^\/opt\/swarm-ts-.*\/runtime\/bin\/node$/m);

  const upgrade = (input: Buffer): Promise<string> => sh('cat >p.tgz; swarm upgrade --yes --timeout 5m p.tgz', input);
  await assert.rejects(upgrade((await nextPackage('process.exit(1);')).archive), /It is back on .*, and healthy/);
  assert.equal(await daemon(), ours(await ownBuild()));
  const next = await nextPackage();
  await upgrade(next.archive);
  await sh('rm -r /opt/swarm-ts-*; swarm restart-daemon');
  await machine.reboot();
  await until('the node is ready again', isReady);
  assert.equal(await daemon(), ours(next.build));
});
