/**
 * The flags that set a service's policies for its volumes: `--on-loss` (what a task does if the node with its volume is
 * lost) and `--shared-volume` (all tasks use one copy).
 */
import { swarmError } from '../../lib/errors.js';
import { localVolumes } from '../../model/service/local-volumes.js';
import { isChosen, mountedOnly, namedVolumes } from '../../model/volume/policy.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { parseWord } from './units.js';

/**
 * `value` is [VOLUME=]CHOICE. An empty choice restores the cluster's default. The mount flags must already be applied.
 */
export function setOnLoss(spec: ServiceSpec, flag: string, value: string): void {
  const at = value.lastIndexOf('=');
  const word = value.slice(at + 1);
  const on_loss = word === '' ? 'inherit' : parseWord(flag, word, ['wait', 'restore', 'empty']);
  const mounted = namedVolumes(spec.task_template);
  const sources = at < 0 ? localVolumes(spec.task_template) : mounted.filter((name) => name === value.slice(0, at));
  if (sources.length === 0 && value !== '') throw notMounted(flag, value, at < 0 ? [] : mounted);
  for (const source of value === '' ? mounted : sources) setPolicy(spec, source, { on_loss });
}

/** `value` is VOLUME, VOLUME=true or VOLUME=false. The mount flags must already be applied. */
export function setShared(spec: ServiceSpec, flag: string, value: string): void {
  const source = value.replace(/=(true|false)$/, '');
  const mounted = namedVolumes(spec.task_template);
  if (!mounted.includes(source)) throw notMounted(flag, value, mounted);
  setPolicy(spec, source, { shared_by_tasks: !value.endsWith('=false') });
}

function setPolicy(spec: ServiceSpec, source: string, change: Partial<VolumePolicy>): void {
  const policy = spec.volumes.find((each) => each.source === source);
  if (policy) Object.assign(policy, change);
  else spec.volumes.push(makeVolumePolicy({ source, ...change }));
  spec.volumes = spec.volumes.filter(isChosen);
}

function notMounted(flag: string, value: string, mounted: readonly string[]): Error {
  const expected =
    mounted.length === 0
      ? 'a service with a named local volume, as from --mount source=data,target=/data'
      : `a volume that the service mounts: ${mounted.join(', ')}`;
  return swarmError('INVALID_FIELD', { field: flag, value, expected });
}

/** Removes the policies of volumes that are no longer mounted. */
export function settleVolumePolicies(spec: ServiceSpec): void {
  spec.volumes = mountedOnly(spec.volumes, spec.task_template);
}
