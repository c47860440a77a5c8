import assert from 'node:assert/strict';
import test from 'node:test';
import { ENGINE_RULES_SUBJECT } from '../host/check.js';
import type { HostCheckFinding } from '../host/check-types.js';
import { toShortcomings } from './host-faults.js';

test('host faults: only findings that break something, and that no other rule judges, are faults', () => {
  const poor = (subject: string): HostCheckFinding => ({ subject, level: 'poor', found: 'wrong', fix: 'mend' });
  const findings = [ENGINE_RULES_SUBJECT, 'conntrack', 'node.js', 'clock', 'disk: state'].map(poor);
  findings.push({ ...poor('disk: images'), isDamaged: true }, { ...poor('nft'), level: 'good' });
  assert.deepEqual(
    toShortcomings(findings).map(({ fault }) => fault?.code),
    ['engine_rules_missing', 'host_check_failed', undefined, undefined, undefined, 'host_check_failed'],
  );
});
