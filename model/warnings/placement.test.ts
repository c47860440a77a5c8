import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceModeInput } from '../../proto/gen/swarm/v1/ServiceMode.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { listPlacementWarnings, listRebalanceHints } from './placement.js';

const warnings = (...constraints: string[]) =>
  listPlacementWarnings(makeServiceSpec({ name: 'web', task_template: { placement: { constraints } } }));

test('placement warnings: a constraint that no node can meet gives a warning with the reason', () => {
  const cases = {
    'node.role==wroker': 'fits no node: a node is a manager or a worker',
    'node.role != mangaer': 'changes nothing: a node is a manager or a worker',
    'node.platform.os==linxu': 'fits no node: all nodes run linux',
    'node.platform.arch==amd64': 'fits no node: nodes call that x86_64',
    'node.platform.arch==ARM64': 'fits no node: nodes call that aarch64',
  };
  for (const [text, why] of Object.entries(cases))
    assert.deepEqual(warnings(text), [`web: the constraint "${text}" ${why}`]);
});

test('placement warnings: there is none for possible values, and for constraints that are refused anyway', () => {
  const fine = ['node.role==Worker', 'node.role!=manager', 'node.platform.os==linux', 'node.platform.arch==x86_64'];
  assert.deepEqual(warnings(...fine, 'node.labels.role==wroker', 'node.hostname==h9', 'node.rloe==x', ''), []);
});

test('placement warnings: an update that only spreads the tasks differently moves none of the running ones', () => {
  const spec = (max_replicas: number, label = '', image = 'a', replicas = 2) =>
    makeServiceSpec({
      ...{ name: 'web', mode: { replicated: { replicas } } },
      task_template: {
        container_spec: { image },
        placement: { max_replicas, preferences: label === '' ? [] : [{ spread: { spread_descriptor: label } }] },
      },
    });
  const why = 'web: running tasks stay on their nodes. To move them, use "swarm service rebalance web"';
  assert.deepEqual(listRebalanceHints(spec(2), spec(0)), [why]);
  assert.deepEqual(listRebalanceHints(spec(1), spec(2)), [why]);
  assert.deepEqual(listRebalanceHints(spec(0, 'node.labels.zone'), spec(0)), [why]);
  for (const [now, before] of [
    [spec(2), spec(2)],
    [spec(0), spec(2)],
    [spec(0), spec(0, 'node.labels.zone')],
    [spec(1, '', 'b'), spec(0)],
    [spec(1, '', 'a', 1), spec(0, '', 'a', 1)],
  ] as const)
    assert.deepEqual(listRebalanceHints(now, before), []);
});

test('placement warnings: only tasks of a replicated service are moved when a node joins', () => {
  const warned = (mode: ServiceModeInput) =>
    listPlacementWarnings(makeServiceSpec({ name: 'web', mode, rebalance: 'rebalance_on_join' })).map((text) =>
      text.replace(/.*: /, ''),
    );
  assert.deepEqual(warned({ replicated: { replicas: 2 } }), []);
  assert.deepEqual(warned({ global: {} }), ['a global service gets a task on each new node anyway']);
  assert.deepEqual(warned({ global_job: {} }), ['the tasks of a job do not move']);
});
