import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { ON_LOSS_LABEL } from '../labels.js';
import { listOnLossLabelWarnings } from './shared-storage.js';

const define = (image: string, labels: Record<string, string> = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'db',
    labels,
    mode: { replicated: { replicas: 1 } },
    task_template: {
      container_spec: { image, mounts: [{ type: 'bind', source: '/srv/db', target: '/var/lib/postgresql/data' }] },
    },
  });

test('an unknown value of the on-loss label is named', () => {
  assert.deepEqual(listOnLossLabelWarnings(define('notes:1', { [ON_LOSS_LABEL]: 'wait' })), []);
  assert.match(listOnLossLabelWarnings(define('notes:1', { [ON_LOSS_LABEL]: 'restore' })).join(), /has no effect/);
});
