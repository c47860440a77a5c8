import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { formatVolumePolicies } from './volume-policy.js';

test("a service shows its stack's backups, which also make those of a volume without a schedule", () => {
  const stack_backup = { target: 'vault', schedule: '@daily', excluded: ['cache'] };
  const spec = makeServiceSpec({ stack_backup, volumes: [{ source: 'db', backup: { method: 'postgres' } }] });
  assert.match(
    formatVolumePolicies(spec).join('\n'),
    /^Stack Backup:.*vault.*@daily.*weekly 4.*Excluded:\tcache\nVolumes:.*Times:\twith its stack/s,
  );
  assert.deepEqual(formatVolumePolicies(makeServiceSpec({})), []);
});
