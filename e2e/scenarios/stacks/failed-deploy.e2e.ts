// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { rollBackWithVolumes } from './rollback-data.js';

test('a failed deploy shows the last lines of the task that failed, and is rolled back with its data', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const chapter = chapters(t);
  const write = folder(t);
  const deploy = (settings: string, ...flags: string[]) => {
    const common = 'image: busybox, init: true, deploy: {update_config: {monitor: 2s}}';
    const file = write('shop.yml', `services: {web: {${common}, ${settings}}}`);
    const args = ['--resolve-image', 'never', '--rollback-on-failure', ...flags, '-c', file, 'shop'];
    return cluster.trySwarm('stack', 'deploy', ...args);
  };
  const shows = async (settings: string, expected: RegExp, ...flags: string[]): Promise<void> => {
    const { code, stderr } = await deploy(settings, ...flags);
    assert.match(stderr, expected);
    assert.equal(code, 1);
  };

  await chapter('the migration of a first deploy, whose services are removed', () =>
    shows(
      `command: sleep 1d, x-pre-deploy: [sh, -c, 'echo no such table; exit 3']`,
      /Last lines of shop_web-pre-deploy\.1:\n {2}no such table\n/,
    ),
  );

  await chapter('a new version that never gets ready', async () => {
    assert.equal((await deploy('command: sleep 1d')).code, 0);
    await shows(
      `command: [sh, -c, 'echo waiting for db; exec sleep 1d'], x-ready: {path: /, port: 80, start_period: 2s}`,
      /Last lines of shop_web\.1:\n {2}waiting for db\nError: revision /,
    );
  });

  await rollBackWithVolumes(cluster, chapter);
});
