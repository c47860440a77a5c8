import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../../../proto/objects.js';
import { examinePrimary, buildStandbyProgram } from './server.js';
import { EXAMINED_FIELDS, type RawPrimaryExamination } from './statements.js';

const HEALTHY: RawPrimaryExamination = {
  ...{ setting: '', weak_mode: '', folder: '/data', mount: '/data', port: 5432, data_bytes: 0, logical_slots: [] },
  ...{ system: '7', position: '0/1000100', segment: '000000010000000000000001', end: 256, digest: 'a'.repeat(64) },
  ...{ matches: true, is_slot_lost: false, clone: 'id_1', flushed: '0/1000100', is_ahead: false },
};

function examined(changes: Partial<Record<keyof RawPrimaryExamination, unknown>>, known = '') {
  const output = JSON.stringify(EXAMINED_FIELDS.map((field) => ({ ...HEALTHY, ...changes })[field]));
  return examinePrimary(() => Promise.resolve({ code: 0, output }), 'id', known);
}

test('a primary with another history, or behind its standby, has diverged and has no replica', async () => {
  const { history } = await examined({});
  for (const changes of [
    { system: '8' },
    { segment: '000000020000000000000001' },
    { position: '0/10000F0' },
    { matches: false },
    { is_ahead: true },
  ]) {
    const { hasDiverged, replica } = await examined(changes, history);
    assert.deepEqual([hasDiverged, replica], [true, undefined], JSON.stringify(changes));
  }
});

test('a recycled segment, and WAL that was sent during the examination, are no divergence', async () => {
  const { history } = await examined({});
  for (const changes of [{ position: '0/9000100', matches: null }, { flushed: '0/1000200' }])
    assert.equal((await examined(changes, history)).hasDiverged, false);
});

test('malformed values in the answer are dropped or refused', async () => {
  const { history, logicalSlots } = await examined({ system: 'x y', logical_slots: ['app', 'a b'] });
  assert.deepEqual([history, logicalSlots], ['', ['app']]);
  for (const changes of [{ logical_slots: 'app' }, { data_bytes: '1' }, { is_ahead: null }])
    await assert.rejects(examined(changes), { code: 'STANDBY_FAILED' });
});

test("a standby runs the image's entry point only for settings that no mount supplies", () => {
  const runsEntryPoint = (line: string): boolean => {
    const container_spec = {
      args: line.split(' '),
      mounts: [{ source: '/srv/conf', target: '/mounted' }],
      configs: [{ file: { name: 'hba' } }],
      project_mounts: [{ target: '/etc/own.conf' }],
    };
    const primary = makeServiceSpec({ task_template: { container_spec } }).task_template.container_spec;
    return (
      buildStandbyProgram(primary, { id: 'id', host: 'db', port: 5432, passwordFile: '/password' }).command.length === 0
    );
  };
  const written = ['postgres -c config_file=/etc/pg.conf', '--config-file=/etc/pg.conf', '-chba_file=/x', '-D /etc/pg'];
  const supplied = ['postgres', '-c config_file=/mounted/pg.conf', '-c hba_file=/hba', '-c config_file=/etc/own.conf'];
  assert.deepEqual([...written, ...supplied].filter(runsEntryPoint), written);
});
