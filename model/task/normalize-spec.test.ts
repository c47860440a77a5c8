import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask, isSameMessage } from '../../proto/objects.js';
import { normalizeTaskSpec } from './normalize-spec.js';

const spec = (container_spec: object) => normalizeTaskSpec(makeTask({ spec: { container_spec } }).spec);

test('credentials and empty privileges make no difference to a task, any other privilege does', () => {
  const plain = spec({});
  assert.ok(isSameMessage(spec({ pull_options: { registry_auth: 'x' } }), plain));
  assert.ok(isSameMessage(spec({ privileges: { no_new_privileges: false } }), plain));
  assert.ok(!isSameMessage(spec({ privileges: { no_new_privileges: true } }), plain));
  assert.ok(!isSameMessage(spec({ privileges: { se_linux_context: { disable: true } } }), plain));
});

test('empty DNS settings make no difference to a task, any nameserver does', () => {
  const plain = spec({});
  assert.ok(isSameMessage(spec({ dns_config: {} }), plain));
  assert.ok(!isSameMessage(spec({ dns_config: { nameservers: ['10.0.0.53'] } }), plain));
});
