/** Parses the --mount flag of `service create` and `service update`, in Docker's syntax. */
import { resolve } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import type { Driver, Mount } from '../../proto/types.js';
import { makeBindOptions, makeDriver, makeMount, makeTmpfsOptions, makeVolumeOptions } from '../../proto/blank.js';
import { parseCsv } from './csv.js';
import { splitPair } from './pairs.js';
import { parseBool, parseBytes, parseChoice } from './units.js';

const KEYS_WITHOUT_VALUE = new Set(['readonly', 'ro', 'volume-nocopy', 'bind-nonrecursive', 'bind-create-src']);
const PROPAGATIONS = ['private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave'] as const;
const CONSISTENCIES = ['default', 'consistent', 'cached', 'delegated'] as const;

/** One key=value field of --mount, as a setter receives it. `cwd` is the base for relative sources. */
interface MountField {
  mount: Mount;
  /** The flag followed by the key, for error messages. */
  flag: string;
  value: string;
  /** Parses the value as a boolean. A key without a value means true. */
  asBoolean: () => boolean;
  cwd: string;
  invalid: (expected: string) => Error;
}

const ensureBindOptions = (mount: Mount) => (mount.bind_options ??= makeBindOptions());
const ensureVolumeOptions = (mount: Mount) => (mount.volume_options ??= makeVolumeOptions());
const ensureDriver = (mount: Mount): Driver => (ensureVolumeOptions(mount).driver_config ??= makeDriver());
const ensureTmpfsOptions = (mount: Mount) => (mount.tmpfs_options ??= makeTmpfsOptions());

const setters: Readonly<Record<string, (field: MountField) => void>> = {
  type: ({ mount, flag, value }) => (mount.type = parseChoice(flag, value, ['bind', 'volume', 'tmpfs'])),
  source: ({ mount, value, cwd }) => (mount.source = value.startsWith('.') ? resolve(cwd, value) : value),
  target: ({ mount, value }) => (mount.target = value),
  readonly: ({ mount, asBoolean }) => (mount.read_only = asBoolean()),
  consistency: ({ mount, flag, value }) => (mount.consistency = parseChoice(flag, value, CONSISTENCIES)),
  'bind-propagation': ({ mount, flag, value }) =>
    (ensureBindOptions(mount).propagation = parseChoice(flag, value, PROPAGATIONS)),
  'bind-nonrecursive': ({ mount, asBoolean }) => (ensureBindOptions(mount).non_recursive = asBoolean()),
  'bind-recursive': ({ mount, flag, value }) => {
    const options = ensureBindOptions(mount);
    const mode = parseChoice(flag, value, ['enabled', 'disabled', 'writable', 'readonly']);
    options.non_recursive = mode === 'disabled';
    options.read_only_non_recursive = mode === 'writable';
    options.read_only_force_recursive = mode === 'readonly';
  },
  'bind-create-src': ({ mount, asBoolean }) => (ensureBindOptions(mount).create_mountpoint = asBoolean()),
  'volume-nocopy': ({ mount, asBoolean }) => (ensureVolumeOptions(mount).no_copy = asBoolean()),
  'volume-subpath': ({ mount, value }) => (ensureVolumeOptions(mount).subpath = value),
  'volume-label': ({ mount, value }) => {
    const [name, label] = splitPair(value);
    ensureVolumeOptions(mount).labels[name] = label;
  },
  'volume-driver': ({ mount, value }) => (ensureDriver(mount).name = value),
  'volume-opt': ({ mount, value }) => {
    const [name, option] = splitPair(value);
    ensureDriver(mount).options[name] = option;
  },
  'tmpfs-size': ({ mount, flag, value }) => (ensureTmpfsOptions(mount).size_bytes = parseBytes(flag, value)),
  'tmpfs-mode': ({ mount, value, invalid }) => {
    if (!/^[0-7]{1,5}$/.test(value)) throw invalid('tmpfs-mode as an octal number such as 1777');
    ensureTmpfsOptions(mount).mode = Number.parseInt(value, 8);
  },
};
const ALIASES: Readonly<Record<string, string>> = {
  src: 'source',
  dst: 'target',
  destination: 'target',
  ro: 'readonly',
};

/**
 * Parses Docker's --mount, such as "type=bind,source=/srv,target=/data,readonly". A source that begins with "." is
 * relative to `cwd`.
 */
export function parseMount(flag: string, text: string, cwd: string): Mount {
  const invalid = (expected: string) => swarmError('INVALID_FIELD', { field: flag, value: text, expected });
  const mount = makeMount({ type: 'volume' });
  for (const field of parseCsv(flag, text)) {
    const [rawKey, value] = splitPair(field);
    const key = rawKey.toLowerCase();
    const hasNoValue = !field.includes('=');
    if (hasNoValue && !KEYS_WITHOUT_VALUE.has(key)) throw invalid(`key=value in place of "${field}"`);
    if (!hasNoValue && value.trim() === '') throw invalid(`a value for ${key}`);
    if (value.trim() !== value) throw invalid(`no white space around the value of ${key}`);
    const set = setters[ALIASES[key] ?? key];
    if (!set) throw invalid(`no "${key}": use one of ${Object.keys(setters).join(', ')}`);
    const flagWithKey = `${flag} ${key}`;
    set({
      mount,
      flag: flagWithKey,
      value,
      asBoolean: () => hasNoValue || parseBool(flagWithKey, value),
      cwd,
      invalid,
    });
  }
  validateMount(mount, invalid);
  return mount;
}

/** Checks that the options are consistent. The messages are Docker's where Docker has one. */
function validateMount(mount: Mount, invalid: (expected: string) => Error): void {
  if (mount.target === '') throw invalid('a target, the path in the container');
  if (mount.type === 'bind' && mount.source === '') throw invalid('a source, the path on the node');
  const mismatchedType = (['bind', 'volume', 'tmpfs'] as const).find(
    (type) => type !== mount.type && mount[`${type}_options`],
  );
  if (mismatchedType) throw invalid(`cannot mix '${mismatchedType}-*' options with mount type '${mount.type}'`);
  const options = mount.bind_options;
  if (!options) return;
  for (const mode of ['writable', 'readonly'] as const) {
    const isRequested = mode === 'writable' ? options.read_only_non_recursive : options.read_only_force_recursive;
    if (isRequested && !mount.read_only)
      throw invalid(`option 'bind-recursive=${mode}' requires 'readonly' to be specified in conjunction`);
  }
  if (options.read_only_force_recursive && options.propagation !== 'rprivate') {
    throw invalid(
      "option 'bind-recursive=readonly' requires 'bind-propagation=rprivate' to be specified in conjunction",
    );
  }
}
