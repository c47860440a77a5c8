// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { armFiles, makeArm } from '../../lab/arm.js';
import { makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { nodeArchiveOf, nodeOf } from '../../lab/node-release.js';
import type { Result } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { hostDir } from '../../lab/state.js';
import { available } from '../available.js';

const LAPTOP = 'h2';
const NODE = '26.15.1';

test('arm host: an x64 laptop makes it a manager, with the Node.js for its processor', async (t) => {
  const files = await available(t, armFiles());
  const node = files && (await available(t, nodeOf(NODE, 'arm64')));
  if (files === undefined || node === undefined) return;
  const lab = await Lab.up({ name: `arm-${process.pid}`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  await makeBare(lab, 'h1');
  await ssh.serve('h1', await makeArm(lab, 'h1', files));
  const env = await ssh.client(LAPTOP);
  const swarm = (archive: string, ...args: string[]): Promise<Result> =>
    lab.exec(LAPTOP, ['swarm', '-H', 'ssh://root@h1', ...args], {
      env: { ...env, SWARM_NODEJS: `/run/lab/${archive}` },
    });

  const folder = hostDir(lab.name, LAPTOP);
  const wrong = await swarm(await nodeArchiveOf(process.execPath, process.versions.node, folder), 'init', '--yes');
  assert.match(wrong.stderr, /it has none for linux-arm64/);
  assert.notEqual((await lab.exec('h1', ['test', '-e', '/usr/local/lib/swarm-ts'])).code, 0);

  const init = await swarm(await nodeArchiveOf(`${node}/node`, NODE, folder, 'arm64'), 'init', '--yes');
  assert.equal(init.code, 0, init.stderr);
  const create = await swarm('', 'service', 'create', '--name', 'web', '--no-resolve-image', 'busybox', 'sleep', '1d');
  assert.equal(create.code, 0, create.stderr);
  assert.match(await lab.must('h1', ['docker', 'ps']), /web\.1/);
  const loaded = await lab.must('h1', ['sh', '-c', `cat /proc/$(pgrep -f 'node/main[.]js --state-dir')/maps`]);
  assert.match(loaded, /swarm-ts\/.*\/runtime\/bin\/node$/m);
  assert.match(loaded, /prebuilds\/linux-arm64\/classic-level/);
});
