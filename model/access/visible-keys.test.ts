import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { HIDDEN } from '../../lib/hidden.js';
import { describeEntry } from '../timeline/sentences.js';
import { diffServiceSpecs } from '../words/differences.js';
import { getCodec } from '../../proto/messages.js';
import type { TimelineEntry, TimelineEntryInput } from '../../proto/gen/swarm/v1/TimelineEntry.js';
import { getMessageFields } from '../../proto/messages.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { anyMessage } from '../../proto/testing/arbitrary.js';
import { hideDifferenceValues, hideEntryUnlessAdmin } from './visible-keys.js';

/** The text fields that hold names, paths and the like. A field that is not listed must not reach `view`. */
// prettier-ignore
const HARMLESS = new Set([
  'ServiceSpec.schedule', 'ServiceSpec.auto_update', 'ServiceDependency.service', 'PortConfig.name', 'PortConfig.host_ip',
  ...['image', 'hostname', 'domainname', 'dir', 'user', 'groups', 'stop_signal', 'hosts', 'sysctls', 'capability_add',
    'capability_drop', 'device_cgroup_rules', 'pid_mode', 'ipc_mode', 'userns_mode', 'cgroupns_mode', 'cgroup_parent',
    'runtime'].map((field) => `ContainerSpec.${field}`),
  'DnsConfig.nameservers', 'DnsConfig.search', 'DnsConfig.options', 'Ulimit.name', 'Driver.name', 'StringList.values',
  'DeviceMapping.path_on_host', 'DeviceMapping.path_in_container', 'DeviceMapping.cgroup_permissions',
  'Mount.source', 'Mount.target', 'Mount.consistency', 'BindOptions.propagation', 'VolumeOptions.subpath',
  'SecretReference.secret_name', 'SecretReference.secret_id', 'ConfigReference.config_name', 'ConfigReference.config_id',
  'FileTarget.name', 'FileTarget.uid', 'FileTarget.gid', 'NetworkAttachmentConfig.target', 'NetworkAttachmentConfig.aliases',
  'Placement.constraints', 'SpreadOver.spread_descriptor', 'Platform.os', 'Platform.architecture',
  'NamedGenericResource.kind', 'NamedGenericResource.value', 'DiscreteGenericResource.kind',
  'VolumePolicy.source', 'BackupPolicy.target', 'BackupPolicy.schedule', 'BackupPolicy.service',
  'BackupPolicy.test_schedule', 'TaskSpec.network_owner',
  'StackBackupPolicy.target', 'StackBackupPolicy.schedule', 'StackBackupPolicy.test_schedule', 'StackBackupPolicy.excluded',
  'BackupOptOut.sources',
  'VariableReference.name', 'VariableReference.secret_name', 'VariableReference.secret_id',
  'ProjectMount.path', 'ProjectMount.target',
  'Route.host', 'Route.path', 'Route.redirect', 'Route.secret_name', 'Route.secret_id',
  'Route.allow', 'UsersSecret.secret_name', 'UsersSecret.secret_id', 'Quorum.group',
]);

/** Appends "<Message.field>" to each text in a message. */
function marked(message: string, input: object): object {
  const fields = Object.entries(getMessageFields(message)).flatMap(([name, { type, rule, keyType }]) => {
    const value = (input as Record<string, unknown>)[name];
    const mark = (one: unknown): unknown => {
      if (type === 'string') return `${name === 'env' ? 'NAME=' : ''}${String(one)}<${message}.${name}>`;
      return typeof one === 'object' && one !== null && type !== 'bytes' ? marked(type, one) : one;
    };
    if (value === undefined) return [];
    if (keyType) return [[name, Object.fromEntries(Object.entries(value as object).map(([k, v]) => [k, mark(v)]))]];
    return [[name, rule === 'repeated' ? (value as unknown[]).map(mark) : mark(value)]];
  });
  return Object.fromEntries(fields) as object;
}

const marksIn = (value: unknown): string[] => JSON.stringify(value).match(/(?<=<)[A-Z]\w+\.[a-z_]{2,}(?=>)/g) ?? [];
const anySpec = anyMessage('ServiceSpec').map((input) => makeServiceSpec(marked('ServiceSpec', input)));

test('of all texts in a specification, view gets only the harmless ones', async () => {
  const ofOperator = new Set<string>();
  await fc.assert(
    fc.property(fc.option(anySpec), anySpec, (old, next) => {
      const all = diffServiceSpecs(old, next);
      for (const mark of marksIn(hideDifferenceValues('admin', all))) ofOperator.add(mark);
      const leaks = marksIn(hideDifferenceValues('view', all)).filter((mark) => !HARMLESS.has(mark));
      assert.deepEqual(leaks, []);
    }),
  );
  for (const mark of ['ContainerSpec.env', 'ContainerSpec.args', 'Driver.options'])
    assert.ok(ofOperator.has(mark), mark);
});

const specWith = (env: string[], image = 'web:1') =>
  makeServiceSpec({ task_template: { container_spec: { image, env } } });

test('the key stays, and so does a side that is not set', () => {
  const all = diffServiceSpecs(specWith(['A=1', 'B=2']), specWith(['A=3', 'C=4'], 'web:2'));
  assert.deepEqual(hideDifferenceValues('view', all), [
    { key: 'image', old: 'web:1', new: 'web:2' },
    { key: 'environment.A', old: HIDDEN, new: HIDDEN },
    { key: 'environment.C', old: null, new: HIDDEN },
    { key: 'environment.B', old: HIDDEN, new: null },
  ]);
});

test('a change without words is hidden, such as another order of the variables', () => {
  const all = diffServiceSpecs(specWith(['A=one', 'A=two', 'B=3']), specWith(['B=3', 'A=one', 'A=two']));
  assert.match(JSON.stringify(all), /A=one/);
  assert.doesNotMatch(JSON.stringify(hideDifferenceValues('view', all)), /A=one/);
});

test('a name cannot pose as an open key', () => {
  for (const key of ['environment.image', 'labels[x].image', 'volumes[/a].volume.driver_opts[b].source]', 'image\nx'])
    assert.deepEqual(hideDifferenceValues('view', [{ key, new: 'x' }]), [{ key, new: HIDDEN }]);
});

test('an entry of the timeline loses its values and the command of a visit', () => {
  const entry = getCodec<TimelineEntryInput, TimelineEntry>('TimelineEntry').canonical({
    type: 'task.visited',
    author: 'ana',
    subject: { name: 'db.1' },
    facts: { action: 'exec', command: 'mysql -phunter2' },
    differences: [{ key: 'environment.A', new: 'hunter2' }],
    event: { attributes: { a: 'hunter2' } },
  });
  assert.doesNotMatch(JSON.stringify(hideEntryUnlessAdmin('view', entry)), /hunter2/);
  assert.equal(describeEntry(hideEntryUnlessAdmin('view', entry)), 'ana ran a command in db.1');
  assert.equal(hideEntryUnlessAdmin('admin', entry), entry);
});
