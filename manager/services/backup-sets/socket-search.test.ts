import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService } from '../../../proto/objects.js';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import { BackupWorld, NEVER } from '../../data/backups/testing/backup-world.js';
import { classifyBindSources } from './socket-search.js';

test('a socket on one node counts, and so does a node that cannot search', async () => {
  const world = await BackupWorld.open();
  const onH2 = {
    '/srv/db': 'files',
    '/srv/site': 'files',
    '/srv/huge': 'files',
    '/srv/conf': 'file',
    '/srv/s': 'special',
  } as const;
  const mounts = Object.keys(onH2).map((source) => ({ type: 'bind' as const, source, target: source }));
  const services = [makeService({ spec: { task_template: { container_spec: { mounts } } } })];
  const options = { ...world.cluster.options, callNode: world.nodes.call };
  const search = async () => [
    ...(
      await world.answer(
        classifyBindSources(options, { set: makeBackupSet({ stack: 'shop' }), services }, 'try', NEVER),
      )
    ).values(),
  ];
  world.nodes.more = {
    'host-paths': (_, node) => ({
      found: Object.values(onH2).map((content) => ({ content: node === 'h2' ? content : 'missing', shared: false })),
    }),
    'host-sockets': () => ({ withSockets: ['/srv/db'], without: ['/srv/site'] }),
  };
  world.nodes.before = () => 1;
  assert.deepEqual(await search(), ['socket', 'folder', 'unknown', 'file', 'socket']);
  world.nodes.before = (name) => (name === 'host-sockets' ? assert.fail('an older version') : 1);
  assert.deepEqual(await search(), ['unknown', 'unknown', 'unknown', 'file', 'socket']);
});
