import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService } from '../../../proto/objects.js';
import { BackupWorld, NEVER } from '../../data/backups/testing/backup-world.js';
import { checkBindSources } from './bind-sources.js';

test('a restore is refused while no node has the source of a bind mount, also one below /tmp', async () => {
  const world = await BackupWorld.open();
  const mounts = [{ type: 'bind' as const, source: '/tmp/app/site', target: '/site', read_only: true }];
  const services = [makeService({ spec: { name: 'web', task_template: { container_spec: { mounts } } } })];
  const check = (owner: string) => {
    world.nodes.more['host-paths'] = (_, node) => ({
      found: [{ content: node === owner ? 'files' : 'missing', shared: false }],
    });
    world.nodes.before = () => 1;
    return world.answer(
      checkBindSources({ ...world.cluster.options, callNode: world.nodes.call }, { stack: 'shop', services }, NEVER),
    );
  };
  await assert.rejects(check('none'), /mount \/tmp\/app\/site from their host/);
  await check('h2');
});
