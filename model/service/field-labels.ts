/**
 * Service labels for settings that the cluster stores as fields of a specification, which Docker's clients lack. Each
 * client turns these labels into the fields before it sends a specification, so all other code reads only the fields.
 */
import { swarmError } from '../../lib/errors.js';
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { QUORUM_LABEL, STACK_LABEL, VOLUME_LABEL_PREFIX } from '../labels.js';
import { DEFAULT_AUTO_RESTORE } from '../volume/auto-restore.js';
import { listNamedVolumeSources, withVolumePolicy } from '../volume/policy.js';

type LabeledFields = Pick<ServiceSpec, 'volumes' | 'quorum' | 'stack_backup' | 'backup_opt_out'>;

/** A value of undefined is the default. `source` is the volume, for the setting of a volume. */
interface FieldSetting {
  /** Without it, the managers validate the value. */
  values?: readonly string[];
  read(fields: LabeledFields, source: string): string | undefined;
  write(fields: LabeledFields, source: string, value: string | undefined): Partial<LabeledFields>;
}

const findPolicy = ({ volumes }: LabeledFields, source: string): VolumePolicy | undefined =>
  volumes.find((policy) => policy.source === source);

const listExcluded = ({ stack_backup, backup_opt_out }: LabeledFields): string[] =>
  stack_backup?.excluded ?? backup_opt_out?.sources ?? [];

/** By the keys of a volume in a stack file. */
export const VOLUME_SETTINGS = {
  'x-backup': {
    values: ['false'],
    read: (fields, source) => (listExcluded(fields).includes(source) ? 'false' : undefined),
    write(fields, source, value) {
      const sources = [...listExcluded(fields).filter((other) => other !== source), ...(value ? [source] : [])].sort();
      if (fields.stack_backup) return { stack_backup: { ...fields.stack_backup, excluded: sources } };
      if (fields.backup_opt_out?.stack) return {};
      return { backup_opt_out: sources.length > 0 ? { stack: false, sources } : null };
    },
  },
  'x-on-loss': {
    values: ['wait', 'restore', 'empty'],
    read(fields, source) {
      const onLoss = findPolicy(fields, source)?.on_loss;
      return onLoss === 'inherit' ? undefined : onLoss;
    },
    write(fields, source, value = 'inherit') {
      const change = { on_loss: value as VolumePolicy['on_loss'], ...(value !== 'restore' && DEFAULT_AUTO_RESTORE) };
      return { volumes: withVolumePolicy(fields.volumes, source, change) };
    },
  },
  'x-shared': {
    values: ['true', 'false'],
    read(fields, source) {
      const policy = findPolicy(fields, source);
      return policy?.shared_by_tasks ? 'true' : policy?.separate_copies ? 'false' : undefined;
    },
    write: ({ volumes }, source, value) => ({
      volumes: withVolumePolicy(volumes, source, {
        shared_by_tasks: value === 'true',
        separate_copies: value === 'false',
      }),
    }),
  },
} satisfies Record<string, FieldSetting>;

export type VolumeSettingKey = keyof typeof VOLUME_SETTINGS;
const VOLUME_KEYS = Object.keys(VOLUME_SETTINGS) as VolumeSettingKey[];

const QUORUM_SETTING: FieldSetting = {
  read: ({ quorum }) => (quorum?.disabled ? 'false' : quorum?.group || undefined),
  write: (_fields, _source, value) => ({
    quorum: value === undefined ? null : { disabled: value === 'false', group: value === 'false' ? '' : value },
  }),
};

export const formatVolumeLabel = (key: VolumeSettingKey, volume: string): string =>
  `${VOLUME_LABEL_PREFIX}${volume}.${key.slice('x-'.length)}`;

interface LabelTarget {
  setting: FieldSetting;
  source: string;
}

/** A label may name its volume as the stack file does, without the stack's name in front. */
function findTarget({ labels, task_template }: ServiceSpec, label: string): LabelTarget | undefined {
  if (label === QUORUM_LABEL) return { setting: QUORUM_SETTING, source: '' };
  const mounted = listNamedVolumeSources(task_template);
  const name = label.slice(VOLUME_LABEL_PREFIX.length, label.lastIndexOf('.'));
  const key = VOLUME_KEYS.find((each) => label === formatVolumeLabel(each, name));
  const source = [name, `${labels[STACK_LABEL] ?? ''}_${name}`].find((each) => mounted.includes(each));
  return key && source !== undefined ? { setting: VOLUME_SETTINGS[key], source } : undefined;
}

const listFieldLabels = ({ labels }: ServiceSpec): [label: string, value: string][] =>
  Object.entries(labels).filter(([label]) => label === QUORUM_LABEL || label.startsWith(VOLUME_LABEL_PREFIX));

const NO_FIELDS: LabeledFields = { volumes: [], quorum: null, stack_backup: null, backup_opt_out: null };

/**
 * Returns the fields that the labels of `spec` change. `base` is the stored specification if `spec` is an edit of it,
 * so that a setting ends with its label. Throws INVALID_FIELD for an invalid label, and for one that contradicts what
 * the same request sets in another way.
 */
export function computeLabeledFields(spec: ServiceSpec, base: ServiceSpec | null): Partial<LabeledFields> {
  const changes: Partial<LabeledFields> = {};
  const write = ({ setting, source }: LabelTarget, value: string | undefined): void =>
    void Object.assign(changes, setting.write({ ...spec, ...changes }, source, value));
  /** Returns what a key or a flag of this request has set. */
  const readRequested = ({ setting, source }: LabelTarget): string | undefined => {
    const value = setting.read(spec, source);
    return value === setting.read(base ?? NO_FIELDS, source) ? undefined : value;
  };
  for (const [label] of base ? listFieldLabels(base) : []) {
    const target = label in spec.labels ? undefined : findTarget(spec, label);
    if (target && readRequested(target) === undefined) write(target, undefined);
  }
  for (const [label, value] of listFieldLabels(spec)) {
    const target = findTarget(spec, label);
    // The label of a mount that has been removed has no effect, and must not block later updates.
    if (!target && base?.labels[label] === value) continue;
    const createError = (expected: string): Error =>
      swarmError('INVALID_FIELD', { field: `label of ${spec.name}`, value: `${label}=${value}`, expected });
    if (!target) throw createError(describeVolumeLabels(spec));
    const { values = [value] } = target.setting;
    if (!values.includes(value)) throw createError(`its value must be ${values.join(' or ')}`);
    const requested = readRequested(target) ?? value;
    if (requested !== value) throw createError(`a key or a flag sets "${requested}". Change the label, or remove it`);
    write(target, value);
  }
  return changes;
}

function describeVolumeLabels({ task_template }: ServiceSpec): string {
  const mounted = listNamedVolumeSources(task_template);
  if (mounted.length === 0) return 'the service mounts no named volume';
  const names = VOLUME_KEYS.map((key) => formatVolumeLabel(key, 'VOLUME')).join(', ');
  return `use one of ${names}, where VOLUME is ${mounted.join(' or ')}`;
}

/** Returns the labels of `earlier`, but those of `current` for these volumes, whose policies a rollback keeps. */
export function mergeVolumeLabels(
  earlier: ServiceSpec,
  current: ServiceSpec,
  isKept: (source: string) => boolean,
): Record<string, string> {
  const isCurrent = (label: string): boolean => {
    const source = findTarget(earlier, label)?.source;
    return Boolean(source && isKept(source));
  };
  return Object.fromEntries([
    ...Object.entries(earlier.labels).filter(([label]) => !isCurrent(label)),
    ...Object.entries(current.labels).filter(([label]) => isCurrent(label)),
  ]);
}
