import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpec } from '../../proto/types.js';
import { loadFiles, serviceSpec, web } from '../testing/files.js';
import { withCreatedHomeFolders } from './home-folders.js';

test('a folder below ~ is created only if no node has it, and the next deploy changes nothing', () => {
  const file = web('volumes: ["~/a:/a", {type: bind, source: ~/b, target: /b}]');
  const loaded = loadFiles({ 'a.yml': file }, { env: { HOME: '/home/me' } });
  const deploy = (nodes: string[], specs: ServiceSpec[] = [], isInDoubt = false): ServiceSpec => {
    const holders = new Map(['/home/me/a', '/home/me/b'].map((path) => [path, nodes]));
    const deployed = { stack: 'st', specs, records: new Set<string>() };
    return serviceSpec({
      ...loaded,
      project: withCreatedHomeFolders(loaded.project, deployed, { holders, isInDoubt }),
    });
  };
  const created = ({ task_template }: ServiceSpec): string[] =>
    task_template.container_spec.mounts.flatMap((mount) => (mount.bind_options?.create_mountpoint ? mount.source : []));
  const first = deploy([]);
  assert.deepEqual(created(first), ['/home/me/a']);
  assert.deepEqual(deploy(['h1'], [first]), first);
  assert.deepEqual(
    created(deploy([], [serviceSpec(loadFiles({ 'a.yml': file }, { env: { HOME: '/home/ana' } }))])),
    [],
  );
  assert.deepEqual(deploy(['h1']), serviceSpec(loaded));
  assert.deepEqual(deploy([], [], true), serviceSpec(loaded));
});
