import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { localCall } from '../../manager/testing/timeline.js';
import { summarizeImageConfig } from '../../model/image/config.js';
import type { ImageCheck } from '../../model/service/first-check.js';
import { EMPTY_FORECAST } from '../../model/service/forecast.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import { makeServiceSpec, makeTask } from '../../proto/objects.js';
import type { TaskState } from '../../proto/types.js';
import { convertProject } from '../../stackfiles/convert/convert.js';
import { loadFiles } from '../../stackfiles/testing/files.js';
import { describeSlowChecks, fetchImageChecks } from './slow-checks.js';

interface Setting {
  /** Of the old task. null: the plan replaces none. */
  state?: TaskState | null;
  oldImage?: string;
  /** The images that nodes have. */
  images?: Record<string, Partial<ImageCheck>>;
  hasDowntime?: boolean;
}

async function listNotes(keys: string, setting: Setting): Promise<string[]> {
  const { state = 'running', oldImage = 'app:1', images = {}, hasDowntime = false } = setting;
  const { project } = loadFiles({ 'a.yml': `services: {web: {image: "app:2", ${keys}}}` });
  const spec = makeServiceSpec(must(convertProject(project, 'shop').services[0], 'a service'));
  const old = { service_name: spec.name, spec: { container_spec: { image: oldImage } } };
  const forecast = {
    ...EMPTY_FORECAST,
    restarted: state ? [makeTask({ ...old, status: { state } })] : [],
    downtimes: hasDowntime ? [{ service: spec.name } as ServiceDowntime] : [],
  };
  const known = Object.entries(images).map(([image, check]) => ({
    ...summarizeImageConfig(image, {}),
    ...check,
  }));
  const findImageVolumes = (request: { images: string[] }) =>
    Promise.resolve({ images: known.filter(({ image }) => request.images.includes(image)) });
  const before = makeServiceSpec({ task_template: old.spec });
  const checks = await fetchImageChecks({ cluster: { findImageVolumes }, call: localCall() }, [{ spec, before }]);
  return describeSlowChecks(checks, [spec], forecast);
}
/** Returns the time that the note names, or "" without a note. */
async function findWait(keys: string, setting: Setting = {}): Promise<string> {
  return (await listNotes(keys, setting)).map((note) => /waits (\S+)/.exec(note)?.[1]).join();
}
const CHECK = 'healthcheck: {test: check}';

test('slow checks: a long interval is named, unless a start period brings the first check sooner', async () => {
  const cases = {
    [CHECK]: '30s',
    'healthcheck: {test: check, interval: 15s}': '15s',
    'healthcheck: {test: check, interval: 10s}': '',
    'healthcheck: {test: check, start_interval: 1s}': '30s',
    'healthcheck: {test: check, start_period: 30s}': '',
    [`${CHECK}, x-ready: {path: /, port: 80}`]: '30s',
    'healthcheck: {interval: 30s}': '',
    '': '',
  };
  for (const [keys, expected] of Object.entries(cases)) assert.equal(await findWait(keys), expected, keys);
});

test('slow checks: the image gives what the file leaves unset', async () => {
  const images = { 'app:2': { check_interval: 20e9 } };
  assert.equal(await findWait('', { images }), '20s');
  assert.equal(await findWait(CHECK, { images }), '20s');
  assert.equal(await findWait('healthcheck: {interval: 5s}', { images }), '');
  assert.equal(await findWait('healthcheck: {disable: true}', { images }), '');
  assert.equal(await findWait(CHECK, { images: { 'app:2': { check_interval: 30e9, check_start_period: 1e9 } } }), '');
});

test('slow checks: following the advice for the check of a file or of an image ends the note', async () => {
  const images = { 'app:2': { check_interval: 30e9 } };
  for (const written of [[], ['test: check']]) {
    const [note = ''] = await listNotes(written.length > 0 ? CHECK : '', { images });
    const advised = [...note.matchAll(/"(\w+: \w+)"/g)].map(([, key]) => key);
    assert.equal(await findWait(`healthcheck: {${[...written, ...advised].join(', ')}}`, { images }), '');
    assert.equal(note.includes('x-ready'), written.length > 0, 'x-ready alone leaves the check of an image in force');
  }
});

test('slow checks: the present tag stands in for an image that no node has', async () => {
  const slow = { check_interval: 30e9 };
  assert.equal(await findWait('', { images: { 'app:1': slow } }), '30s');
  assert.equal(await findWait('', { images: { 'app:1': slow, 'app:2': {} } }), '');
  assert.equal(await findWait('', { images: { 'other:1': slow }, oldImage: 'other:1' }), '');
});

test('slow checks: an update that does not wait for the engine gets no note', async () => {
  assert.equal(await findWait(CHECK, { state: null }), '');
  assert.equal(await findWait(CHECK, { state: 'pending' }), '');
  assert.equal(await findWait(CHECK, { hasDowntime: true }), '');
  assert.equal(await findWait(`${CHECK}, deploy: {update_config: {monitor: 20s}}`, { hasDowntime: true }), '30s');
});
