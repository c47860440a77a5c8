import assert from 'node:assert/strict';
import test from 'node:test';
import { makeMount } from '../../proto/blank.js';
import { makeNode } from '../../proto/objects.js';
import type { Mount } from '../../proto/types.js';
import { classifyStorage, findHostFolder, type MountStorage } from './storage.js';

const mountVolume = (options: Record<string, string>, name = ''): Mount =>
  makeMount({ type: 'volume', source: 'pg', volume_options: { driver_config: { name, options } } });
const BIND_VOLUME = mountVolume({ type: 'none', o: 'bind', device: '/srv/pg' });

test('storage: the type of a mount and its driver options decide', () => {
  const folder: MountStorage = { kind: 'folder', path: '/srv/pg' };
  const driver: MountStorage = { kind: 'driver', name: 'pg' };
  const cases: [Mount, MountStorage][] = [
    [makeMount({ type: 'volume', source: 'pg' }), { kind: 'volume', name: 'pg' }],
    [makeMount({ type: 'volume' }), { kind: 'volume', name: '' }],
    [mountVolume({}, 'local'), { kind: 'volume', name: 'pg' }],
    [makeMount({ type: 'bind', source: '/srv/pg' }), folder],
    [BIND_VOLUME, folder],
    [mountVolume({ o: 'ro, rbind', device: '/srv/pg' }, 'local'), folder],
    [makeMount({ type: 'tmpfs' }), { kind: 'memory', name: '' }],
    [mountVolume({ type: 'tmpfs', device: 'tmpfs', o: 'size=1m' }), { kind: 'memory', name: 'pg' }],
    [mountVolume({ type: 'ext4', device: '/dev/sdb', o: 'unbindable' }), driver],
    [mountVolume({ o: 'bind', device: '/srv/pg' }, 'rexray'), driver],
    [mountVolume({ type: 'nfs' }), driver],
  ];
  assert.deepEqual(
    cases.map(([mount]) => classifyStorage(mount)),
    cases.map(([, storage]) => storage),
  );
});

test('storage: all spellings of an export are one file system, without the other options', () => {
  const exported = { kind: 'shared', fileSystem: 'nfs:10.0.0.5', path: '/srv/pg' };
  assert.deepEqual(classifyStorage(mountVolume({ type: 'nfs', o: 'addr=10.0.0.5,rw', device: ':/srv/pg' })), exported);
  assert.deepEqual(classifyStorage(mountVolume({ type: 'nfs4', device: '10.0.0.5:/srv/pg' })), exported);
  const share = mountVolume({ type: 'smb3', o: 'addr=nas,password=secret', device: '//ann:secret@nas/pg' });
  assert.deepEqual(classifyStorage(share), { kind: 'shared', fileSystem: 'cifs:nas', path: '//nas/pg' });
  assert.equal(findHostFolder(share), undefined);
});

test("storage: a node's report resolves links, and shows that a folder is shared", () => {
  const classifyOn = (entry: object) =>
    classifyStorage(BIND_VOLUME, makeNode({ host_paths: [{ path: '/srv/pg', ...entry }] }));
  assert.deepEqual(classifyOn({ real_path: '/mnt/pg' }), { kind: 'folder', path: '/mnt/pg' });
  assert.deepEqual(classifyOn({ shared: true }), { kind: 'shared', fileSystem: '', path: '/srv/pg' });
  assert.deepEqual(classifyOn({ path: '/other', shared: true }), { kind: 'folder', path: '/srv/pg' });
});
