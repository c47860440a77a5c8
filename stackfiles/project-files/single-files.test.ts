/** The stack was removed, and the volume of its writable file has stayed. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { createProjectReader } from '../../cli/project/reader.js';
import { makeServiceSpec, makeStackRevision, makeVolume } from '../../proto/objects.js';
import type { StackRevision } from '../../proto/types.js';
import { loadFiles } from '../testing/files.js';
import { resolveProjectFiles } from './resolve.js';

test('project files: an ignored file stays a file without a service, also in a checkout that lacks it', async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'swarm-project-')));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'notes.txt');
  writeFileSync(path, '1');
  writeFileSync(join(folder, '.swarmignore'), 'notes.txt');
  const revisions: StackRevision[] = [];
  const cluster = {
    listServices: () => ({ services: [] }),
    listVolumes: () => ({ volumes: [makeVolume({ name: 'shop_project.notes.txt', has_data: true })] }),
    findProjectVolumes: () => ({ wanted: [], volumes: [], written_volumes: [] }),
    listStackRevisions: () => ({ revisions }),
  };
  const deploy = async (): Promise<string | undefined> => {
    const text = 'services: {web: {image: b, volumes: [./notes.txt:/n]}}';
    const { project } = loadFiles({ 'a.yml': text }, { workingDir: folder, isRemote: true });
    const reader = createProjectReader({ readFile: (file) => readFileSync(file, 'utf8') }, folder);
    const input = { stack: 'shop', project, reader, isRemote: true };
    const resolved = await resolveProjectFiles({ cluster, call: {} } as never, input);
    const services = resolved.convert(project).services.map(makeServiceSpec);
    revisions.push(makeStackRevision({ services }));
    return services[0]?.task_template.container_spec.mounts[0]?.volume_options?.subpath;
  };
  assert.equal(await deploy(), 'notes.txt');
  rmSync(path);
  assert.equal(await deploy(), 'notes.txt');
  mkdirSync(path);
  assert.equal(await deploy(), '');
});
